import type { EffectRef } from '../../../protocols/effects/effects.ts';
import { MeshError } from '../../../protocols/errors.ts';
import type { PeerId } from '../../../protocols/ids.ts';
import type { ConvergingAdapter } from '../../../roles/ports/effects.ts';
import type { Deliveries, DeliveryPage, HookDelivery } from '../../../roles/ports/forge/deliveries.ts';
import type { Chance } from './chance.ts';
import type { SimClock } from './clock.ts';
import type { Asker, Outages } from './outages.ts';
import { SimBranches } from './sim-branches.ts';

export interface GithubSideParts {
  readonly clock: SimClock;
  readonly chance: Chance;
  readonly outages: Outages;
  /** No request fails, except in an outage. */
  readonly isReliable?: boolean;
}

export interface Comment {
  readonly id: string;
  readonly key: string;
  readonly by: PeerId;
  readonly at: number;
}

/** Round trip of a request over the internet in milliseconds. */
const WAY_MS = { from: 10, to: 120 } as const;
/** Delay of a request that arrives long after its sender has given up. */
const SLOW_MS = { from: 500, to: 8_000 } as const;
const PAGE = 100;
/** As in daemon/adapters/forges/github/octokit.ts. */
const TIMEOUT_MS = 30_000;

/** Webhook of the only repository. */
export const HOOK = 'acme/app#1';

/**
 * The other end of all webhooks and effects. Stores and lists whatever it receives, and never repeats or removes
 * anything unasked.
 */
export class GithubSide {
  /** Everything ever sent, oldest first. */
  readonly deliveries: HookDelivery[] = [];
  /** Comments by id, oldest first. */
  readonly comments = new Map<string, Comment>();
  /** Every comment that was ever written, also those that were removed. */
  readonly written: Comment[] = [];
  readonly branches = new SimBranches();
  /** Repeats a delivery; set by the code that sends them. */
  redeliver: (guid: string) => void = () => {};
  readonly #parts: GithubSideParts;
  /** Numbers of the existing comments in the order in which they were written. */
  readonly #byKey = new Map<string, Set<number>>();
  #ids = 0;

  constructor(parts: GithubSideParts) {
    this.#parts = parts;
  }

  /** Returns the list of deliveries for one node. */
  hook(): Deliveries {
    return {
      hook: HOOK,
      list: async (cursor) => {
        await this.#way();
        return pageOf(this.deliveries, cursor === undefined ? this.deliveries.length : Number(cursor));
      },
      redeliver: async (id) => {
        await this.#way();
        const found = this.deliveries.find((each) => each.id === id);
        if (found) this.redeliver(found.guid);
      },
    };
  }

  /** Returns an adapter for the comments of one node. Requests and answers may be lost. */
  commentsBy(peer: PeerId, asker: Asker): ConvergingAdapter & { readonly class: 'converging' } {
    return {
      class: 'converging',
      list: async (_target, key) => {
        await this.#way(asker);
        return [...(this.#byKey.get(key) ?? [])].map((id): EffectRef => ({ id: String(id) }));
      },
      write: async (_target, { key }) => {
        await this.#way(asker, () => this.#add(key, peer));
        const id = this.#add(key, peer);
        await this.#way(asker);
        return { id };
      },
      remove: async (_target, id) => {
        await this.#way(asker);
        const key = this.comments.get(id)?.key;
        this.comments.delete(id);
        if (key !== undefined) this.#byKey.get(key)?.delete(Number(id));
      },
    };
  }

  pushes(isFenced: boolean, asker: Asker) {
    return this.branches.pushesBy(() => this.#way(asker), isFenced);
  }

  #add(key: string, by: PeerId): string {
    const number = ++this.#ids;
    const comment = { id: String(number), key, by, at: this.#parts.clock.now };
    this.comments.set(comment.id, comment);
    this.written.push(comment);
    this.#byKey.set(key, (this.#byKey.get(key) ?? new Set()).add(number));
    return comment.id;
  }

  /** @param handleLate what a stalled service still does with the request, after its sender has given up */
  async #way(asker?: Asker, handleLate = () => {}): Promise<void> {
    const { clock, chance, outages, isReliable } = this.#parts;
    const isSlow = chance.percent(2);
    const { from, to } = isSlow ? SLOW_MS : WAY_MS;
    const { promise, resolve } = Promise.withResolvers<void>();
    const stalledMs = outages.stalledMs('github');
    clock.after(Math.min(stalledMs, TIMEOUT_MS) + chance.whole(from, to), resolve);
    await promise;
    if (stalledMs > TIMEOUT_MS) {
      clock.after(outages.stalledMs('github'), handleLate);
      throw new MeshError('github-unavailable', { request: 'simulated', problem: 'the request timed out' });
    }
    const away = asker && outages.refusalOf('github', asker);
    if (away !== undefined) throw away();
    if (!isReliable && chance.percent(2))
      throw new MeshError('github-unavailable', { request: 'simulated', problem: 'bad gateway' });
  }
}

/** Newest first; the cursor is the number of older deliveries. */
function pageOf(all: readonly HookDelivery[], older: number): DeliveryPage {
  const from = Math.max(0, older - PAGE);
  const deliveries = all.slice(from, older).reverse();
  return { deliveries, ...(from > 0 && { cursor: String(from) }) };
}
