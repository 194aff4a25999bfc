import { computeDigest } from '#protocols/ids.ts';
import { isPointer } from '#protocols/repositories/file-mode.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { UNSHARED } from '#roles/ports/forge/share-read.ts';
import { revertPatch, splitLines } from '#roles/text/diff/hunks.ts';
import { isKnownLockFile, judgeLockFile, type LockVerdict } from '#roles/text/diff/lock-sources.ts';
import { bypassGate } from '../gate/gate-forge.ts';
import type { ToolContext } from './tool-context.ts';
import { unlessRefused } from './unless-refused.ts';

/** Lock files that are read whole, each with a request to the forge. Further ones are judged by their diff. */
export const MAX_LOCK_FILE_READS = 20;

/**
 * Applies the rule for the sources of packages to the lock files among the changed files. It reads excluded ones too,
 * so the address in a verdict may be from such a file.
 */
export async function judgeLockFiles(
  files: readonly ChangedFile[],
  context: ToolContext,
): Promise<ReadonlyMap<ChangedFile, LockVerdict>> {
  const { repository, commits, sha, share = UNSHARED, signal } = context;
  const forge = context.forge && bypassGate(context.forge);
  const ref = commits?.head ?? sha ?? context.ref;
  const locks = files.filter(({ path, isBinary, mode }) => isKnownLockFile(path) && !isBinary && !isPointer(mode));
  const patches = await loadOmittedPatches(locks, context);
  const verdicts = locks.map(async (file, index) => {
    const { path, status, patch = patches.get(path) } = file;
    if (status === 'removed') return [file, { is: 'usual' }] as const;
    const run = async (signal: AbortSignal) => {
      const reading = index < MAX_LOCK_FILE_READS ? forge?.file({ repository, path, ref }, signal) : undefined;
      const head = await unlessRefused(reading, signal);
      return judgeLockChange({ ...file, patch }, head?.cut === false ? head.text : undefined);
    };
    const key = `lock ${repository} ${ref} ${computeDigest([path, patch ?? ''])}`;
    return [file, await share({ key, of: 'subject', run }, signal)] as const;
  });
  return new Map(await Promise.all(verdicts));
}

/** The gate omits the patch of an excluded file, and GitHub that of a large one unless it is named. */
async function loadOmittedPatches(
  files: readonly ChangedFile[],
  { repository, number, commits, forge, signal }: ToolContext,
): Promise<ReadonlyMap<string, string | undefined>> {
  const named = files.flatMap(({ path, isOmitted }) => (isOmitted ? path : []));
  if (named.length === 0 || forge === undefined || number === undefined || commits === undefined) return new Map();
  const listing = bypassGate(forge).changedFiles({ repository, number, commits, named }, signal);
  return new Map((await unlessRefused(listing, signal))?.items.map(({ path, patch }) => [path, patch]));
}

/** @param text the whole file after the change, if it could be read */
function judgeLockChange({ path, previousPath, patch }: ChangedFile, text: string | undefined): LockVerdict {
  // No package manager has used the earlier content of a file that had another name.
  if (text !== undefined && previousPath !== undefined) return judgeLockFile(path, '', text);
  if (patch === undefined) return { is: 'unclear' };
  const before = text === undefined ? undefined : revertPatch(patch, splitLines(text));
  if (text !== undefined && before !== undefined) return judgeLockFile(path, before.join('\n'), text);
  // The hunks can show a foreign address, but cannot rule one out.
  const toSide = (other: RegExp) => patch.replace(other, '').replace(/^[-+ ]/gm, '');
  const verdict = judgeLockFile(path, toSide(/^[+@\\].*\n?/gm), toSide(/^[-@\\].*\n?/gm));
  return verdict.is === 'foreign' ? verdict : { is: 'unclear' };
}
