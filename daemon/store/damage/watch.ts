import { readdir } from 'node:fs/promises';
import { MeshError, messageOf } from '../../../protocols/errors.ts';
import type { Logger, Runtime } from '../../../roles/ports/runtime.ts';
import { type Files, tableFilesOf } from '../files/live-files.ts';
import { CURRENT, isJournal, isManifest } from '../files/names.ts';
import { describeDamage, type FileDamage, MISSING } from '../files/verify.ts';
import { MARK_FILE, writeMark } from './mark.ts';
import { Scrubber } from './scrubber.ts';

export interface DamageWatchOptions {
  readonly dir: string;
  /** What was found before the store was opened. */
  readonly problem: string | undefined;
}

export interface DamageWatchParts {
  readonly db: Files;
  readonly scrubber: Scrubber;
  readonly log: Logger;
}

const ROUND_MS = 15_000;

/** Knows whether an open store is damaged (L11). Once it is, it stays so. */
export class DamageWatch {
  readonly #dir: string;
  readonly #parts: DamageWatchParts;
  readonly #found = Promise.withResolvers<string>();
  #problem: string | undefined;
  #looking: Promise<void> | undefined;
  #keeping: Promise<void> | undefined;
  #cancel = () => {};
  #isStopped = false;

  constructor({ dir, problem }: DamageWatchOptions, parts: DamageWatchParts) {
    this.#dir = dir;
    this.#parts = parts;
    this.#problem = problem;
    if (problem !== undefined) this.#found.resolve(problem);
  }

  /** The first damage that was found. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Resolves to `problem` once there is one. */
  get found(): Promise<string> {
    return this.#found.promise;
  }

  /** @throws MeshError `store-damaged` */
  assertNone(): void {
    if (this.#problem !== undefined) throw new MeshError('store-damaged', { dir: this.#dir, problem: this.#problem });
  }

  start(runtime: Pick<Runtime, 'after'>): void {
    if (this.#isStopped || this.#problem !== undefined) return;
    this.#cancel = runtime.after(ROUND_MS, () => void this.look().then(() => this.start(runtime)), 'poll');
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancel();
    await this.#looking;
    await this.#keeping;
  }

  /** Runs a round now, or joins the one that runs. */
  look(): Promise<void> {
    this.#looking ??= this.#round()
      .catch((error: unknown) => this.#parts.log.warn({ problem: messageOf(error) }, 'the store cannot be verified'))
      .finally(() => {
        this.#looking = undefined;
      });
    return this.#looking;
  }

  /** Verifies every file, whatever that costs. Damage that was found before counts as that of the mark. */
  async verifyAll(): Promise<readonly FileDamage[]> {
    const found = await this.#verify(new Scrubber(this.#dir, Number.POSITIVE_INFINITY), await this.#inUse());
    return found.length > 0 || this.#problem === undefined ? found : [{ file: MARK_FILE, problem: this.#problem }];
  }

  /** Also for damage that a read has met. */
  readonly report = (problem: string): void => {
    if (this.#problem !== undefined) return;
    this.#problem = problem;
    this.#found.resolve(problem);
    this.#keeping = this.#keep(problem);
  };

  async #keep(problem: string): Promise<void> {
    const { db, log } = this.#parts;
    const warn = (error: unknown) => log.warn({ problem: messageOf(error) }, 'cannot write to the damaged store');
    await writeMark(this.#dir, problem).catch(warn);
    // What a damaged journal held is still in memory. Compacting a range without rows writes it to a table file.
    await db.compactRange('\0', '\0').catch(warn);
  }

  async #round(): Promise<void> {
    if (this.#isStopped || this.#problem !== undefined) return;
    const files = await this.#inUse();
    if (!files.some(isJournal)) return this.report('its journal is missing');
    if (!files.some(isManifest)) return this.report('its MANIFEST is missing');
    const [damage] = await this.#verify(this.#parts.scrubber, files);
    if (damage) this.report(describeDamage(damage));
  }

  async #verify(scrubber: Scrubber, files: readonly string[]): Promise<readonly FileDamage[]> {
    const found = await scrubber.round(files);
    if (found.length === 0) return found;
    // A compaction may have deleted a file meanwhile.
    const kept = new Set(await this.#inUse());
    return found.filter(({ file, problem }) => problem !== MISSING || kept.has(file));
  }

  async #inUse(): Promise<readonly string[]> {
    const names = await readdir(this.#dir);
    return [CURRENT, ...names.filter((name) => isJournal(name) || isManifest(name)), ...tableFilesOf(this.#parts.db)];
  }
}
