import { MeshError } from '#protocols/errors.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { WriteWatch } from '../ports/store/disk.ts';

/** As in CockroachDB. A disk under load needs a few seconds for a write, and network storage for a failover. */
export const STALL_MS = 20_000;
/**
 * Checks are counted instead of measuring time: after a pause of the whole process, a timer can fire before the result
 * of a write is delivered.
 */
const CHECK_MS = 5_000;

/**
 * - working: writes return
 * - stalled: writes are pending, and none has returned for `STALL_MS`
 * - recovering: a write has returned since, but the node does not know yet what the others did meanwhile
 */
export type DiskState = 'working' | 'stalled' | 'recovering';

/** Detects a disk that has stopped answering (L12). Long queues do not count, as long as some write returns. */
export class StallWatch implements WriteWatch {
  readonly #runtime: Pick<Runtime, 'after'>;
  readonly #listeners: ((state: DiskState) => void)[] = [];
  #state: DiskState = 'working';
  #changes = 0;
  #pending = 0;
  /** Checks since a write last returned. */
  #silentChecks = 0;
  #isChecking = false;

  constructor(runtime: Pick<Runtime, 'after'>) {
    this.#runtime = runtime;
  }

  get state(): DiskState {
    return this.#state;
  }

  get isWriting(): boolean {
    return this.#pending > 0;
  }

  onChange(listener: (state: DiskState) => void): void {
    this.#listeners.push(listener);
  }

  async track(write: Promise<void>): Promise<void> {
    this.#pending += 1;
    this.#scheduleCheck();
    try {
      await write;
    } finally {
      this.#pending -= 1;
      this.#silentChecks = 0;
      if (this.#state === 'stalled') this.#change('recovering');
    }
  }

  /**
   * Waits for a write that precedes an action outside this node.
   * @throws MeshError `disk-stalled` if the node was out of service meanwhile: the decision to act may be outdated
   */
  async fence(write: Promise<unknown>): Promise<void> {
    const changes = this.#changes;
    await write;
    if (this.#state !== 'working' || this.#changes !== changes) throw new MeshError('disk-stalled', {});
  }

  /** Ends the recovery. */
  markCaughtUp(): void {
    if (this.#state === 'recovering') this.#change('working');
  }

  #scheduleCheck(): void {
    if (this.#isChecking) return;
    this.#isChecking = true;
    this.#runtime.after(CHECK_MS, () => this.#check(), 'poll');
  }

  #check(): void {
    this.#isChecking = false;
    if (this.#pending === 0) return;
    this.#scheduleCheck();
    // The first check may come right after the write began, so it does not count.
    const silentMs = this.#silentChecks * CHECK_MS;
    this.#silentChecks += 1;
    if (silentMs >= STALL_MS && this.#state !== 'stalled') this.#change('stalled');
  }

  #change(state: DiskState): void {
    this.#state = state;
    this.#changes += 1;
    for (const listener of this.#listeners) listener(state);
  }
}
