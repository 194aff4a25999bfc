import type { JsonObject } from '#lib/json.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { AlertsState } from '#protocols/records/record.ts';
import type { Webhook } from '../ports/ingest.ts';
import type { Row } from '../replica/tables/rows.ts';

export interface NormalizeOptions {
  /** Org of the node that received the event. */
  readonly org: string;
  /** The host that prefixes the names of Gitea repositories. Default: the host in the payload. */
  readonly host?: string;
  /** The configured URL of that server. */
  readonly siteUrl?: string;
  /** Wall-clock milliseconds. */
  readonly receivedAt: number;
  /**
   * True for a verified delivery, which is never resent: it is kept even if a required object is missing. By default
   * such an event is rejected.
   */
  readonly isDelivery?: boolean;
  readonly previous?: PreviousNotification;
}

/** The last event of an alert's group. */
export type PreviousNotification = Pick<Row<'alert_groups'>, 'at' | 'alerts'>;

export type NormalizeResult =
  /** `repeats`: the same body under another delivery id is another event. */
  | {
      readonly status: 'event';
      readonly event: MeshEvent;
      readonly repeats?: boolean;
      /** State of the group, for notifications about alerts. */
      readonly alerts?: AlertsState;
      /** As in `Delivery`. */
      readonly partial?: Webhook;
    }
  /** `event` is the name that people know, such as `star.created`. */
  | { readonly status: 'not-ours'; readonly event: string };

/**
 * Turns what a source sent into an event; pure. `name` is the source's name for the event, empty if it has none.
 * @throws MeshError `payload-invalid`
 */
export type Normalizer = (name: string, id: EventId, payload: JsonObject, options: NormalizeOptions) => NormalizeResult;
