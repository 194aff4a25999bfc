import type { UnjudgedCause } from '#protocols/work/incomplete.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { isKnownLockFile } from '#roles/text/diff/lock-sources.ts';
import type { GatedForge } from '../../context/gate/forge-methods.ts';
import { isFromFork, isHarmless, judgeLockFiles } from '../../context/task/fork-files.ts';
import { filterReviewedFiles } from '../../context/task/reviewed-paths.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { fetchChange, findSkipReason } from './changed-files.ts';

/** A changed file that holds the check until a maintainer overrides it. */
interface UnjudgedFile {
  readonly path: string;
  readonly cause: UnjudgedCause;
  /** The unexpected address in a lock file. */
  readonly address?: string;
}

interface UnjudgedFiles {
  readonly unjudged: readonly UnjudgedFile[];
  /** The files of a fork that pass without a model. */
  readonly passed: readonly ChangedFile[];
  /** Number of all changed files. */
  readonly of: number;
}

/**
 * Finds the files of a whole pull request for which neither a model nor a fixed rule can vouch, and that its author
 * may not leave unread (W12).
 */
export async function listUnjudgedFiles(toolContext: ToolContext, forge: GatedForge): Promise<UnjudgedFiles> {
  const { all, reviewed } = await fetchChange(toolContext, forge);
  const of = all.length;
  const isRead = (file: ChangedFile) => findSkipReason(file) === undefined && !isKnownLockFile(file.path);
  if (reviewed.filter(isRead).length === of) return { unjudged: [], passed: [], of };
  const included = new Set(reviewed.map(({ path }) => path));
  if (!(await isFromFork(toolContext))) {
    const withheld = (await listDueFiles(all, toolContext)).filter(({ path }) => !included.has(path));
    return { unjudged: withheld.map(({ path }) => ({ path, cause: 'own-exclusion' })), passed: [], of };
  }
  const locks = await judgeLockFiles(all, toolContext);
  const unjudged = all.flatMap((file): UnjudgedFile[] => {
    const { path, isBinary } = file;
    const lock = locks.get(file);
    if (isHarmless(file) || lock?.is === 'usual') return [];
    if (!included.has(path)) return [{ path, cause: 'fork-excluded' }];
    if (lock?.is === 'foreign') return [{ path, cause: 'fork-source', address: lock.address }];
    return isBinary ? [{ path, cause: 'fork-binary' }] : [];
  });
  const held = new Set(unjudged.map(({ path }) => path));
  return { unjudged, passed: reviewed.filter((file) => findSkipReason(file) && !held.has(file.path)), of };
}

/** Returns the files that a review would read without the exclusions that the change adds; none if it adds none (T17). */
async function listDueFiles(files: readonly ChangedFile[], toolContext: ToolContext): Promise<ChangedFile[]> {
  const added = (await toolContext.addedExclusions?.()) ?? [];
  if (added.length === 0) return [];
  const settled = (await toolContext.reviewedPaths?.())?.filter((pattern) => !added.includes(pattern)) ?? [];
  const due = await filterReviewedFiles(files, { ...toolContext, reviewedPaths: async () => settled });
  return due.filter((file) => findSkipReason(file) === undefined);
}
