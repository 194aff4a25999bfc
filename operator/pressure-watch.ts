import { errorMessage } from '#protocols/errors.ts';
import {
  computeDiskReserve,
  computePressure,
  NO_PRESSURE,
  type Pressure,
  type Watermarks,
} from '#roles/policy/pressure.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { BallastFile, DiskSpaceProbe } from '#roles/ports/store/disk-space.ts';

export interface PressureWatchParts {
  readonly room: DiskSpaceProbe;
  readonly ballast: BallastFile;
  /** Events that are not settled. */
  readonly openEvents: () => number;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
}

/** Results of the last check. */
export interface PressureFacts {
  readonly freeBytes?: number;
  /** Bytes that must stay free: below this, ingest is closed. */
  readonly reserveBytes?: number;
  /** Why the disk could not be read. */
  readonly problem?: string;
  readonly storeBytes: number;
  readonly openEvents: number;
  /** none: not configured · due: about to be created · held: on disk · released: not enough disk space */
  readonly ballast: 'none' | 'due' | 'held' | 'released';
}

/** Free space is checked more often when it is low. */
const POLL_MS = 1_000;
const FAST_POLL_MS = 200;
/** With this much headroom above all limits, polling is slow as long as the number of open events stays the same. */
const AMPLE_HEADROOM_BYTES = 20 * 1024 ** 3;
const SLOW_POLL_MS = 5_000;
/** The size of the store is read less often: a large store has thousands of files. */
const POLLS_PER_SIZE_READ = 10;
/** Creating the ballast must not slow down the start. */
const FIRST_BALLAST_POLL = 5;
/** Margin for creating the ballast again, so that the ballast itself does not cross a limit. */
const BALLAST_FACTOR = 1.3;

/** Watches disk, store and open events, signals backpressure (I4), and releases the ballast in time (L8). */
export class PressureWatch {
  readonly #marks: Watermarks;
  readonly #parts: PressureWatchParts;
  readonly #listeners: ((now: Pressure) => void)[] = [];
  #now: Pressure = NO_PRESSURE;
  /** State before the last check. */
  #previous: Pressure = NO_PRESSURE;
  #facts: PressureFacts = { storeBytes: 0, openEvents: 0, ballast: 'none' };
  #polls = 0;
  /** A slow poll counts as the number of regular polls that it replaces. */
  #pollsUntilSizeRead = 0;
  #isCreatingBallast = false;
  /** There seemed to be enough space for the ballast, but it could not be written. */
  #hasBallastFailed = false;
  #cancel: () => void = () => {};
  #stopped = false;

  constructor(marks: Watermarks, parts: PressureWatchParts) {
    this.#marks = marks;
    this.#parts = parts;
  }

  get now(): Pressure {
    return this.#now;
  }

  get facts(): PressureFacts {
    return this.#facts;
  }

  /** Bytes that releasing the ballast would free now. */
  get ballastBytes(): number {
    return this.#facts.ballast === 'held' ? this.#parts.ballast.bytes : 0;
  }

  /** Calls back when the stage or a reason changes. */
  onChange(listener: (now: Pressure) => void): void {
    this.#listeners.push(listener);
  }

  /** Resolves after the first check. Never rejects. */
  start(): Promise<void> {
    return this.#poll();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel();
  }

  async #poll(): Promise<void> {
    const openEvents = this.#parts.openEvents();
    const isUnchanged = openEvents === this.#facts.openEvents;
    await this.#read(openEvents);
    this.#polls += 1;
    this.#notifyIfChanged();
    if (this.#stopped) return;
    const calmMs = isUnchanged && this.#hasAmpleHeadroom ? SLOW_POLL_MS : POLL_MS;
    this.#pollsUntilSizeRead -= calmMs / POLL_MS;
    const waitMs = this.#now.stage === 'calm' ? calmMs : FAST_POLL_MS;
    this.#cancel = this.#parts.runtime.after(waitMs, () => void this.#poll(), 'poll');
  }

  get #hasAmpleHeadroom(): boolean {
    const { freeBytes = 0, reserveBytes = 0, ballast } = this.#facts;
    return this.#now.stage === 'calm' && ballast !== 'due' && freeBytes > 2 * reserveBytes + AMPLE_HEADROOM_BYTES;
  }

  async #read(openEvents: number): Promise<void> {
    const storeBytes = await this.#readStoreBytes();
    try {
      const { freeBytes, totalBytes } = await this.#parts.room.read();
      const reserveBytes = computeDiskReserve(this.#marks, totalBytes);
      const ballast = await this.#adjustBallast(freeBytes, reserveBytes);
      this.#facts = { freeBytes, reserveBytes, storeBytes, openEvents, ballast };
      this.#now = this.#computePressure({ freeBytes, totalBytes });
    } catch (error) {
      this.#warnOnce(errorMessage(error));
      this.#facts = { problem: errorMessage(error), storeBytes, openEvents, ballast: this.#facts.ballast };
      this.#now = this.#computePressure(undefined);
    }
  }

  #computePressure(room: { freeBytes: number; totalBytes: number } | undefined): Pressure {
    this.#previous = this.#now;
    const { storeBytes, openEvents } = this.#facts;
    return computePressure({ room, storeBytes, openEvents }, this.#marks, this.#previous);
  }

  #notifyIfChanged(): void {
    const { stage, closedFor } = this.#now;
    if (stage === this.#previous.stage && closedFor.join() === this.#previous.closedFor.join()) return;
    const facts = { stage, closedFor, ...this.#facts };
    const { log } = this.#parts.runtime;
    if (stage === 'calm' && closedFor.length === 0) log.info(facts, 'backpressure has ended: resuming work');
    else
      log.warn(
        facts,
        'low disk space or too many open events: applying backpressure; `mindmesh status` shows what is paused',
      );
    for (const listener of this.#listeners) listener(this.#now);
  }

  /** Releases or creates the ballast, depending on the free space. */
  async #adjustBallast(freeBytes: number, reserveBytes: number): Promise<PressureFacts['ballast']> {
    const { ballast, runtime } = this.#parts;
    if (ballast.bytes === 0) return 'none';
    const isHeld = await ballast.isHeld();
    if (isHeld && shouldReleaseBallast(freeBytes, ballast)) {
      await ballast.release();
      runtime.log.warn(
        { freeBytes, releasedBytes: ballast.bytes },
        'the disk is full: deleted the ballast file to free space; free up more space or enlarge the volume',
      );
      return 'released';
    }
    if (isHeld) return 'held';
    if (freeBytes - ballast.bytes < reserveBytes * BALLAST_FACTOR) return 'released';
    if (this.#polls >= FIRST_BALLAST_POLL) void this.#createBallast();
    return this.#hasBallastFailed ? 'released' : 'due';
  }

  /** Runs in parallel to the checks: a slow disk needs many seconds, and free space may shrink meanwhile. */
  async #createBallast(): Promise<void> {
    if (this.#isCreatingBallast) return;
    this.#isCreatingBallast = true;
    this.#hasBallastFailed = !(await this.#parts.ballast.make());
    this.#isCreatingBallast = false;
  }

  async #readStoreBytes(): Promise<number> {
    if (this.#pollsUntilSizeRead > 0) return this.#facts.storeBytes;
    this.#pollsUntilSizeRead = POLLS_PER_SIZE_READ;
    return this.#parts.room.storeBytes().catch(() => this.#facts.storeBytes);
  }

  /** Logs a problem once, not at each check. */
  #warnOnce(problem: string): void {
    if (this.#facts.problem !== undefined) return;
    this.#parts.runtime.log.warn(
      { problem },
      'cannot read the free disk space; a full disk is not detected until this is fixed',
    );
  }
}

/** Whether the free space is below the ballast's size. Also checked before opening a store, which writes at once. */
export function shouldReleaseBallast(freeBytes: number, { bytes }: Pick<BallastFile, 'bytes'>): boolean {
  return freeBytes < bytes;
}
