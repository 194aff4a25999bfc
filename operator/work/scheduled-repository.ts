import { MeshError } from '#protocols/errors.ts';
import { parseForgeHost, toForgeHost } from '#protocols/repositories/repository-name.ts';
import { isSingleRepository } from '#protocols/repositories/repository-pattern.ts';
import type { Platform, Platforms } from '#roles/ports/forge/platform.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { NameResolver } from '../names/name-resolver.ts';

export interface RepositoryParts {
  readonly platform: Platforms;
  readonly tables: Tables;
  /** Ends the requests to the forges. */
  readonly signal: AbortSignal;
}

/**
 * Returns the mesh's name of the repository that a person typed. A short name that the mesh does not know counts only
 * if exactly one forge confirms it, because it may be somebody else's on another.
 * @throws MeshError `not-found`, `repository-ambiguous`, `forge-unconfigured`, and the errors of the forge
 */
export async function resolveScheduledRepository(typed: string, parts: RepositoryParts): Promise<string> {
  const { platform, signal } = parts;
  const exact = await findExactName(typed, parts);
  const guesses = listForges(platform).flatMap(([prefix, { client }]) => (client ? prefix + typed : []));
  const lookups = (exact === undefined ? guesses : [exact]).filter(isSingleRepository).map(async (repository) => {
    const lookup = platform.of(repository).client?.forge.names?.({ repository }, signal);
    // The task of an exact name can wait for the forge, or run with credentials that this node does not have.
    const names = await (exact === undefined ? lookup : (lookup?.catch(() => ({ repository })) ?? { repository }));
    return names?.repository ?? [];
  });
  const [name, ...others] = (await Promise.all(lookups)).flat();
  const fix =
    'Use a name from `mindmesh repositories`, or the URL of a repository that the account of mindmesh can read.';
  if (name === undefined) throw new MeshError('not-found', { what: 'repository', id: typed }, { fix });
  if (others.length === 0) return name;
  const urls = [name, ...others].map((each) => platform.addresses.repositoryUrl(each));
  throw new MeshError('repository-ambiguous', { name: typed, candidates: urls.join(', ') });
}

/** Returns undefined if the text does not show the forge, and the mesh does not know it either. */
async function findExactName(typed: string, { platform, tables }: RepositoryParts): Promise<string | undefined> {
  // Only the configuration shows the host of GitHub Enterprise Server, and the path below which Gitea is served.
  for (const [prefix, { addresses }] of listForges(platform)) {
    const [before, path] = typed.split(`${addresses.siteUrl}/`);
    if (before === '' && path) return prefix + path.split(/\/|[?#]|\.git$/, 2).join('/');
  }
  const { repository = '', host } = (await new NameResolver(tables).find(typed)) ?? {};
  const own = parseForgeHost(repository);
  const isOnGitHub = host === undefined || host === toForgeHost(platform.github.addresses.siteUrl);
  if (own === undefined ? isOnGitHub : platform.others.has(own)) return repository || undefined;
  throw new MeshError('forge-unconfigured', { repository: typed });
}

/** Returns each forge with the prefix of its repositories' names. */
function listForges({ github, others }: Platforms): (readonly [string, Platform])[] {
  return [...[...others].map(([host, forge]) => [`${host}/`, forge] as const), ['', github]];
}
