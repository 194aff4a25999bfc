// Paths for decisions of the code. They include those of excluded files, and need no settings.
import type { Revision } from '#roles/ports/code/git-reader.ts';
import type { ChangedFile, ChangeRef, CompareQuery, Listing } from '#roles/ports/forge/forge.ts';
import type { SealedForge } from './forge-methods.ts';
import { bypassGate } from './gate-forge.ts';

export type ChangedPath = Pick<ChangedFile, 'path' | 'previousPath' | 'status'>;

/** Lists the files that a pull request changes, or that differ between two commits, without their patches. */
export async function listChangedPaths(
  change: ChangeRef | CompareQuery,
  sealed: SealedForge,
  signal: AbortSignal,
): Promise<Listing<ChangedPath>> {
  const forge = bypassGate(sealed);
  const { items, cut } =
    'number' in change ? await forge.changedFiles(change, signal) : (await forge.compare(change, signal)).files;
  return { items: items.map(({ path, previousPath, status }) => ({ path, previousPath, status })), cut };
}

export function listAllPaths(at: Revision, forge: SealedForge, signal: AbortSignal): Promise<Listing<string>> {
  return bypassGate(forge).paths(at, signal);
}
