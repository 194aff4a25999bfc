import { join } from 'node:path';
import type { GitAuth, Platform } from '../../roles/ports/platform.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';
import type { Config } from '../config/config.ts';
import { createGitHubPlatform } from '../github/platform.ts';
import { GitDiffs } from '../workspace/diffs/git-diffs.ts';
import { listSweptHooks } from './swept-hooks.ts';

interface PlatformParts {
  readonly runtime: Runtime;
  readonly version: string;
  readonly learnSecret: (secret: string) => string;
}

/** Builds this node's forge. No other file of the composition imports a forge's folder. */
export function composePlatform(config: Config, parts: PlatformParts): Promise<Platform> {
  const { github, effects, node } = config;
  const createDiffs = (baseUrl: string, git: GitAuth) =>
    new GitDiffs(
      { dir: join(node.dataDir, 'diffs'), baseUrl },
      { credentials: (repository) => git.credentials(repository, 'read'), clock: parts.runtime },
    );
  return createGitHubPlatform({ github, effects, sweptHooks: listSweptHooks(config) }, { ...parts, createDiffs });
}
