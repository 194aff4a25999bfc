import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isTableFile } from '../files/names.ts';
import { asDamage, type FileDamage, verifyFile } from '../files/verify.ts';

/** Byte budget per round, applied separately to changed and to unchanged files. The last file may exceed it. */
const ROUND_BYTES = 48 * 1024 * 1024;

/**
 * Budget for unchanged files in a round that nobody asked for. Only a disk fault changes them, and verifying them at the
 * full rate would triple the processor time of a node at rest.
 */
export const RESTING_BYTES = 1024 * 1024;

interface FileState {
  readonly file: string;
  readonly bytes: number;
  /** Changes with every write, but not with a disk fault. */
  readonly changedAt: number;
}

/** Verifies the files of a store in rounds of bounded cost: those that have changed, and the others round-robin. */
export class Scrubber {
  readonly #dir: string;
  readonly #roundBytes: number;
  /** By name; the file that was verified longest ago comes first. */
  readonly #verified = new Map<string, FileState>();
  /** What earlier rounds verified beyond their budget for unchanged files. */
  #overspent = 0;

  constructor(dir: string, roundBytes = ROUND_BYTES) {
    this.#dir = dir;
    this.#roundBytes = roundBytes;
  }

  /**
   * @param files all files in use
   * @param isResting whether unchanged files get only `RESTING_BYTES`, on average
   */
  async round(files: readonly string[], isResting = false): Promise<readonly FileDamage[]> {
    const found: FileDamage[] = [];
    const changed: FileState[] = [];
    const unchanged = new Set<string>();
    for (const file of files) {
      try {
        const { size: bytes, ctimeMs: changedAt } = await stat(join(this.#dir, file));
        const previous = this.#verified.get(file);
        if (previous?.bytes === bytes && previous.changedAt === changedAt) unchanged.add(file);
        else changed.push({ file, bytes, changedAt });
      } catch (error) {
        found.push(asDamage(file, error));
      }
    }
    for (const file of this.#verified.keys()) if (!unchanged.has(file)) this.#verified.delete(file);
    const rotation = isResting ? this.#takeResting() : [...this.#verified.values()];
    return [...found, ...(await this.#verify(changed.sort(byUrgency))), ...(await this.#verify(rotation))];
  }

  #takeResting(): FileState[] {
    const taken: FileState[] = [];
    for (const state of this.#verified.values()) {
      if (this.#overspent >= RESTING_BYTES) break;
      this.#overspent += state.bytes;
      taken.push(state);
    }
    this.#overspent = Math.max(0, this.#overspent - RESTING_BYTES);
    return taken;
  }

  async #verify(queue: readonly FileState[]): Promise<readonly FileDamage[]> {
    const found: FileDamage[] = [];
    let spent = 0;
    for (const state of queue) {
      if (spent >= this.#roundBytes) break;
      spent += state.bytes;
      const damage = await verifyFile(this.#dir, state.file);
      this.#verified.delete(state.file);
      if (damage) found.push(damage);
      else this.#verified.set(state.file, state);
    }
    return found;
  }
}

/** Journals before tables, and the latest change first. */
function byUrgency(a: FileState, b: FileState): number {
  return Number(isTableFile(a.file)) - Number(isTableFile(b.file)) || b.changedAt - a.changedAt;
}
