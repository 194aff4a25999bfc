import { existsSync } from 'node:fs';
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { ActMatcher } from '#roles/aggregator/poll/act-matcher.ts';
import { findEarlierPolling } from '#roles/aggregator/poll/earlier-polling.ts';
import { watchPolledRepositories, withPolls } from '#roles/aggregator/poll/polled-repositories.ts';
import { Poller } from '#roles/aggregator/poll/poller.ts';
import type { CursorStore, Feed } from '#roles/ports/forge/feed.ts';
import type { Platforms } from '#roles/ports/forge/platform.ts';
import type { Ingest } from '#roles/ports/ingest.ts';
import { announceCard } from '../announce-card.ts';
import type { Config } from '../config/config.ts';
import { writeFileAtomic } from '../config/write-file.ts';
import type { Core } from '../core.ts';
import { createSpareQuotaCheck } from './spare-quota.ts';

/** Builds the poller, also for an empty list, which may grow while the node runs. */
export function composePoller(config: Config, core: Core, ingest: Ingest): Poller {
  const { repositories, interval } = config.ingest.poll;
  const { card, replica, store, runtime, metrics, platform, isReady, logSync } = core;
  const openFeed = createFeedOpener(platform);
  const cursors = openCursorStore(config);
  const poller = new Poller(
    { org: card.org, repositories, intervalMs: interval, horizonMs: config.node.retention },
    {
      openFeed,
      cursors,
      ingest,
      journal: replica,
      tables: store.tables,
      runtime,
      meter: metrics,
      isReady,
      hasSpareQuota: createSpareQuotaCheck(platform),
      retainCursors: cursors.retain,
      epoch: () => replica.epoch,
      findEarlierPolling: async (repository, boot) =>
        logSync.isCaughtUp() ? findEarlierPolling(repository, boot, { self: card, tables: store.tables }) : undefined,
    },
  );
  replica.onCommit((entries) => {
    for (const entry of entries) poller.onCommit(entry);
  });
  return poller;
}

/** Announces the list first, so that all aggregators match their webhooks with polled events (I5). */
export async function changePolledRepositories(
  core: Core,
  poller: Poller,
  repositories: readonly string[],
): Promise<void> {
  core.card.polls = withPolls(core.card, repositories).polls;
  await announceCard(core);
  poller.setRepositories(repositories);
}

/** Every aggregator needs a matcher, because another node may poll a repository whose webhooks this one receives. */
export async function composeActMatcher({ card, roster, replica, store: { tables } }: Core): Promise<ActMatcher> {
  return new ActMatcher({
    journal: replica,
    tables,
    isPolled: await watchPolledRepositories(card, { roster, tables }),
  });
}

export function createFeedOpener(platform: Platforms): (repository: string) => Promise<Feed> {
  return (repository) =>
    platform.of(repository).client?.openFeed?.(repository) ??
    Promise.reject(new MeshError('forge-unconfigured', { repository }));
}

export function openCursorStore(
  config: Config,
): CursorStore & { retain(repositories: readonly string[]): Promise<void> } {
  const dir = join(config.node.dataDir, 'poll');
  const toFile = (repository: string) => join(dir, `${encodeURIComponent(repository.toLowerCase())}.json`);
  return {
    load: (repository) =>
      readFile(toFile(repository), 'utf8').catch((error: NodeJS.ErrnoException) => {
        if (error.code === 'ENOENT') return undefined;
        throw new MeshError('file-unusable', { file: toFile(repository), problem: errorMessage(error) });
      }),
    save: (repository, cursor) => writeFileAtomic(toFile(repository), cursor),
    retain: async (repositories) => {
      const kept = new Set(repositories.map(toFile));
      const files = existsSync(dir) ? (await readdir(dir)).map((name) => join(dir, name)) : [];
      for (const file of files) if (file.endsWith('.json') && !kept.has(file)) await rm(file);
    },
  };
}
