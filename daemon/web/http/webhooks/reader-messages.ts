import type { MessagePort } from 'node:worker_threads';
import { sumBy } from '#lib/sum.ts';
import type { Source } from '#protocols/names.ts';
import type { EventRecord } from '#protocols/records/record.ts';
import type { Delivery, DeliveryOptions, DeliveryRequest } from '#roles/ports/ingest.ts';
import { reportDiscarded } from '../../../adapters/runtime/garbage.ts';

/** Verifies a request and encodes its event. Never throws. */
export type PrepareDelivery = (request: DeliveryRequest, options: DeliveryOptions) => Delivery;

export type OptionsBySource = Readonly<Record<Source, DeliveryOptions>>;

/** Size of a pooled shared buffer for the bodies of one message. */
export const SLAB_BYTES = 512 * 1024;

/** Requests for the reader thread. */
export interface ReadBatch {
  /** JSON of `RequestHead[]`: a structured clone of so many small strings takes several times as long. */
  readonly heads: string;
  /** The bodies, concatenated. The sender must not modify them until it has the results. */
  readonly bodies: SharedArrayBuffer;
  readonly options: OptionsBySource;
}

type RequestHead = Omit<DeliveryRequest, 'body'> & { readonly bytes: number };

/** The reply to one `ReadBatch`. */
export interface ReadResults {
  /** For each request: the size of its record in bytes, or the delivery itself. */
  readonly deliveries: readonly (number | Delivery)[];
  /** Copied, not transferred: transfers count as external memory, for which V8 marks the whole heap again and again. */
  readonly records: Uint8Array;
}

/** @param bodies must be large enough for all of them, or be the buffer of the only body */
export function packReads(
  requests: readonly DeliveryRequest[],
  options: OptionsBySource,
  bodies: SharedArrayBuffer,
): ReadBatch {
  const buffer = new Uint8Array(bodies);
  let offset = 0;
  const heads = requests.map(({ source, headers, receivedAt, body }): RequestHead => {
    if (body.buffer !== bodies) buffer.set(body, offset);
    offset += body.length;
    return { source, headers, receivedAt, bytes: body.length };
  });
  return { heads: JSON.stringify(heads), bodies, options };
}

/** Returns false for the buffer of a single large body, which is used only once. */
export function isSlab(buffer: SharedArrayBuffer): boolean {
  return !buffer.growable && buffer.byteLength === SLAB_BYTES;
}

/** Runs in the reader thread: replies to each message, in order. */
export function serveReads(port: MessagePort, prepare: PrepareDelivery): void {
  port.on('message', ({ heads, bodies, options }: ReadBatch) => {
    let offset = 0;
    const deliveries = (JSON.parse(heads) as RequestHead[]).map(({ source, headers, receivedAt, bytes }) => {
      const body = Buffer.from(bodies, offset, bytes);
      offset += bytes;
      return prepare({ source, headers, receivedAt, body }, options[source]);
    });
    port.postMessage(packResults(deliveries));
    if (!isSlab(bodies)) reportDiscarded(offset);
  });
}

function packResults(deliveries: readonly Delivery[]): ReadResults {
  // A delivery that holds more than its record is sent unpacked.
  const written = deliveries.map((each) =>
    each.status === 'event' && !each.whole && !each.partial ? each.written?.bytes : undefined,
  );
  // A dedicated buffer, because posting a view of a larger one copies all of it.
  const records = Buffer.allocUnsafeSlow(sumBy(written, (bytes) => bytes?.length ?? 0));
  let offset = 0;
  for (const bytes of written.filter((each) => each !== undefined)) {
    records.set(bytes, offset);
    offset += bytes.length;
  }
  return { deliveries: deliveries.map((delivery, i) => written[i]?.length ?? delivery), records };
}

export function unpackResults({ deliveries, records }: ReadResults): readonly Delivery[] {
  let offset = records.byteOffset;
  return deliveries.map((each) => {
    if (typeof each !== 'number') return each;
    offset += each;
    return decodeEventDelivery(Buffer.from(records.buffer, offset - each, each));
  });
}

/** Replaces the delivery's views of shared memory, which may be reused, with the body that they show. */
export function withOwnBody(delivery: Delivery, body: Uint8Array): Delivery {
  if (delivery.status !== 'event') return delivery;
  const { whole, notification } = delivery;
  if (whole === undefined && notification === undefined) return delivery;
  const own = (bytes?: Uint8Array) => (bytes?.buffer instanceof SharedArrayBuffer ? body : bytes);
  return { ...delivery, whole: own(whole), notification: own(notification) };
}

/** Decodes a record without validation, because this process wrote it. */
function decodeEventDelivery(bytes: Buffer): Delivery {
  const { at, event, mac, act, alerts } = JSON.parse(bytes.toString()) as EventRecord & { readonly mac: string };
  return { status: 'event', event, mac, act, alerts, written: { at, bytes } };
}
