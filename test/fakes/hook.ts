import type { Deliveries, HookDelivery } from '../../roles/ports/forge/deliveries.ts';

/** Webhook with a list of deliveries; `repeat` handles each redelivery. */
export class FakeHook implements Deliveries {
  readonly hook: string;
  readonly pageSize: number;
  /** Deliveries in the order in which they were made. */
  readonly deliveries: HookDelivery[] = [];
  /** Cursors of the requested pages. */
  readonly listed: (string | undefined)[] = [];
  /** Ids of the requested redeliveries. */
  readonly asked: string[] = [];
  /** Errors for the next calls, one each. */
  readonly failures: unknown[] = [];
  repeat: (delivery: HookDelivery) => void = () => undefined;

  constructor(hook = 'acme/app#1', pageSize = 2) {
    this.hook = hook;
    this.pageSize = pageSize;
  }

  async list(cursor: string | undefined) {
    this.#fail();
    this.listed.push(cursor);
    const from = Number(cursor ?? 0);
    const newestFirst = this.deliveries.toReversed();
    const next = from + this.pageSize;
    const more = next < newestFirst.length;
    return { deliveries: newestFirst.slice(from, next), ...(more && { cursor: String(next) }) };
  }

  async redeliver(id: string) {
    this.#fail();
    this.asked.push(id);
    const delivery = this.deliveries.find((each) => each.id === id);
    if (delivery !== undefined) this.repeat(delivery);
  }

  #fail() {
    const failure = this.failures.shift();
    if (failure !== undefined) throw failure;
  }
}
