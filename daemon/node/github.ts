import { join } from 'node:path';
import type { Forge } from '../../roles/ports/forge.ts';
import type { Logger, Runtime } from '../../roles/ports/runtime.ts';
import type { Config } from '../config/config.ts';
import type { GitHub, GitTokens } from '../github/client.ts';
import { GitHubForge } from '../github/forge.ts';
import { gitUrlOf } from '../github/git-url.ts';
import { GitDiffs } from '../workspace/diffs/git-diffs.ts';

/** Creates the process's only GitHub client; undefined, with no module loaded, without a token or an App. */
export async function composeGitHub(
  { github }: Config,
  parts: { readonly log: Logger; readonly version: string },
): Promise<(GitHub & GitTokens) | undefined> {
  if (github.token === undefined && github.app === undefined) return undefined;
  const { createGitHub } = await import('../github/client.ts');
  return createGitHub(github, parts);
}

/** Reads repositories, issues and pull requests. A process has only one, so that a diff is fetched once. */
export function composeForge(config: Config, github: GitHub & GitTokens, runtime: Runtime): Forge {
  // GitHub accepts any user name with a token.
  const credentials = async (repository: string) => {
    return { username: 'x-access-token', password: await github.gitToken(repository, 'read') };
  };
  const options = { dir: join(config.node.dataDir, 'diffs'), baseUrl: gitUrlOf(config.github.baseUrl) };
  return new GitHubForge({ github, git: { diffs: new GitDiffs(options, { credentials, clock: runtime }), runtime } });
}
