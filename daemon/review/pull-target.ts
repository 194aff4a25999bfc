import { join } from 'node:path';
import packageJson from '../../package.json' with { type: 'json' };
import { hasCategory, MeshError } from '../../protocols/errors.ts';
import type { Forge, IssueRef } from '../../roles/ports/forge.ts';
import type { GitAuth } from '../../roles/ports/platform.ts';
import type { Config } from '../config/config.ts';
import { createGitHubAddresses } from '../github/addresses.ts';
import { createPlatformClient } from '../github/platform-client.ts';
import { GitDiffs } from '../workspace/diffs/git-diffs.ts';
import type { GitCredentialProvider } from '../workspace/git-workspaces.ts';
import { CloneCache } from '../workspace/reader/clone-cache.ts';
import { withCache } from './cached-forge.ts';
import type { ReviewTarget, TargetParts } from './target.ts';

const PULL_PATH = /^(?<site>.*)\/(?<repository>[\w-]+\/[\w.-]+)\/pull\/(?<number>[1-9]\d{0,8})(?:\/.*)?$/;
const SET_TOKEN = 'Set GITHUB_TOKEN, e.g. to the output of `gh auth token`';

/** @throws MeshError `usage`, or one of GitHub */
export async function openPullTarget(url: string, post: boolean, parts: TargetParts): Promise<ReviewTarget> {
  const { config, dir, runtime, learnSecret, signal } = parts;
  const { github } = config;
  const { siteUrl } = createGitHubAddresses(github.baseUrl);
  const at = parsePullUrl(url, siteUrl);
  const isAnonymous = github.token === undefined && github.app === undefined;
  if (post && isAnonymous)
    throw new MeshError(
      'usage',
      { problem: '--post needs a token' },
      { fix: `${SET_TOKEN}. It must write pull requests.` },
    );
  // GitHub refuses an empty password, even for a public repository.
  const loginWith =
    (git: GitAuth): GitCredentialProvider =>
    async (repository) =>
      isAnonymous ? undefined : git.credentials(repository, 'read');
  const createDiffs = (baseUrl: string, git: GitAuth) =>
    new GitDiffs({ dir: join(dir, 'diffs'), baseUrl }, { credentials: loginWith(git), clock: runtime });
  const client = createPlatformClient(
    { github, effects: allowReviews(config), sweptHooks: [] },
    { runtime, version: packageJson.version, learnSecret, createDiffs },
  );
  const current = await client.forge.pullRequest(at, signal).catch((error: unknown) => {
    throw isAnonymous ? suggestToken(error) : error;
  });
  if (post && (current.state !== 'open' || current.locked === true)) {
    const problem = `${url} is ${current.state === 'open' ? 'locked' : 'closed'}, so nothing can be posted`;
    throw new MeshError('usage', { problem }, { fix: 'Leave out --post to read the review here.' });
  }
  // Generals leave closed pull requests alone, and follow new commits. They are to review this state.
  const pull = { ...current, state: 'open', merged: false } as const;
  const forge: Forge = {
    ...withCache(client.forge),
    pullRequest: async (ref, signal) => (ref.number === at.number ? pull : client.forge.pullRequest(ref, signal)),
  };
  const { repository, number, base, head } = pull;
  const destination = post && {
    forge: client.forge,
    threads: await client.loadThreads(),
    adapters: await client.loadEffects(),
  };
  const clones = new CloneCache(
    { dir: join(dir, 'sources'), siteUrlOf: () => siteUrl },
    { credentials: loginWith(client.git), clock: runtime },
  );
  const name = `${repository}#${number}`;
  return {
    change: { kind: 'pull-request', name, repository, url: pull.url, base: base.sha, head: head.sha },
    pull,
    forge,
    directories: clones,
    ...(destination && { destination }),
    notes: [],
  };
}

/** The token goes only to the configured server, whatever the address says. */
function parsePullUrl(text: string, siteUrl: string): IssueRef {
  const url = URL.parse(/^[\w.-]+\.\w+\//.test(text) ? `https://${text}` : text);
  const { site, repository, number } = PULL_PATH.exec(url ? `${url.origin}${url.pathname}` : '')?.groups ?? {};
  if (site === undefined || repository === undefined) {
    const fix = `Give an address like ${siteUrl}/OWNER/NAME/pull/7. For a branch or commit, use --base.`;
    throw new MeshError('usage', { problem: `${text} is not the address of a pull request` }, { fix });
  }
  if (site.replace('://www.', '://') === siteUrl) return { repository, number: Number(number) };
  const fix = 'Set github.baseUrl in mindmesh.yaml to the API of that server: https://HOST/api/v3.';
  throw new MeshError('usage', { problem: `${text} is not at ${siteUrl}` }, { fix });
}

/** `--post` allows a review and its summary, and nothing else that a node may write. */
function allowReviews({ effects }: Config): Config['effects'] {
  const reviews = effects.reviews === 'off' ? 'on' : effects.reviews;
  return {
    ...effects,
    comments: 'on',
    reviews,
    labels: 'off',
    issues: 'off',
    checks: 'off',
    pullRequests: 'off',
    merges: 'off',
  };
}

function suggestToken(error: unknown): unknown {
  const isForToken = (['not-found', 'rate-limited', 'unauthorized'] as const).some((each) => hasCategory(error, each));
  if (!isForToken || !(error instanceof MeshError)) return error;
  const fix = `${SET_TOKEN}. Without one, GitHub shows only public repositories, and answers 60 requests an hour.`;
  return new MeshError(error.code, error.facts, { cause: error, fix });
}
