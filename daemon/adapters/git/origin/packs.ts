import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { link, mkdir, readdir, rename, rm, stat, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { sumBy } from '#lib/sum.ts';
import type { Git } from '../git.ts';
import type { Snapshot } from '../snapshots.ts';

const PACK_OPTIONS = [
  '--quiet',
  // Compression takes time, and reused data would show which files were changed after the clone.
  '--no-reuse-object',
  '--window=0',
  '--compression=0',
  // The sandbox limits the size of a file.
  '--max-pack-size=64m',
];
/** Packing less takes about as long as starting git. */
const MIN_GROUP_BYTES = 2 * 2 ** 20;
const MAX_FILE_GROUPS = 16;
/** `MODE TYPE HASH TAB PATH NUL`. The commit of a submodule is not an object of this repository. */
const OBJECT_ENTRY = /(?<=^|\0)\d+ (blob|tree) (\w+)\t([^\0]+)/g;

/** Returns the start of the names of a tree's packs. */
export function toPackPrefix(tree: string): string {
  return `pack-${tree}`;
}

/**
 * Packs the objects of snapshots in groups, so that a change packs only the groups of its own files again. The groups
 * depend on nothing but the snapshot, so they do not show what has changed. Calls must not overlap.
 */
export class Packs {
  readonly #dir: string;
  /** Has a group while it is written or removed, so that a killed process leaves no group with missing packs. */
  readonly #partial: string;
  readonly #git: Git;

  constructor(dir: string, git: Git) {
    this.#dir = dir;
    this.#partial = join(dir, 'partial');
    this.#git = git;
  }

  /**
   * Fills a directory with packs that have exactly the objects of a snapshot. They are hard links, so nothing may change them.
   * @param others hashes of further objects
   */
  async write(snapshot: Pick<Snapshot, 'id' | 'files'>, others: readonly string[], target: string): Promise<void> {
    await rm(this.#partial, { recursive: true, force: true });
    for (const group of await this.#group(snapshot, others)) {
      const dir = await this.#pack(group);
      for (const name of await readdir(dir)) {
        const file = join(target, `${toPackPrefix(snapshot.id)}${name}`);
        await link(join(dir, name), file);
        // Otherwise the newest packs would be those with the changed files.
        await utimes(file, 1, 1);
      }
    }
    await this.#removeUnused();
  }

  /** Every change alters some trees, so they share the first group. A small snapshot has no other. */
  async #group({ id, files }: Pick<Snapshot, 'id' | 'files'>, others: readonly string[]): Promise<string[][]> {
    const count = Math.min(MAX_FILE_GROUPS, Math.floor(sumBy(files, ({ bytes }) => bytes) / MIN_GROUP_BYTES));
    const groups = [[...others, id], ...Array.from({ length: count }, (): string[] => [])];
    const entries = await this.#git.run(['ls-tree', '-r', '-t', '-z', id]);
    for (const [, type, object = '', path = ''] of entries.matchAll(OBJECT_ENTRY))
      groups[type === 'tree' || count === 0 ? 0 : 1 + (crc32(path) % count)]?.push(object);
    return groups.filter((group) => group.length > 0);
  }

  /** Returns the directory with the packs of these objects. */
  async #pack(objects: readonly string[]): Promise<string> {
    const input = `${objects.join('\n')}\n`;
    const dir = join(this.#dir, hash('sha256', input));
    if (existsSync(dir)) return dir;
    await mkdir(this.#partial, { recursive: true });
    await this.#git.run(['pack-objects', ...PACK_OPTIONS, `${this.#partial}/`], { input });
    await rename(this.#partial, dir);
    return dir;
  }

  /** Removes the groups to which no directory links any longer. */
  async #removeUnused(): Promise<void> {
    for (const dir of (await readdir(this.#dir)).map((name) => join(this.#dir, name))) {
      const [name = ''] = await readdir(dir);
      if ((await stat(join(dir, name))).nlink > 1) continue;
      await rename(dir, this.#partial);
      await rm(this.#partial, { recursive: true });
    }
  }
}
