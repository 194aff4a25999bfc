import * as z from 'zod';
import type { Forge, RepositoryActivity } from '#roles/ports/forge/forge.ts';
import { bindRepository, openActivity } from '../shared/activity.ts';
import { DatedCommitSchema, ThreadSchema, toTimeParameter } from '../shared/activity-shapes.ts';
import { type RestApi, splitRepository } from '../shared/rest.ts';
import { SEARCH_ISSUES } from './rate-limit.ts';

const TargetSchema = z.object({ object: z.object({ type: z.string(), sha: z.string() }) });
const FoundSchema = z.object({ items: z.array(ThreadSchema) });

export function openGitHubActivity(
  rest: RestApi,
  forge: Pick<Forge, 'tip'>,
  repository: string,
  signal: AbortSignal,
): Promise<RepositoryActivity | undefined> {
  const api = bindRepository(rest, repository, signal);
  return openActivity(api, {
    // This list includes pull requests, and has no upper bound for the time.
    threads: ({ state, label: labels, since, before }) => {
      const order = { sort: 'updated', direction: before === undefined ? 'desc' : 'asc' };
      return api.list('/issues', { state, labels, since: toTimeParameter(since), ...order }, ThreadSchema);
    },
    search: async ({ isPullRequest, state }, words) => {
      const kinds = [isPullRequest ? 'is:pr' : 'is:issue', ...(state === 'all' ? [] : [`is:${state}`])];
      const q = [`repo:${repository}`, ...kinds, 'in:title,body', ...words.map((word) => `"${word}"`)].join(' ');
      return (await rest.fetchOne(SEARCH_ISSUES, { ...splitRepository(repository), q }, FoundSchema, signal)).items;
    },
    tip: (branch) => forge.tip({ repository, branch }, signal),
    tag: async (name) => {
      let { object } = await api.get('/git/ref/{ref}', { ref: `tags/${name}` }, TargetSchema);
      if (object.type === 'tag')
        ({ object } = await api.get('/git/tags/{tag_sha}', { tag_sha: object.sha }, TargetSchema));
      return object.type === 'commit' ? object.sha : undefined;
    },
    log: ({ head: sha, path, since }, limit) =>
      api.list('/commits', { sha, path, since: toTimeParameter(since) }, DatedCommitSchema, { limit }),
    range: async ({ base, head }, limit) => {
      const query = { basehead: `${base}...${head}` };
      const { items, cut } = await api.list('/compare/{basehead}', query, DatedCommitSchema, {
        limit,
        listField: 'commits',
      });
      return { items: items.toReversed(), cut };
    },
  });
}
