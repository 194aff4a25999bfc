import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isTableFile } from '../files/names.ts';
import { asDamage, damageOf, type FileDamage } from '../files/verify.ts';

/** Bytes that one round verifies of changed files, and again of unchanged ones. It finishes the file that it has begun. */
const ROUND_BYTES = 48 * 1024 * 1024;

interface Seen {
  readonly file: string;
  readonly bytes: number;
  /** Changes with every write. A fault of the disk leaves it as it is. */
  readonly changedAt: number;
}

/** Verifies the files of a store in rounds of bounded cost: those that have changed, and the others in turn. */
export class Scrubber {
  readonly #dir: string;
  readonly #roundBytes: number;
  /** By name; the file that was verified longest ago comes first. */
  readonly #verified = new Map<string, Seen>();

  constructor(dir: string, roundBytes = ROUND_BYTES) {
    this.#dir = dir;
    this.#roundBytes = roundBytes;
  }

  /** @param files all that are in use */
  async round(files: readonly string[]): Promise<readonly FileDamage[]> {
    const found: FileDamage[] = [];
    const changed: Seen[] = [];
    const unchanged = new Set<string>();
    for (const file of files) {
      try {
        const { size: bytes, ctimeMs: changedAt } = await stat(join(this.#dir, file));
        const before = this.#verified.get(file);
        if (before?.bytes === bytes && before.changedAt === changedAt) unchanged.add(file);
        else changed.push({ file, bytes, changedAt });
      } catch (error) {
        found.push(asDamage(file, error));
      }
    }
    for (const file of this.#verified.keys()) if (!unchanged.has(file)) this.#verified.delete(file);
    const inTurn = [...this.#verified.values()];
    return [...found, ...(await this.#verify(changed.sort(byUrgency))), ...(await this.#verify(inTurn))];
  }

  async #verify(queue: readonly Seen[]): Promise<readonly FileDamage[]> {
    const found: FileDamage[] = [];
    let spent = 0;
    for (const seen of queue) {
      if (spent >= this.#roundBytes) break;
      spent += seen.bytes;
      const damage = await damageOf(this.#dir, seen.file);
      this.#verified.delete(seen.file);
      if (damage) found.push(damage);
      else this.#verified.set(seen.file, seen);
    }
    return found;
  }
}

/** Journals before tables, and the latest change first. */
function byUrgency(a: Seen, b: Seen): number {
  return Number(isTableFile(a.file)) - Number(isTableFile(b.file)) || b.changedAt - a.changedAt;
}
