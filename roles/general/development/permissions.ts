import type { Permission } from '../../../protocols/permission.ts';
import type { Forge } from '../../ports/forge.ts';

/** Few issues have comments by more people. For the rest, their association with the repository counts. */
const MOST = 30;

interface Speaker {
  readonly author: string;
  readonly isBot: boolean;
}

/**
 * Asks the forge what each of these people may do in a repository. People that it does not tell about are missing in
 * the result.
 */
export async function permissionsOf(
  speakers: readonly Speaker[],
  repository: string,
  forge: Pick<Forge, 'permission'>,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Permission>> {
  const people = new Set(speakers.flatMap(({ author, isBot }) => (isBot || author === '' ? [] : [author])));
  const known = new Map<string, Permission>();
  for (const login of [...people].slice(-MOST)) {
    const permission = await forge.permission({ repository, login }, signal);
    if (permission !== undefined) known.set(login, permission);
  }
  return known;
}
