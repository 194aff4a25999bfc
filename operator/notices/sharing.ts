import { asMeshError } from '#protocols/errors.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { NoticeChannel, NoticeProblem } from '#roles/ports/notice-channel.ts';
import type { Runtime } from '#roles/ports/runtime.ts';

export interface SharingParts {
  /** Whether the channel is shared with another organisation. Absent for a chat without such channels. */
  readonly isShared?: (signal: AbortSignal) => Promise<boolean>;
  readonly runtime: Pick<Runtime, 'after' | 'monotonic' | 'log'>;
}

/** A channel that becomes shared may still get results for this long. */
export const SHARING_CACHE_MS = MINUTE_MS;
const RETRY_MS = 10_000;

const SHARED_FIX =
  'Set `results: []` and `schedules: []` for this channel in notices.channels, and list an internal channel for the results.';

/** Withholds results, which may quote logs and code, from a channel unless it is known to be internal. */
export class Sharing {
  readonly #channel: NoticeChannel;
  readonly #parts: SharingParts;
  readonly #signal: AbortSignal;
  readonly #onChange: () => void;
  /** Why results are withheld. */
  #problem: NoticeProblem | undefined;
  /** Monotonic. */
  #knownUntil = Number.NEGATIVE_INFINITY;
  #cancelTimer: (() => void) | undefined;

  /** @param onChange is called when the channel gets results again */
  constructor(channel: NoticeChannel, parts: SharingParts, signal: AbortSignal, onChange: () => void) {
    this.#channel = channel;
    this.#parts = parts;
    this.#signal = signal;
    this.#onChange = onChange;
    signal.addEventListener('abort', () => this.#cancelTimer?.());
  }

  get problem(): NoticeProblem | undefined {
    return this.#problem;
  }

  /** The channel with what it may get now. */
  get channel(): NoticeChannel {
    return this.#problem === undefined ? this.#channel : { ...this.#channel, results: [], schedules: [] };
  }

  /** Never throws, because an alert must be posted even if this cannot be known. */
  async refresh(): Promise<void> {
    const { isShared, runtime } = this.#parts;
    const { results, schedules, target } = this.#channel;
    if (isShared === undefined || results.length + schedules.length === 0) return;
    if (runtime.monotonic() < this.#knownUntil) return;
    const wasWithheld = this.#problem !== undefined;
    const withhold = (why: string, fix: string) => ({
      text: `${target.channel}: gets no results, because ${why}`,
      fix,
    });
    let waitMs = SHARING_CACHE_MS;
    try {
      const shared = await isShared(this.#signal);
      this.#problem = shared ? withhold('it is shared with another organisation', SHARED_FIX) : undefined;
      this.#knownUntil = runtime.monotonic() + waitMs;
    } catch (error) {
      const { message, fix } = asMeshError(error);
      this.#problem = withhold(`it is unknown whether it is shared with another organisation (${message})`, fix);
      waitMs = RETRY_MS;
    }
    this.#cancelTimer?.();
    if (this.#signal.aborted) return;
    if (this.#problem === undefined) return wasWithheld ? this.#onChange() : undefined;
    if (!wasWithheld) runtime.log.warn({ problem: this.#problem.text, fix: this.#problem.fix }, 'withholding results');
    // No record announces that the results are due again.
    this.#cancelTimer = runtime.after(waitMs, () => {
      this.#knownUntil = Number.NEGATIVE_INFINITY;
      void this.refresh();
    });
  }
}
