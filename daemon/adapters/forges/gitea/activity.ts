import * as z from 'zod';
import { type DatedCommit, MAX_ACTIVITY_ITEMS, type ThreadFilter } from '#roles/ports/forge/activity.ts';
import type { Forge, Listing, RepositoryActivity } from '#roles/ports/forge/forge.ts';
import { bindRepository, openActivity, type RepositoryApi } from '../shared/activity.ts';
import { DatedCommitSchema, ThreadSchema, toTimeParameter } from '../shared/activity-shapes.ts';
import { ifFound, type RestApi, type RestParameters } from '../shared/rest.ts';
import { BARE_COMMITS } from './pulls.ts';

const TagSchema = z.object({ commit: z.object({ sha: z.string() }) });

export function openGiteaActivity(
  rest: RestApi,
  forge: Pick<Forge, 'tip'>,
  repository: string,
  signal: AbortSignal,
): Promise<RepositoryActivity | undefined> {
  const api = bindRepository(rest, repository, signal);
  return openActivity(api, {
    threads: (filter) => api.list('/issues', toIssueQuery(filter), ThreadSchema),
    search: (filter, words) =>
      api.get('/issues', { ...toIssueQuery(filter), q: words.join(' ') }, z.array(ThreadSchema)),
    tip: (branch) => forge.tip({ repository, branch }, signal),
    tag: async (tag) => (await api.get('/tags/{tag}', { tag }, TagSchema)).commit.sha,
    log: ({ head: sha, path, since }, limit) => {
      const query = { ...BARE_COMMITS, sha, since: toTimeParameter(since) };
      if (path === undefined) return api.list('/commits', query, DatedCommitSchema, { limit });
      // Git would take the path for a pattern, which could match excluded files.
      return listPathCommits(api, { ...query, path: `:(literal)${path}` });
    },
    range: ({ base, head }, limit) =>
      api.list('/commits', { ...BARE_COMMITS, sha: head, not: base }, DatedCommitSchema, { limit }),
  });
}

function toIssueQuery({ isPullRequest, state, label: labels, since, before }: ThreadFilter): RestParameters {
  const type = isPullRequest ? 'pulls' : 'issues';
  return { type, state, labels, since: toTimeParameter(since), before: toTimeParameter(before) };
}

/** With a path, Gitea ignores the page size, and responds with 404 if no commit matches. */
async function listPathCommits(api: RepositoryApi, query: RestParameters): Promise<Listing<DatedCommit>> {
  const items: DatedCommit[] = [];
  for (let page = 1; items.length < MAX_ACTIVITY_ITEMS; page++) {
    const more = await ifFound(api.get('/commits', { ...query, page }, z.array(DatedCommitSchema)));
    if (!more?.length) return { items, cut: false };
    items.push(...more);
  }
  return { items, cut: true };
}
