import { canWrite, isTrustedAssociation, mayBePrivateMember } from '#roles/policy/trust.ts';
import type { ForgeIssue } from '#roles/ports/forge/forge.ts';
import type { SealedForge } from '../gate/forge-methods.ts';
import { unlessRefused } from './unless-refused.ts';

/**
 * Whether the repository trusts the author of an issue or pull request that was read from the forge (T6).
 * @throws MeshError while the forge is unavailable
 */
export async function isTrustedAuthor(
  thread: Pick<ForgeIssue, 'repository' | 'author' | 'association'>,
  forge: Pick<SealedForge, 'permission'>,
  signal: AbortSignal,
): Promise<boolean> {
  if (!mayBePrivateMember(thread)) return isTrustedAssociation(thread.association);
  const account = { repository: thread.repository, login: thread.author };
  return canWrite(await unlessRefused(forge.permission(account, signal), signal));
}
