/** Fraction of the process's time that an org may use in the long run. */
const TIME_SHARE = 0.1;
/** Burst allowance that an idle org accumulates, in milliseconds of waiting. */
const BURST_MS = 2_000;
/** A pause of the whole process while a frame is read is not the fault of its sender. */
const MAX_COST_MS = 500;

/**
 * Limits the processing time of one org's frames, whatever makes them expensive: their size, their number or their
 * form. Further frames stay unread, which applies backpressure to the sender without delaying other orgs.
 */
export class TimeBudget {
  #freeAt = Number.NEGATIVE_INFINITY;

  /** Returns how long the next frame must wait. */
  waitMs(now: number): number {
    return Math.max(0, this.#freeAt - now);
  }

  spend(now: number, costMs: number): void {
    this.#freeAt = Math.max(this.#freeAt, now - BURST_MS) + Math.min(costMs, MAX_COST_MS) / TIME_SHARE;
  }
}
