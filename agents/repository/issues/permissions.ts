import type { Permission } from '#protocols/repositories/permission.ts';
import { isTrustedAssociation } from '#roles/policy/trust.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';

/** Few issues have comments by more people without a trusted association. */
const MAX_LOOKUPS = 30;

interface Commenter {
  readonly author: string;
  readonly isBot: boolean;
  readonly association?: string;
}

/**
 * Fetches the repository permission of each commenter. Somebody whose permission the forge does not confirm has none,
 * whatever their association is. Members are always looked up, so that a crowd cannot displace them.
 */
export async function fetchPermissions(
  commenters: readonly Commenter[],
  repository: string,
  forge: Pick<SealedForge, 'permission'>,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Permission>> {
  const people = commenters.filter(({ author, isBot }) => !isBot && author !== '');
  const permissions = new Map<string, Permission>(people.map(({ author }) => [author, 'none']));
  const members = people.filter(({ association = '' }) => isTrustedAssociation(association));
  const latest = [...permissions.keys()].slice(-MAX_LOOKUPS);
  for (const login of new Set([...members.map(({ author }) => author), ...latest]))
    permissions.set(login, (await forge.permission({ repository, login }, signal)) ?? 'none');
  return permissions;
}
