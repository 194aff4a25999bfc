import type { Permission } from '#protocols/repositories/permission.ts';
import type { Forge } from '#roles/ports/forge/forge.ts';

/** Few issues have comments by more people. For the rest, their association with the repository counts. */
const MAX_LOOKUPS = 30;

interface Commenter {
  readonly author: string;
  readonly isBot: boolean;
}

/**
 * Fetches the repository permission of each commenter. Those for whom the forge returns none are missing from the
 * result.
 */
export async function fetchPermissions(
  commenters: readonly Commenter[],
  repository: string,
  forge: Pick<Forge, 'permission'>,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Permission>> {
  const people = new Set(commenters.flatMap(({ author, isBot }) => (isBot || author === '' ? [] : [author])));
  const permissions = new Map<string, Permission>();
  for (const login of [...people].slice(-MAX_LOOKUPS)) {
    const permission = await forge.permission({ repository, login }, signal);
    if (permission !== undefined) permissions.set(login, permission);
  }
  return permissions;
}
