import { ignoreError } from '#lib/ignore-error.ts';
import { hasCategory } from '#protocols/errors.ts';
import type { ForgeIssue, IssueRef } from '#roles/ports/forge/forge.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';

/** Returns undefined if the issue was deleted or moved. */
export async function findIssue(
  forge: SealedForge,
  ref: IssueRef,
  signal: AbortSignal,
): Promise<ForgeIssue | undefined> {
  const isMissing = (error: unknown) => hasCategory(error, 'not-found') || hasCategory(error, 'refused');
  const issue = await ignoreError(forge.issue(ref, signal), isMissing);
  // The forge redirects to an issue that was moved.
  return issue?.number === ref.number ? issue : undefined;
}
