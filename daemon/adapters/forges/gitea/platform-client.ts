import type { GitAuth, PlatformClient } from '#roles/ports/forge/platform.ts';
import type { Config } from '../../../node/config/config.ts';
import type { Secret } from '../../../node/config/secret.ts';
import { listOwnHookEvents } from '../shared/own-hooks.ts';
import { withOwnIssues } from '../shared/own-issues.ts';
import type { PlatformParts } from '../shared/platform-parts.ts';
import { REPOSITORY_LIST } from '../shared/repository-list.ts';
import { splitRepository } from '../shared/rest.ts';
import { HOOKS, HookSchema } from '../shared/token-setup.ts';
import { withTrustedResolutions } from '../shared/trusted-resolutions.ts';
import { createGiteaAddresses } from './addresses.ts';
import { GiteaClient, type GiteaOptions } from './client.ts';
import { GiteaForge } from './forge.ts';
import { GiteaPermissions } from './permissions.ts';
import { UserSchema } from './shapes.ts';
import { createWebhookLookups } from './webhook-lookups.ts';

export interface GiteaPlatformOptions extends Pick<Config, 'effects'> {
  readonly gitea: GiteaOptions;
}

/** Create only one per process, so that each diff is fetched once and reviews are written sequentially. */
export function createPlatformClient(
  { gitea, effects }: GiteaPlatformOptions,
  token: Secret,
  parts: PlatformParts,
): PlatformClient {
  const { siteUrl } = createGiteaAddresses(gitea.url);
  const api = new GiteaClient(gitea, parts);
  const self = () => api.ownLogin();
  const git: GitAuth = {
    // Gitea accepts any user name with a token.
    credentials: async () => ({ username: 'x-access-token', password: parts.learnSecret(token.reveal()) }),
    // Gitea cannot limit a token to one repository.
    issueToken: async () => undefined,
  };
  const forge = new GiteaForge({ siteUrl }, { ...parts, api, diffs: parts.createDiffs(siteUrl, git) });
  return {
    forge: withOwnIssues(forge, { api, self }),
    git,
    // The API does not list deliveries.
    webhooks: [],
    lookups: createWebhookLookups(api, new GiteaPermissions({ api, runtime: parts.runtime })),
    ownLogin: self,
    listRepositories: async (owner, signal) => {
      // An organisation counts as a user here.
      const route = owner === undefined ? 'GET /user/repos' : 'GET /users/{owner}/repos';
      return (await api.fetchAll({ ...REPOSITORY_LIST, route, parameters: { owner } }, signal)).items;
    },
    sendsEvents: async (repository, paths, signal) => {
      const pages = { route: `GET ${HOOKS}`, parameters: splitRepository(repository), schema: HookSchema };
      return (await listOwnHookEvents(api.fetchAll(pages, signal), paths))?.some(Boolean);
    },
    probe: async () => {
      await api.fetchOne('GET /user', {}, UserSchema);
    },
    openFeed: async (repository) => (await import('./poll/feed.ts')).createGiteaFeed(repository, { ...parts, api }),
    loadThreads: async () => {
      const { GiteaReviewThreads } = await import('./review-threads.ts');
      return withTrustedResolutions(new GiteaReviewThreads({ api, self }), forge);
    },
    loadEffects: async () => {
      const { createGiteaEffects } = await import('./effects/adapters.ts');
      return createGiteaEffects({ siteUrl, effects }, { api, self, forge, clones: parts.createClones?.(siteUrl, git) });
    },
  };
}
