import { join } from 'node:path';
import { CodeServer } from '../../../agents/investigate/code/server.ts';
import { CodeSources } from '../../../agents/investigate/code/sources.ts';
import { parseRepositoryName } from '../../../protocols/repositories/repository-name.ts';
import type { GitReader } from '../../../roles/ports/code/git-reader.ts';
import type { Platforms } from '../../../roles/ports/forge/platform.ts';
import type { Config } from '../../config/config.ts';
import { GitOwnCommits } from '../../workspace/diffs/git-own-commits.ts';
import type { Core } from '../core.ts';

/** Gives investigations the code that this node or another serves. Must be called before the mesh starts. */
export function composeCodeSources(config: Config, core: Core, git: GitReader | undefined): CodeSources {
  const { card: self, platform, mesh, roster, replica, store, runtime, identity, redact } = core;
  const { client } = platform;
  const parts = { self, mesh, roster, runtime, identity };
  if (client === undefined || git === undefined || self.servesCode === undefined) return new CodeSources(parts);
  const ownCommits = new GitOwnCommits(
    { dir: join(config.node.dataDir, 'commits'), siteUrlOf: (repository) => platform.of(repository).addresses.siteUrl },
    { credentials: (repository) => client.git.credentials(repository, 'read'), clock: runtime },
  );
  const logs = { journal: replica, tables: store.tables };
  const listRepositories = (pattern: string, signal: AbortSignal) => listCandidates(platform, pattern, signal);
  const own = new CodeServer({ ...parts, ...logs, forge: client.forge, git, ownCommits, listRepositories, redact });
  return new CodeSources({ ...parts, own });
}

/** Returns the repositories of the forges and owners that a pattern can match, as the mesh names them. */
export async function listCandidates(
  { github, others }: Platforms,
  pattern: string,
  signal: AbortSignal,
): Promise<string[]> {
  const { host, owner } = parseRepositoryName(pattern);
  const lists = [[undefined, github] as const, ...others]
    .filter(([each]) => each === host || pattern.startsWith('**'))
    .map(async ([each, { client }]) => {
      const names = await client?.listRepositories(/[*?]/.test(owner) ? undefined : owner, signal);
      return (names ?? []).map((name) => (each === undefined ? name : `${each}/${name}`));
    });
  return (await Promise.all(lists)).flat();
}
