import { BoundedMap } from '#lib/bounded-map.ts';
import type { GitAccess, GitAuth, PlatformClient } from '#roles/ports/forge/platform.ts';
import type { Config } from '../../../node/config/config.ts';
import type { SweepTarget } from '../../../node/config/sections/sweep.ts';
import { withOwnIssues } from '../shared/own-issues.ts';
import type { PlatformParts } from '../shared/platform-parts.ts';
import { ifFound } from '../shared/rest.ts';
import { withTrustedResolutions } from '../shared/trusted-resolutions.ts';
import { toSiteUrl } from './addresses.ts';
import { rememberCheckRefusals } from './check-access.ts';
import { GitHubClient } from './client.ts';
import { createDeliveries } from './deliveries.ts';
import { GitHubForge } from './forge.ts';
import { createOwnLogin, toOwnAccount } from './own-login.ts';
import { listAppRepositories, listTokenRepositories } from './repositories.ts';
import { createSubscriptions } from './subscriptions.ts';

export interface PlatformOptions extends Pick<Config, 'github' | 'effects'> {
  readonly sweptHooks: readonly SweepTarget[];
}

const MAX_GIT_TOKENS = 1_024;

/** Create only one per process, so that rate limits are shared and each diff is fetched once. */
export function createPlatformClient(
  options: PlatformOptions,
  { runtime, version, learnSecret, createDiffs, createClones, trees }: PlatformParts,
): PlatformClient {
  const github = new GitHubClient(options.github, { log: runtime.log, version });
  const key = options.github.app?.privateKey ?? options.github.token;
  const reader = key === undefined ? github : rememberCheckRefusals(github, key, runtime);
  const isApp = options.github.app !== undefined;
  const self = createOwnLogin({ as: isApp ? 'app' : 'token', key }, { github });
  const fetchToken = async (repository: string, access: GitAccess) =>
    learnSecret(await github.gitToken(repository, access));
  const issueTimes = new BoundedMap<string, number>(MAX_GIT_TOKENS);
  const git: GitAuth = {
    // GitHub accepts any user name with a token.
    credentials: async (repository, access) => {
      const login = { username: 'x-access-token', password: await fetchToken(repository, access) };
      return isApp ? { ...login, issuedAt: issueTimes.getOrInsertComputed(login.password, () => Date.now()) } : login;
    },
    issueToken: async (repository, access) => (isApp ? fetchToken(repository, access) : undefined),
  };
  const diffs = createDiffs(toSiteUrl(options.github.baseUrl), git);
  const subscriptions = createSubscriptions(github, { isApp });
  const forge = new GitHubForge({ github: reader, git: { diffs, runtime }, trees });
  return {
    forge: withOwnIssues(forge, toOwnAccount({ github, self })),
    git,
    webhooks: options.sweptHooks.map((hook) => createDeliveries(hook, github)),
    subscriptions,
    ownLogin: self,
    listRepositories: (owner, signal) => (isApp ? listAppRepositories : listTokenRepositories)(github, owner, signal),
    sendsEvents: async (...query) => isApp || (await subscriptions.ofRepository(...query))?.some(Boolean),
    hasSpareQuota: (repository) => github.hasSpareQuota(repository),
    probe: async () => {
      // https://docs.github.com/rest/apps/apps#get-the-authenticated-app
      if (isApp) await github.request('GET /app');
      // An Enterprise Server without rate limits has no such route.
      else if ((await ifFound(github.request('GET /rate_limit'))) === undefined) await github.request('GET /user');
    },
    openFeed: async (repository) => (await import('./poll/feed.ts')).createGitHubFeed(reader, repository),
    loadThreads: async () => {
      const { GitHubReviewThreads } = await import('./review-threads.ts');
      return withTrustedResolutions(new GitHubReviewThreads({ github, self }), forge);
    },
    loadEffects: async () => {
      const { createGitHubEffects } = await import('./effects/adapters.ts');
      return createGitHubEffects(options, {
        github,
        self,
        clones: createClones?.(toSiteUrl(options.github.baseUrl), git),
      });
    },
  };
}
