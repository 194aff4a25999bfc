/** Helpers take their timers as an argument, so that the simulator controls them. */
export interface Timers {
  /** Calls `run` once after `ms`. The returned function cancels the timer. */
  after(ms: number, run: () => void): () => void;
}

export interface Clock extends Timers {
  /** Monotonic time in milliseconds. */
  monotonic(): number;
}
