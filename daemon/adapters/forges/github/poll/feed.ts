import * as z from 'zod';
import type { Feed } from '#roles/ports/forge/feed.ts';
import {
  POLL_LIMITS,
  RepositorySchema,
  ThreadSchema,
  TimeSchema,
  toFeedThread,
  toThreadState,
  UpdateSchema,
} from '../../shared/polled-thread.ts';
import type { GitHub } from '../client.ts';
import { listFinalStatuses, listFinishedSuites } from './checks.ts';
import { listQueuedCommits } from './merge-queue.ts';
import { formatSince, RepositoryReader } from './reader.ts';
import { readTimeline } from './timeline.ts';

/** A thread that is updated between two pages moves to the front, so no other is skipped. */
const NEWEST_FIRST = { sort: 'updated', direction: 'desc' } as const;
const CommitTimeSchema = z.object({ committer: z.object({ date: TimeSchema }) });

/** GitHub's events API is not used: it lags by up to six hours, and keeps only 300 events. */
export function createGitHubFeed(github: GitHub, repository: string): Feed {
  const read = (signal: AbortSignal) => new RepositoryReader(github, repository, signal);
  return {
    source: 'github',
    readRepository: async (signal) => {
      const { id, full_name: name, html_url: url } = await read(signal).get('', RepositorySchema);
      return { id, name, url };
    },
    listOpenPulls: (signal) =>
      read(signal).list('/pulls', ThreadSchema.transform(toThreadState), {
        ...NEWEST_FIRST,
        limit: POLL_LIMITS.openPulls,
      }),
    listUpdated: async (since, signal) => {
      const query = { ...NEWEST_FIRST, state: 'all', since: formatSince(since), limit: POLL_LIMITS.updates };
      const updates = await read(signal).list('/issues', UpdateSchema, query);
      return { ...updates, items: updates.items.filter(({ updatedAt }) => updatedAt >= since) };
    },
    readThread: async ({ number, isPull }, signal) => {
      const thread = await read(signal).get(`/${isPull ? 'pulls' : 'issues'}/${number}`, ThreadSchema);
      return toFeedThread(thread, (since) => readTimeline(read(signal), thread, since));
    },
    readCommitTime: async (sha, signal) =>
      Date.parse((await read(signal).get('/git/commits/{sha}', CommitTimeSchema, { sha })).committer.date),
    listChecks: (pull, signal) => [listFinishedSuites(read(signal), pull), listFinalStatuses(read(signal), pull)],
    listQueued: (query, signal) => listQueuedCommits(read(signal), query),
  };
}
