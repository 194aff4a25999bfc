/** One attempt to deliver an event to a webhook, as the sender recorded it. */
export interface HookDelivery {
  /** Id of this attempt. A string, because GitHub's numbers exceed the range of JavaScript numbers. */
  readonly id: string;
  /** Id of the event, the same for every attempt: the delivery id in the webhook's header (I2). */
  readonly guid: string;
  /** Wall clock of the sender, milliseconds. */
  readonly at: number;
  /** Name of the event, such as `pull_request`. */
  readonly event: string;
  /** HTTP status of the response; 0 if there was none. */
  readonly status: number;
}

export interface DeliveryPage {
  /** Newest first. */
  readonly deliveries: readonly HookDelivery[];
  /** Cursor of the next, older page; absent on the last one. */
  readonly cursor?: string;
}

/** GitHub's list of deliveries to one webhook. Every method may throw a `MeshError` with a category. */
export interface Deliveries {
  /** `owner/repository#hook`, `org#hook` or `app`. */
  readonly hook: string;
  list(cursor: string | undefined, signal: AbortSignal): Promise<DeliveryPage>;
  /** Requests a redelivery. Resolves once GitHub has accepted the request, not once the delivery is made. */
  redeliver(id: string, signal: AbortSignal): Promise<void>;
}
