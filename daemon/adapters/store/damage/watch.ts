import { readdir } from 'node:fs/promises';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { Logger, Runtime } from '#roles/ports/runtime.ts';
import { type FileBackedDatabase, listTableFiles } from '../files/live-files.ts';
import { CURRENT, isJournal, isManifest } from '../files/names.ts';
import { describeDamage, FILE_MISSING, type FileDamage } from '../files/verify.ts';
import { MARK_FILE, writeMark } from './mark.ts';
import { Scrubber } from './scrubber.ts';

export interface DamageWatchOptions {
  readonly dir: string;
  /** Damage found before the store was opened. */
  readonly problem: string | undefined;
}

export interface DamageWatchParts {
  readonly db: FileBackedDatabase;
  readonly scrubber: Scrubber;
  readonly log: Logger;
}

const SCRUB_INTERVAL_MS = 15_000;

/** Tracks whether an open store is damaged (L11). The state never resets. */
export class DamageWatch {
  readonly #dir: string;
  readonly #parts: DamageWatchParts;
  readonly #detected = Promise.withResolvers<string>();
  #problem: string | undefined;
  #scrubbing: Promise<void> | undefined;
  #persisting: Promise<void> | undefined;
  #cancel = () => {};
  #isStopped = false;

  constructor({ dir, problem }: DamageWatchOptions, parts: DamageWatchParts) {
    this.#dir = dir;
    this.#parts = parts;
    this.#problem = problem;
    if (problem !== undefined) this.#detected.resolve(problem);
  }

  /** The first damage that was found. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Resolves to `problem` once there is one. */
  get found(): Promise<string> {
    return this.#detected.promise;
  }

  /** @throws MeshError `store-damaged` */
  assertNone(): void {
    if (this.#problem !== undefined) throw new MeshError('store-damaged', { dir: this.#dir, problem: this.#problem });
  }

  start(runtime: Pick<Runtime, 'after'>): void {
    if (this.#isStopped || this.#problem !== undefined) return;
    this.#cancel = runtime.after(
      SCRUB_INTERVAL_MS,
      () => void this.scrub(true).then(() => this.start(runtime)),
      'poll',
    );
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancel();
    await this.#scrubbing;
    await this.#persisting;
  }

  /** Runs a round now, or joins the one in progress. */
  scrub(isResting = false): Promise<void> {
    this.#scrubbing ??= this.#round(isResting)
      .catch((error: unknown) =>
        this.#parts.log.warn(
          { problem: errorMessage(error), retryMs: SCRUB_INTERVAL_MS },
          'cannot verify the store; will retry',
        ),
      )
      .finally(() => {
        this.#scrubbing = undefined;
      });
    return this.#scrubbing;
  }

  /** Verifies every file, without a budget. Earlier damage is reported under the name of the mark file. */
  async verifyAll(): Promise<readonly FileDamage[]> {
    const found = await this.#verify(new Scrubber(this.#dir, Number.POSITIVE_INFINITY), await this.#listLiveFiles());
    return found.length > 0 || this.#problem === undefined ? found : [{ file: MARK_FILE, problem: this.#problem }];
  }

  /** Also called for damage that a read encounters. */
  readonly report = (problem: string): void => {
    if (this.#problem !== undefined) return;
    this.#problem = problem;
    this.#detected.resolve(problem);
    this.#persisting = this.#persistDamage(problem);
  };

  async #persistDamage(problem: string): Promise<void> {
    const { db, log } = this.#parts;
    const warn = (error: unknown) =>
      log.warn(
        { problem: errorMessage(error) },
        'cannot write to the damaged store; stop the node and run `mindmesh check --repair`',
      );
    await writeMark(this.#dir, problem).catch(warn);
    // The rows of a damaged journal are still in memory. Compacting an empty range flushes them to a table file.
    await db.compactRange('\0', '\0').catch(warn);
  }

  async #round(isResting: boolean): Promise<void> {
    if (this.#isStopped || this.#problem !== undefined) return;
    const files = await this.#listLiveFiles();
    if (!files.some(isJournal)) return this.report('the journal file is missing');
    if (!files.some(isManifest)) return this.report('the MANIFEST file is missing');
    const [damage] = await this.#verify(this.#parts.scrubber, files, isResting);
    if (damage) this.report(describeDamage(damage));
  }

  async #verify(scrubber: Scrubber, files: readonly string[], isResting = false): Promise<readonly FileDamage[]> {
    const found = await scrubber.round(files, isResting);
    if (found.length === 0) return found;
    // A compaction may have deleted a file meanwhile.
    const liveFiles = new Set(await this.#listLiveFiles());
    return found.filter(({ file, problem }) => problem !== FILE_MISSING || liveFiles.has(file));
  }

  async #listLiveFiles(): Promise<readonly string[]> {
    const names = await readdir(this.#dir);
    return [CURRENT, ...names.filter((name) => isJournal(name) || isManifest(name)), ...listTableFiles(this.#parts.db)];
  }
}
