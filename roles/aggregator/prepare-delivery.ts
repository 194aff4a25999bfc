import { errorMessage } from '#protocols/errors.ts';
import { LIMITS } from '#protocols/names.ts';
import { encodeRecord } from '#protocols/records/encode-record.ts';
import type { EventRecord, NewRecord } from '#protocols/records/record.ts';
import { withVersion } from '#protocols/records/version.ts';
import type { Delivery, DeliveryOptions, DeliveryRequest } from '../ports/ingest.ts';
import { readDelivery } from './delivery.ts';

export type EventDelivery = Extract<Delivery, { status: 'event' }>;

/** Does all processing of a request that needs no tables. Never throws. */
export function prepareDelivery(request: DeliveryRequest, options: DeliveryOptions): Delivery {
  try {
    return encodeDelivery(readDelivery(request, options), request.receivedAt);
  } catch (error) {
    // A bug in a field reader fails only this request.
    return { status: 'refused', code: 'internal', facts: { problem: errorMessage(error) } };
  }
}

/** Returns the record of a delivery. @param at wall-clock milliseconds */
export function toEventRecord({ event, mac, act, alerts }: EventDelivery, at: number): NewRecord<EventRecord> {
  return { type: 'event', at, event, mac, ...(act && { act }), ...(alerts && { alerts }) };
}

/**
 * Adds the encoded record of the event to the delivery, so that later steps need not check and encode it. The record is
 * not checked against the schema, which would take as long as the normaliser: each field was read by its type, and a
 * test ensures that whatever `readDelivery` returns passes the schema unchanged.
 */
export function encodeDelivery(delivery: Delivery, at: number): Delivery {
  if (delivery.status !== 'event') return delivery;
  const bytes = encodeRecord(withVersion(toEventRecord(delivery, at)));
  if (bytes.length > LIMITS.recordBytes) {
    return {
      status: 'refused',
      code: 'record-too-large',
      facts: { bytes: bytes.length, limit: LIMITS.recordBytes },
    };
  }
  return { ...delivery, written: { at, bytes } };
}
