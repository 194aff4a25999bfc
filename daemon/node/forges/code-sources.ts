import { join } from 'node:path';
import type { SealedGit } from '#agents/context/gate/gate-git.ts';
import { CodeServer } from '#agents/investigate/code/server.ts';
import { CodeSources } from '#agents/investigate/code/sources.ts';
import { GitOwnCommits } from '../../adapters/git/diffs/git-own-commits.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import { listCandidates } from './connected.ts';

/** Gives investigations the code that this node or another serves. Must be called before the mesh starts. */
export function composeCodeSources(config: Config, core: Core, git: SealedGit | undefined): CodeSources {
  const { card: self, platform, mesh, roster, replica, store, runtime, identity, redact } = core;
  const { client } = platform;
  const parts = { self, mesh, roster, runtime, identity };
  if (client === undefined || git === undefined || self.servesCode === undefined) return new CodeSources(parts);
  const ownCommits = new GitOwnCommits(
    { dir: join(config.node.dataDir, 'commits'), siteUrlOf: (repository) => platform.of(repository).addresses.siteUrl },
    { credentials: (repository) => client.git.credentials(repository, 'read'), clock: runtime },
  );
  const logs = { journal: replica, tables: store.tables };
  const listRepositories = async (pattern: string, signal: AbortSignal) =>
    (await listCandidates(platform, pattern, signal)).map(({ name }) => name);
  const repositories = { forge: client.forge, reviewDefaults: core.orgSettings.reviewDefaults };
  const own = new CodeServer({ ...parts, ...logs, ...repositories, git, ownCommits, listRepositories, redact });
  return new CodeSources({ ...parts, own });
}
