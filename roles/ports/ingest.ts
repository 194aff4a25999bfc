import type { JsonObject } from '#lib/json.ts';
import type { ErrorCode } from '#protocols/errors.ts';
import type { Kind, MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { Source } from '#protocols/names.ts';
import type { AlertsState } from '#protocols/records/record.ts';

/**
 * A webhook is processed in two steps: `ReadDelivery` verifies, parses and normalises it (pure, may run in a worker
 * thread), and `Ingest.admit` stores it if it is new. The HTTP server and the aggregator meet here.
 */

/** A request as it arrived. The body is untouched, because the signature covers exactly these bytes. */
export interface DeliveryRequest {
  readonly source: Source;
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly body: Uint8Array;
  /** Wall-clock milliseconds. */
  readonly receivedAt: number;
}

export interface DeliveryOptions {
  /** Secrets of this source, several during a rotation. Put the newest first, which is fastest. */
  readonly secrets: readonly string[];
  /** Org of the node that receives the event. */
  readonly org: string;
  /** The host that prefixes the names of Gitea repositories. Default: the host in the payload. */
  readonly host?: string;
  /** The configured URL of that server. */
  readonly siteUrl?: string;
}

/** A payload, with the name of its event. */
export interface Webhook {
  readonly name: string;
  readonly payload: JsonObject;
}

/** An error code with its facts as plain data, because a MeshError cannot be transferred between threads. */
export interface DeliveryRefusal {
  readonly status: 'refused';
  readonly code: ErrorCode;
  readonly facts: Readonly<Record<string, string | number>>;
}

/** The record of an event, validated and encoded by the thread that read the delivery. */
interface EncodedEvent {
  /** Wall-clock milliseconds in the record. */
  readonly at: number;
  readonly bytes: Uint8Array;
}

/** Distinguishes a polled act from earlier repeats of it (I5). */
export interface PollOrigin {
  /** Ids of the events that stand for other acts. */
  readonly paired: readonly string[];
  /** For an act whose time is unknown, such as an edit: the time of the previous state, by the forge's clock. */
  readonly changedAfter: number | undefined;
}

/** The result of reading a request. Contains only plain values. */
export type Delivery =
  | {
      readonly status: 'event';
      readonly event: MeshEvent;
      readonly mac: string;
      /**
       * Identifies what happened, whichever hook reported it, and the state of a group of alerts. Both go into the
       * event's record.
       */
      readonly act?: string;
      readonly alerts?: AlertsState;
      /** The body of a notification about alerts, which is read again if its group is known. */
      readonly notification?: Uint8Array;
      /** Wall-clock milliseconds for the record. Absent: as in `written`, otherwise the time of storing. */
      readonly at?: number;
      readonly written?: EncodedEvent;
      /** The full body, if the event is truncated. `event.dataref` names it. */
      readonly whole?: Uint8Array;
      /** The source webhook, if its forge omits facts. They are looked up before the event is stored. */
      readonly partial?: Webhook;
      /** Absent for a webhook. */
      readonly polled?: PollOrigin;
    }
  | { readonly status: 'ping' }
  /** Listed as not ours in the event table. `event` names it, for example `star.created`. */
  | { readonly status: 'not-ours'; readonly event: string }
  | DeliveryRefusal;

/** Result of a request. The HTTP statuses are 202, 200, 200, 204, and the status of the error code. */
export type IngestOutcome =
  | { readonly status: 'accepted'; readonly eventId: EventId }
  | { readonly status: 'duplicate'; readonly eventId: EventId }
  | { readonly status: 'ping' }
  | { readonly status: 'not-ours'; readonly event: string }
  | DeliveryRefusal;

/** Summary of an event. */
interface RecentEvent {
  readonly id: EventId;
  /** Wall-clock milliseconds at which the event arrived. */
  readonly at: number;
  readonly kind: Kind;
  readonly type: string;
  readonly subject: string;
  readonly repository: string;
  readonly actor: string;
}

/** Response of `GET /stats`. The first three fields cover the whole org and survive restarts. */
export interface IngestStats {
  readonly total_events: number;
  /** Kind → count. */
  readonly event_types: Readonly<Record<string, number>>;
  /** The newest ten events, newest first. */
  readonly recent_events: readonly RecentEvent[];
  /** Deliveries to this node since its start, by outcome. */
  readonly deliveries: Readonly<Record<IngestOutcome['status'], number>>;
}

export interface Ingest {
  /**
   * Why no events are accepted at the moment; undefined if they are. The server may return 503 before it reads a body.
   */
  readonly closed: string | undefined;
  /** Resolves to `accepted` only once the record is synced (I1). Never rejects because of a sender or the store. */
  admit(delivery: Delivery, source: Source | 'slack'): Promise<IngestOutcome>;
  stats(): Promise<IngestStats>;
}

/** A webhook whose last deliveries were rejected. */
export interface FailingHook {
  readonly source: Source;
  /** The source, and the number of the webhook if its sender names one. */
  readonly hook: string;
  readonly count: number;
  readonly problem: string;
  readonly fix: string;
}
