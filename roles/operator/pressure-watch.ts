import { messageOf } from '../../protocols/errors.ts';
import { CALM, type Marks, type Pressure, pressureOf, reserveOf } from '../policy/pressure.ts';
import type { BallastFile, DiskRoom } from '../ports/room.ts';
import type { Runtime } from '../ports/runtime.ts';

export interface PressureWatchParts {
  readonly room: DiskRoom;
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
  /** none: not configured · due: about to be created · held: on disk · released: there is no room for it */
  readonly ballast: 'none' | 'due' | 'held' | 'released';
}

/** Free space shrinks slowly while there is plenty; when it is short, checks are more frequent. */
const LOOK_MS = 1_000;
const CLOSE_LOOK_MS = 200;
/** With this much room above all limits, checks are rare as long as the number of open events stays the same. */
const PLENTY_BYTES = 20 * 1024 ** 3;
const RARE_LOOK_MS = 5_000;
/** The size of the store is read less often: a large store has thousands of files. */
const LOOKS_PER_SIZE = 10;
/** Creating the ballast must not slow down the start. */
const FIRST_BALLAST_LOOK = 5;
/** Margin for creating the ballast again, so that the ballast itself does not cross a limit. */
const BALLAST_FACTOR = 1.3;

/**
 * Watches disk, store and open events, reports when the node must hold back (I4), and releases the ballast in time
 * (L8).
 */
export class PressureWatch {
  readonly #marks: Marks;
  readonly #parts: PressureWatchParts;
  readonly #listeners: ((now: Pressure) => void)[] = [];
  #now: Pressure = CALM;
  /** State before the last check. */
  #before: Pressure = CALM;
  #facts: PressureFacts = { storeBytes: 0, openEvents: 0, ballast: 'none' };
  #looks = 0;
  /** A rare check counts as many as it replaces. */
  #looksUntilSize = 0;
  #isMaking = false;
  /** There seemed to be room for the ballast, but it could not be written. */
  #couldNotMake = false;
  #cancel: () => void = () => {};
  #stopped = false;

  constructor(marks: Marks, parts: PressureWatchParts) {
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
    return this.#look();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel();
  }

  async #look(): Promise<void> {
    const openEvents = this.#parts.openEvents();
    const isStill = openEvents === this.#facts.openEvents;
    await this.#read(openEvents);
    this.#looks += 1;
    this.#follow();
    if (this.#stopped) return;
    const calmMs = isStill && this.#hasPlenty ? RARE_LOOK_MS : LOOK_MS;
    this.#looksUntilSize -= calmMs / LOOK_MS;
    const waitMs = this.#now.stage === 'calm' ? calmMs : CLOSE_LOOK_MS;
    this.#cancel = this.#parts.runtime.after(waitMs, () => void this.#look(), 'poll');
  }

  get #hasPlenty(): boolean {
    const { freeBytes = 0, reserveBytes = 0, ballast } = this.#facts;
    return this.#now.stage === 'calm' && ballast !== 'due' && freeBytes > 2 * reserveBytes + PLENTY_BYTES;
  }

  async #read(openEvents: number): Promise<void> {
    const storeBytes = await this.#storeBytes();
    try {
      const { freeBytes, totalBytes } = await this.#parts.room.read();
      const reserveBytes = reserveOf(this.#marks, totalBytes);
      const ballast = await this.#trim(freeBytes, reserveBytes);
      this.#facts = { freeBytes, reserveBytes, storeBytes, openEvents, ballast };
      this.#now = this.#pressure({ freeBytes, totalBytes });
    } catch (error) {
      this.#lament(messageOf(error));
      this.#facts = { problem: messageOf(error), storeBytes, openEvents, ballast: this.#facts.ballast };
      this.#now = this.#pressure(undefined);
    }
  }

  #pressure(room: { freeBytes: number; totalBytes: number } | undefined): Pressure {
    this.#before = this.#now;
    const { storeBytes, openEvents } = this.#facts;
    return pressureOf({ room, storeBytes, openEvents }, this.#marks, this.#before);
  }

  #follow(): void {
    const { stage, closedFor } = this.#now;
    if (stage === this.#before.stage && closedFor.join() === this.#before.closedFor.join()) return;
    const facts = { stage, closedFor, ...this.#facts };
    const { log } = this.#parts.runtime;
    if (stage === 'calm' && closedFor.length === 0) log.info(facts, 'enough room again: work continues');
    else log.warn(facts, 'room is short: holding back');
    for (const listener of this.#listeners) listener(this.#now);
  }

  /** Releases or creates the ballast, depending on the free space. */
  async #trim(freeBytes: number, reserveBytes: number): Promise<PressureFacts['ballast']> {
    const { ballast, runtime } = this.#parts;
    if (ballast.bytes === 0) return 'none';
    const isHeld = await ballast.isHeld();
    if (isHeld && isNeeded(freeBytes, ballast)) {
      await ballast.release();
      runtime.log.warn({ freeBytes, releasedBytes: ballast.bytes }, 'the disk is full: the ballast was released');
      return 'released';
    }
    if (isHeld) return 'held';
    if (freeBytes - ballast.bytes < reserveBytes * BALLAST_FACTOR) return 'released';
    if (this.#looks >= FIRST_BALLAST_LOOK) void this.#makeBallast();
    return this.#couldNotMake ? 'released' : 'due';
  }

  /** Runs in parallel to the checks: a slow disk needs many seconds, and free space may shrink meanwhile. */
  async #makeBallast(): Promise<void> {
    if (this.#isMaking) return;
    this.#isMaking = true;
    this.#couldNotMake = !(await this.#parts.ballast.make());
    this.#isMaking = false;
  }

  async #storeBytes(): Promise<number> {
    if (this.#looksUntilSize > 0) return this.#facts.storeBytes;
    this.#looksUntilSize = LOOKS_PER_SIZE;
    return this.#parts.room.storeBytes().catch(() => this.#facts.storeBytes);
  }

  /** Logs a problem once, not at each check. */
  #lament(problem: string): void {
    if (this.#facts.problem !== undefined) return;
    this.#parts.runtime.log.warn({ problem }, 'the free disk space cannot be read');
  }
}

/**
 * Returns true if less is free than the ballast would free. Also checked before a store is opened, which writes at
 * once.
 */
export function isNeeded(freeBytes: number, { bytes }: Pick<BallastFile, 'bytes'>): boolean {
  return freeBytes < bytes;
}
