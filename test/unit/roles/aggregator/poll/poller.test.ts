import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Poller, type PollerParts } from '../../../../../roles/aggregator/poll/poller.ts';
import { countingMeter, manualRuntime } from '../../../../fakes/manual-runtime.ts';

/** No feed opens, so each attempt at a repository is one call. */
function startPoller(repositories: readonly string[], answer: Promise<void> = Promise.resolve()) {
  const asked: string[] = [];
  const runtime = manualRuntime();
  const parts: Partial<PollerParts> = {
    runtime,
    meter: countingMeter(),
    openFeed: async (repository) => {
      asked.push(repository);
      await answer;
      throw new Error('no feed');
    },
  };
  const poller = new Poller({ org: 'acme', repositories, intervalMs: 30_000, horizonMs: 1 }, parts as PollerParts);
  poller.start();
  return { poller, asked, runtime };
}

test('aggregator / poller / a new list is polled at once, and then once in each interval', async () => {
  const { poller, asked, runtime } = startPoller([]);
  await poller.drained();
  poller.setRepositories(['acme/old']);
  await poller.drained();
  poller.setRepositories(['acme/new']);
  await poller.drained();
  await runtime.advance(30_000);
  await poller.stop();
  assert.deepEqual(asked, ['acme/old', 'acme/new', 'acme/new']);
  assert.deepEqual(
    poller.problems().map(({ repository }) => repository),
    poller.repositories(),
  );
});

test('aggregator / poller / a list that changes during a round follows it without a pause, unless it has stopped', async () => {
  const answer = Promise.withResolvers<void>();
  const { poller, asked } = startPoller(['acme/old'], answer.promise);
  poller.setRepositories(['acme/new']);
  assert.deepEqual(asked, ['acme/old']);
  answer.resolve();
  await poller.drained();
  await poller.stop();
  poller.setRepositories(['acme/late']);
  await poller.drained();
  assert.deepEqual(asked, ['acme/old', 'acme/new']);
});
