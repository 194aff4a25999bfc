import { LRUCache } from 'lru-cache';
import { sumBy } from '#lib/sum.ts';
import type { ChangedFile, Comparison } from '#roles/ports/forge/forge.ts';

/** Holds the largest diff, but not two of them: a character may take two bytes, and a small Pod has no room for more. */
export const MAX_CACHED_DIFF_CHARS = 24 * 2 ** 20;
/** The cache holds only one entry above this size. */
const LARGE_CHARS = MAX_CACHED_DIFF_CHARS / 2;
/** Added to the size of each comparison, file and commit, so that the number of small ones is bounded too. */
const OVERHEAD_CHARS = { comparison: 1_024, item: 200 } as const;

interface Entry<T> {
  readonly comparison: T;
  /** Without the patches that it shares. */
  readonly chars: number;
  /** The key of the entry whose size includes those patches. */
  readonly lender?: string;
}

/**
 * Keeps recent comparisons. The review of a push needs the diffs before and after it, again and again. If two do not
 * fit, the later one shares the patches that are equal, so that they do not displace each other.
 */
export class DiffCache<T extends Comparison> {
  readonly #entries: LRUCache<string, Entry<T>> = new LRUCache({
    maxSize: MAX_CACHED_DIFF_CHARS,
    sizeCalculation: ({ chars }) => chars,
    disposeAfter: ({ chars }, removed) => {
      if (chars <= LARGE_CHARS) return;
      for (const [key, { lender }] of [...this.#entries]) if (lender === removed) this.#entries.delete(key);
    },
  });

  get(key: string): T | undefined {
    return this.#entries.get(key)?.comparison;
  }

  /** Returns an equal comparison, which the caller must use instead, so that the duplicate patches are freed. */
  add(key: string, comparison: T): T {
    this.#entries.delete(key);
    const chars = estimateSize(comparison);
    const entry = (chars > LARGE_CHARS && this.#share(comparison, chars)) || { comparison, chars };
    this.#entries.set(key, entry);
    return entry.comparison;
  }

  #share(comparison: T, chars: number): Entry<T> | undefined {
    const [lender, large] = [...this.#entries].find(([, each]) => each.chars > LARGE_CHARS) ?? [];
    const patches = new Map(large?.comparison.files.items.map(({ path, patch }) => [path, patch]));
    let sharedChars = 0;
    const items = comparison.files.items.map((file): ChangedFile => {
      const patch = patches.get(file.path);
      if (patch === undefined || patch !== file.patch) return file;
      sharedChars += patch.length;
      return { ...file, patch };
    });
    if (large === undefined || large.chars + chars - sharedChars > MAX_CACHED_DIFF_CHARS) return undefined;
    return { comparison: { ...comparison, files: { ...comparison.files, items } }, chars: chars - sharedChars, lender };
  }
}

function estimateSize({ files, commits }: Comparison): number {
  const fileChars = sumBy(files.items, ({ path, patch = '' }) => path.length + patch.length + OVERHEAD_CHARS.item);
  const commitChars = sumBy(commits.items, ({ message }) => message.length + OVERHEAD_CHARS.item);
  return OVERHEAD_CHARS.comparison + fileChars + commitChars;
}
