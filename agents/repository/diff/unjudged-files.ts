import { computeDigest } from '#protocols/ids.ts';
import { hasUnknownMode } from '#protocols/repositories/file-mode.ts';
import type { UnjudgedCause } from '#protocols/work/incomplete.ts';
import { FILE_CODE_DIGITS } from '#protocols/work/waiting-files.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { isKnownLockFile, type LockVerdict } from '#roles/text/diff/lock-sources.ts';
import type { GatedForge } from '../../context/gate/forge-methods.ts';
import type { GatedFile } from '../../context/gate/gate-changes.ts';
import { isFromFork, isHarmless } from '../../context/task/fork-files.ts';
import { judgeLockFiles } from '../../context/task/lock-files.ts';
import { filterReviewedFiles } from '../../context/task/reviewed-paths.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { fetchChange, findSkipReason, lacksPatch, listFileNotes } from './changed-files.ts';

/** A changed file that holds the check until a maintainer decides. */
export interface UnjudgedFile {
  readonly path: string;
  readonly cause: UnjudgedCause;
  /** Set for a file of a fork, which a maintainer accepts by this code. Any other file needs an override. */
  readonly code?: string;
  /** The unexpected address in a lock file that is not excluded. */
  readonly address?: string;
}

interface UnjudgedFiles extends Awaited<ReturnType<typeof fetchChange>> {
  readonly unjudged: readonly UnjudgedFile[];
  /** The files of a fork that pass without a model. */
  readonly passed: readonly ChangedFile[];
  /** The files that add masked values, and pass because they are not from a fork. */
  readonly masked: readonly ChangedFile[];
}

/**
 * Finds the files of a whole pull request for which neither a model nor a fixed rule can vouch, and that its author
 * may not leave unread (W12).
 */
export async function listUnjudgedFiles(toolContext: ToolContext, forge: GatedForge): Promise<UnjudgedFiles> {
  const change = await fetchChange(toolContext, forge);
  const { all } = change;
  const reviewed = new Map<string, GatedFile>(change.reviewed.map((file) => [file.path, file]));
  const isPlain = ({ path }: ChangedFile) => findGap(reviewed.get(path)) === undefined && !isKnownLockFile(path);
  if (all.every(isPlain)) return { ...change, unjudged: [], passed: [], masked: [] };
  if (!(await isFromFork(toolContext))) {
    const withheld = (await listDueFiles(all, toolContext)).filter(({ path }) => !reviewed.has(path));
    const masked = change.reviewed.filter(hasMaskedValues);
    return { ...change, unjudged: withheld.map(({ path }) => ({ path, cause: 'own-exclusion' })), passed: [], masked };
  }
  const locks = await judgeLockFiles(all, toolContext);
  const passes = (file: ChangedFile) => isHarmless(file) || locks.get(file)?.is === 'usual';
  const unjudged = all.flatMap((file): UnjudgedFile[] => {
    const problem = passes(file) ? undefined : findProblem(reviewed.get(file.path), locks.get(file));
    return problem === undefined ? [] : [{ path: file.path, code: deriveFileCode(file, toolContext), ...problem }];
  });
  const passed = all.filter((file) => passes(file) && findGap(reviewed.get(file.path)) !== undefined);
  return { ...change, unjudged, passed, masked: [] };
}

/** Whether a model reads all that a change does to a file, except for the values that it adds. */
export function hasMaskedValues(file: GatedFile): boolean {
  return findGap(file) === 'fork-masked';
}

export function listMaskedNotes(masked: readonly ChangedFile[]): string[] {
  return listFileNotes('Masked values were not read', masked);
}

/** Returns why a model does not see all that a change does to a file. @param file undefined if it is excluded */
function findGap(file: GatedFile | undefined): UnjudgedCause | undefined {
  if (file === undefined) return 'fork-excluded';
  if (file.isBinary) return 'fork-binary';
  if (lacksPatch(file) || findSkipReason(file) !== undefined) return 'fork-large';
  return file.hasMaskedAddition ? 'fork-masked' : undefined;
}

function findProblem(file: GatedFile | undefined, lock: LockVerdict | undefined) {
  // A model may read the summary, which therefore quotes no excluded file.
  if (lock?.is === 'foreign') return { cause: 'fork-source', address: file && lock.address } as const;
  const cause = findGap(file);
  return cause && { cause };
}

/** Without the id or the mode of a file, its code holds only for this commit. */
function deriveFileCode(file: ChangedFile, { commits, sha, ref }: ToolContext): string {
  const { path, previousPath = '', status, mode = '', blobId = '' } = file;
  const isKnown = (blobId !== '' || status === 'removed') && !hasUnknownMode(file);
  return computeDigest(
    [path, previousPath, mode, blobId, isKnown ? '' : (commits?.head ?? sha ?? ref)],
    FILE_CODE_DIGITS,
  );
}

/** Returns the files that a review would read without the exclusions that the change adds; none if it adds none (T17). */
async function listDueFiles(files: readonly ChangedFile[], toolContext: ToolContext): Promise<ChangedFile[]> {
  const added = (await toolContext.addedExclusions?.()) ?? [];
  if (added.length === 0) return [];
  const settled = (await toolContext.reviewedPaths?.())?.filter((pattern) => !added.includes(pattern)) ?? [];
  const due = await filterReviewedFiles(files, { ...toolContext, reviewedPaths: async () => settled });
  return due.filter((file) => findSkipReason(file) === undefined);
}
