import { parseRepositoryName } from '#protocols/repositories/repository-name.ts';
import type { ListedRepository, Platforms } from '#roles/ports/forge/platform.ts';
import type { ListConnected } from '#roles/replica/queries/connected-repositories.ts';
import { listConnectedRepositories } from '#roles/replica/queries/connected-repositories.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';

const LIST_CONNECTED_TIMEOUT_MS = 30_000;

export function composeListConnected({ ingest }: Config, { card, store, roster, platform }: Core): ListConnected {
  const paths = [ingest.github.path, ingest.gitea.path];
  return (patterns) => {
    const signal = AbortSignal.timeout(LIST_CONNECTED_TIMEOUT_MS);
    return listConnectedRepositories(patterns, {
      self: card,
      tables: store.tables,
      roster,
      listReadable: (pattern) => listCandidates(platform, pattern, signal),
      sendsEvents: async (name) => platform.of(name).client?.sendsEvents(name, paths, signal),
      isMissing: (name) => isRepositoryMissing(platform, name, signal),
    });
  };
}

/** Whether the forge responds with "not found". After a failure, the repository keeps its task. */
export async function isRepositoryMissing(
  { client }: Platforms,
  repository: string,
  signal: AbortSignal,
): Promise<boolean> {
  const lookup = client?.forge.names?.({ repository }, signal);
  return (
    lookup?.then(
      (names) => names === undefined,
      () => false,
    ) ?? false
  );
}

/** Returns the repositories of the forges and owners that a pattern can match, as the mesh names them. */
export async function listCandidates(
  { github, others }: Platforms,
  pattern: string,
  signal: AbortSignal,
): Promise<ListedRepository[]> {
  const { host, owner } = parseRepositoryName(pattern);
  const lists = [[undefined, github] as const, ...others]
    .filter(([each]) => each === host || pattern.startsWith('**'))
    .map(async ([each, { client }]) => {
      const listed = await client?.listRepositories(/[*?]/.test(owner) ? undefined : owner, signal);
      return (listed ?? []).map((one) => (each === undefined ? one : { ...one, name: `${each}/${one.name}` }));
    });
  return (await Promise.all(lists)).flat();
}
