import * as z from 'zod';
import { withHostOf } from '#protocols/repositories/repository-name.ts';
import type { Act, Feed } from '#roles/ports/forge/feed.ts';
import type { PlatformParts } from '../../shared/platform-parts.ts';
import {
  POLL_LIMITS,
  parseForgeTime,
  RepositorySchema,
  StatusSchema,
  type Thread,
  ThreadSchema,
  toFeedThread,
  toStatusAct,
  toThreadState,
  UpdateSchema,
} from '../../shared/polled-thread.ts';
import { byId, ifFound, type RestParameters, splitRepository } from '../../shared/rest.ts';
import type { GiteaClient } from '../client.ts';
import { GiteaPermissions } from '../permissions.ts';
import { REPOSITORY_PATH, withMergedHead } from '../pulls.ts';
import { DRAFT_PREFIX, readTimeline } from './timeline.ts';

const ROUTE = `GET ${REPOSITORY_PATH}`;
const StateSchema = ThreadSchema.transform((pull) => toThreadState(withoutDraftPrefix(pull)));

interface FeedParts extends Pick<PlatformParts, 'runtime'> {
  readonly api: GiteaClient;
}

/** Gitea has neither ETags nor a rate limit. */
export function createGiteaFeed(repository: string, { api, runtime }: FeedParts): Feed {
  const permissions = new GiteaPermissions({ api, runtime });
  const where = splitRepository(repository);
  const readTime = async (signal: AbortSignal) =>
    parseForgeTime((await api.request(ROUTE, where, signal)).headers.get('date'));
  const readRepository = (signal: AbortSignal) => api.fetchOne(ROUTE, where, z.looseObject({}), signal);
  const toRequest = (path: string, query: RestParameters) => ({
    route: ROUTE + path,
    parameters: { ...where, ...query },
  });

  async function listFinalStatuses(sha: string, signal: AbortSignal): Promise<Act[]> {
    const request = toRequest('/statuses/{sha}', { sha });
    const { items } = await api.fetchAll({ ...request, schema: StatusSchema, limit: POLL_LIMITS.checks }, signal);
    return items
      .filter(({ status }) => status !== 'pending')
      .sort(byId)
      .map((each) => toStatusAct({ ...each, sha, state: each.status }, () => readRepository(signal)));
  }

  return {
    source: 'gitea',
    readRepository: async (signal) => {
      const { id, full_name, html_url: url } = await api.fetchOne(ROUTE, where, RepositorySchema, signal);
      return { id, name: withHostOf(repository, full_name), url };
    },
    listOpenPulls: async (signal) => {
      const now = await readTime(signal);
      const request = toRequest('/pulls', { state: 'open', sort: 'recentupdate' });
      // For an empty repository this route returns 404.
      const pulls = await ifFound(
        api.fetchAll({ ...request, schema: StateSchema, limit: POLL_LIMITS.openPulls }, signal),
      );
      return { items: [], cut: false, ...pulls, now };
    },
    listUpdated: async (since, signal) => {
      const now = await readTime(signal);
      const request = toRequest('/issues', { state: 'all', since: new Date(since).toISOString() });
      return { ...(await api.fetchAll({ ...request, schema: UpdateSchema, limit: POLL_LIMITS.updates }, signal)), now };
    },
    readThread: async ({ number, isPull }, signal) => {
      const read = await api.fetchOne(`${ROUTE}/${isPull ? 'pulls' : 'issues'}/${number}`, where, ThreadSchema, signal);
      const thread = await withMergedHead(read, api, { repository, number }, signal);
      return toFeedThread(withoutDraftPrefix(thread), async (since) =>
        readTimeline(thread, await readRepository(signal), {
          api,
          permissions,
          ref: { repository, number },
          since,
          signal,
        }),
      );
    },
    listChecks: ({ head }, signal) => [listFinalStatuses(head, signal)],
  };
}

/** Marking a pull request as ready changes its title, which must not count as an edit. */
function withoutDraftPrefix(thread: Thread): Thread {
  return thread.head ? { ...thread, title: thread.title.replace(DRAFT_PREFIX, '') } : thread;
}
