import type { PeerId } from '#protocols/ids.ts';

interface LoadAccount {
  /** Tasks of this node that the general holds or has an offer for. */
  outstanding: number;
  /** Monotonic time of its last reported load. The fields below count from then on. */
  heardAt: number;
  /** Tasks of this node that have ended there since. */
  ended: number;
  /** Whether it has answered since that it is full. */
  isFull: boolean;
}

/**
 * Estimates the current load of a general on a node. Presences are up to one interval old, and an owner that makes
 * hundreds of decisions in between would send everything to the same node. So it counts the tasks that it assigned and
 * saw end. A reported load does not replace that count, because it may have been sent while offers were in flight.
 */
export class LoadEstimate {
  readonly #accounts = new Map<string, LoadAccount>();

  /** The node got a task. */
  assign(peer: PeerId, general: string): void {
    this.#getAccount(peer, general).outstanding++;
  }

  /** The node did not take the task, or is no longer expected to do it. */
  unassign(peer: PeerId, general: string): void {
    this.#getAccount(peer, general).outstanding--;
  }

  /** The node has finished with a task. @param heardAt when it last reported its load */
  end(peer: PeerId, general: string, heardAt: number): void {
    const account = this.#getAccount(peer, general, heardAt);
    account.outstanding--;
    account.ended++;
  }

  /** The node answered that it is full. This overrides its reported load until the next report or the end of a task. */
  markFull(peer: PeerId, general: string, heardAt: number): void {
    const account = this.#getAccount(peer, general, heardAt);
    account.isFull = true;
    account.ended = 0;
  }

  /** True if the node answered that it is full after its report at `heardAt`. */
  isMarkedFull(peer: PeerId, general: string, heardAt: number): boolean {
    const account = this.#accounts.get(keyOf(peer, general));
    return account?.isFull === true && account.heardAt === heardAt;
  }

  unmarkFull(peer: PeerId, general: string): void {
    this.#getAccount(peer, general).isFull = false;
  }

  /** Returns how much of the load this node assigned itself; this part is certain. */
  countAssigned(peer: PeerId, general: string): number {
    return this.#accounts.get(keyOf(peer, general))?.outstanding ?? 0;
  }

  /** Returns running and queued tasks. @param offer.reported load reported at `heardAt` */
  estimate(
    peer: PeerId,
    general: string,
    offer: { readonly reported: number; readonly capacity: number; readonly heardAt: number },
  ): number {
    const account = this.#accounts.get(keyOf(peer, general));
    if (account === undefined) return offer.reported;
    if (account.heardAt !== offer.heardAt) return Math.max(account.outstanding, offer.reported);
    const reported = account.isFull ? offer.capacity : offer.reported;
    return Math.max(account.outstanding, reported - account.ended, 0);
  }

  #getAccount(peer: PeerId, general: string, heardAt?: number): LoadAccount {
    const key = keyOf(peer, general);
    const account = this.#accounts.get(key) ?? { outstanding: 0, heardAt: heardAt ?? 0, ended: 0, isFull: false };
    this.#accounts.set(key, account);
    if (heardAt !== undefined && account.heardAt !== heardAt)
      Object.assign(account, { heardAt, ended: 0, isFull: false });
    return account;
  }
}

function keyOf(peer: PeerId, general: string): string {
  return `${peer}/${general}`;
}
