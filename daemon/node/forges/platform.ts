import { join } from 'node:path';
import { toForgeHost } from '#protocols/repositories/repository-name.ts';
import type { GitAccess, GitAuth, Platforms } from '#roles/ports/forge/platform.ts';
import type { ClonedTrees } from '#roles/ports/forge/trees.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { createGitHubPlatform } from '../../adapters/forges/github/platform.ts';
import { GitClones } from '../../adapters/git/diffs/git-clones.ts';
import { GitDiffs } from '../../adapters/git/diffs/git-diffs.ts';
import { CloneCache } from '../../adapters/git/reader/clone-cache.ts';
import type { Config } from '../config/config.ts';
import { joinPlatforms } from './join-platforms.ts';
import { listSweptHooks } from './swept-hooks.ts';

interface PlatformParts {
  readonly runtime: Runtime;
  readonly version: string;
  readonly learnSecret: (secret: string) => string;
}

export interface ComposedPlatforms extends Platforms {
  /** The clones in which generals read code. */
  readonly clones: CloneCache;
}

/** Builds this node's forges. No other file of the composition imports a forge's directory. */
export async function composePlatform(config: Config, parts: PlatformParts): Promise<ComposedPlatforms> {
  // The forges list files from the clones, which fetch with the credentials of the forges.
  const clones: CloneCache = new CloneCache(
    { dir: join(config.node.dataDir, 'sources'), siteUrlOf: (name) => platforms.of(name).addresses.siteUrl },
    { credentials: async (name) => platforms.client?.git.credentials(name, 'read'), clock: parts.runtime },
  );
  const platforms = await composeForges(config, { ...parts, trees: clones });
  return { ...platforms, clones };
}

async function composeForges(config: Config, parts: PlatformParts & { trees: ClonedTrees }): Promise<Platforms> {
  const { github, gitea, effects, node } = config;
  const diffsIn = (name: string) => (baseUrl: string, git: GitAuth) =>
    new GitDiffs(
      { dir: join(node.dataDir, name), baseUrl },
      { credentials: (repository) => git.credentials(repository, 'read'), clock: parts.runtime },
    );
  const clonesIn = (name: string, access: GitAccess) => (baseUrl: string, git: GitAuth) =>
    new GitClones(
      { dir: join(node.dataDir, name), baseUrl },
      { credentials: (repository) => git.credentials(repository, access), clock: parts.runtime },
    );
  const first = await createGitHubPlatform(
    { github, effects, sweptHooks: listSweptHooks(config) },
    { ...parts, createDiffs: diffsIn('diffs'), createClones: clonesIn('reverts', 'read') },
  );
  const { url } = gitea;
  if (url === undefined) return joinPlatforms(first);
  const { createGiteaPlatform } = await import('../../adapters/forges/gitea/platform.ts');
  const second = await createGiteaPlatform(
    { gitea: { ...gitea, url }, effects },
    { ...parts, createDiffs: diffsIn('gitea-diffs'), createClones: clonesIn('gitea-branches', 'write') },
  );
  return joinPlatforms(first, new Map([[toForgeHost(url), second]]));
}
