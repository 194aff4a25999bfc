import type { BareRepository } from './bare-repository.ts';
import { LabProblem } from './router.ts';
import type { DiffEntry } from './shapes.ts';

const STATUS: Readonly<Record<string, DiffEntry['status']>> = {
  A: 'added',
  D: 'removed',
  M: 'modified',
  T: 'changed',
  R: 'renamed',
  C: 'copied',
};
/**
 * Larger diffs of a single file are not shown:
 * https://docs.github.com/repositories/creating-and-managing-repositories/repository-limits
 */
const PATCH_BYTES = 500_000;
const PATCH_LINES = 20_000;
/** Observed at GitHub: the lines of a still larger diff are not even counted. */
const COUNTED_BYTES = 1_000_000;
/** https://docs.github.com/rest/pulls/pulls#list-pull-requests-files */
export const MAX_PULL_FILES = 3_000;
/** https://docs.github.com/rest/commits/commits#compare-two-commits */
export const MAX_COMPARED_FILES = 300;

/** What GitHub does to diffs only now and then; a test switches it on. */
export class DiffFaults {
  /** Path → what becomes of its patch. `uncounted`: omitted, with 0 additions and 0 deletions, like a binary. */
  readonly patches = new Map<string, 'omitted' | 'uncounted' | 'cut'>();
  /** Comparisons and the files of pull requests answer 422. */
  isTooSlow = false;
  /** Comparisons answer 404, as for a commit that the API does not know yet. */
  isComparisonMissing = false;
  /** Recursive trees lose their entries, as in a repository with more than 100 000 files. */
  areTreesTruncated = false;

  reset(): void {
    this.areTreesTruncated = false;
    this.patches.clear();
    this.isTooSlow = false;
    this.isComparisonMissing = false;
  }

  /** @throws LabProblem 422 */
  refuseIfSlow(resource: 'PullRequest' | 'Comparison'): void {
    if (!this.isTooSlow) return;
    const errors = [{ resource, field: 'diff', code: 'not_available' }];
    throw new LabProblem(422, 'Server Error: Sorry, this diff is taking too long to generate.', errors);
  }

  apply(files: readonly DiffEntry[]): DiffEntry[] {
    return files.map((file) => {
      const { patch = '', ...without } = file;
      const fault = this.patches.get(file.filename);
      if (fault === 'cut') return { ...without, patch: patch.slice(0, patch.length / 2) };
      if (fault === 'uncounted') return { ...without, additions: 0, deletions: 0, changes: 0 };
      return fault === 'omitted' ? without : file;
    });
  }
}

/** Returns the changes between two commits as GitHub lists them: without patches for binary and very large files. */
export async function changedFiles(of: BareRepository, url: string, base: string, head: string): Promise<DiffEntry[]> {
  const options = ['--find-renames', '--no-color', '--no-ext-diff', base, head];
  const raw = (await of.git(['diff', '--raw', '--no-abbrev', '-z', ...options])).toString().split('\0');
  const counts = countsOf((await of.git(['diff', '--numstat', '-z', ...options])).toString().split('\0'));
  const patches = (await of.git(['diff', ...options])).toString().split(/(?<=\n)(?=diff --git )/);
  const files: DiffEntry[] = [];
  for (let i = 0, part = 0; i + 1 < raw.length;) {
    const [, , oldSha = '', sha = '', letter = ''] = (raw[i++] ?? '').split(' ');
    const status = STATUS[letter[0] ?? ''] ?? 'changed';
    const isMoved = status === 'renamed' || status === 'copied';
    const previous = isMoved ? raw[i++] : undefined;
    const filename = raw[i++] ?? '';
    // Git shows a file that became a link as a deletion and an addition.
    const texts = patches.slice(part, part + (letter === 'T' ? 2 : 1));
    part += texts.length;
    const whole = texts.flatMap((text) => hunksOf(text) ?? []).join('\n');
    const isShown = whole !== '' && whole.length <= PATCH_BYTES && whole.split('\n').length <= PATCH_LINES;
    const patch = isShown ? whole : undefined;
    const [additions = 0, deletions = 0] = (whole.length <= COUNTED_BYTES && counts.get(filename)) || [];
    const commit = status === 'removed' ? base : head;
    files.push({
      sha: status === 'removed' ? oldSha : sha,
      filename,
      status,
      additions,
      deletions,
      changes: additions + deletions,
      blob_url: `${url}/${of.name}/blob/${commit}/${filename}`,
      raw_url: `${url}/${of.name}/raw/${commit}/${filename}`,
      contents_url: `${url}/repos/${of.name}/contents/${encodeURIComponent(filename)}?ref=${commit}`,
      ...(patch !== undefined && { patch }),
      ...(previous !== undefined && { previous_filename: previous }),
    });
  }
  return files;
}

/**
 * Parses `added TAB removed TAB path NUL`, or `added TAB removed TAB NUL old NUL new NUL` for a rename; binary files
 * have dashes.
 */
function countsOf(parts: readonly string[]): Map<string, readonly [number, number]> {
  const counts = new Map<string, readonly [number, number]>();
  for (let i = 0; i + 1 < parts.length;) {
    const [added = '', removed = '', path = ''] = (parts[i++] ?? '').split('\t');
    if (path === '') i += 2;
    const name = path === '' ? (parts[i - 1] ?? '') : path;
    counts.set(name, [Number(added) || 0, Number(removed) || 0]);
  }
  return counts;
}

function hunksOf(text: string): string | undefined {
  const start = text.search(/^@@ /m);
  return start === -1 ? undefined : text.slice(start).replace(/\n$/, '');
}

/** Returns the lines of a patch that accept comments: new ones (`RIGHT`) and old ones (`LEFT`). */
export function linesOf(patch: string): { RIGHT: Set<number>; LEFT: Set<number> } {
  const lines = { RIGHT: new Set<number>(), LEFT: new Set<number>() };
  let left = 0;
  let right = 0;
  for (const line of patch.split('\n')) {
    const hunk = /^@@ -(\d+)(?:,\d+)? \+(\d+)/.exec(line);
    if (hunk !== null) {
      left = Number(hunk[1]);
      right = Number(hunk[2]);
    } else if (!line.startsWith('\\')) {
      if (!line.startsWith('+')) lines.LEFT.add(left++);
      if (!line.startsWith('-')) lines.RIGHT.add(right++);
    }
  }
  return lines;
}
