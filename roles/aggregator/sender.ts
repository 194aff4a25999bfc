import type { JsonObject } from '#lib/json.ts';
import type { EventId } from '#protocols/ids.ts';
import type { DeliveryRequest } from '../ports/ingest.ts';
import type { Verification } from './verify.ts';

export const EVENT_NAME = /^[a-z][a-z0-9_]{0,63}$/;

/** The event that a source sends to test the connection. */
export const PING = 'ping';

/** The source's name for the event, empty if it has none, and the event id `<source>:<delivery id>`. */
export interface DeliveryIdentity {
  readonly event: string;
  readonly id: EventId;
}

/** How a source authenticates itself, and how its deliveries are identified. */
export interface WebhookSender {
  readonly verify: (request: DeliveryRequest, secrets: readonly string[]) => Verification;
  /** @returns the name of a header instead if that header is missing or malformed */
  readonly identify: (request: DeliveryRequest, payload: JsonObject) => DeliveryIdentity | string;
}
