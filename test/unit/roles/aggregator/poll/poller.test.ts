import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Poller, type PollerParts } from '../../../../../roles/aggregator/poll/poller.ts';
import { countingMeter, manualRuntime, settled } from '../../../../fakes/manual-runtime.ts';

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

test('aggregator / poller / a busy repository takes turns with a quiet one, and is reported while it is late', async () => {
  const runtime = manualRuntime();
  const polledAt: number[] = [];
  const read = new Set<number>();
  const listing = (items: object[]) => ({ items, now: runtime.wall(), cut: false });
  const updates = Array.from({ length: 100 }, (_, number) => ({ number, isPull: true, updatedAt: runtime.wall() }));
  const openFeed = async (repository: string) => ({
    listOpenPulls: async () => listing([]),
    async listUpdated() {
      if (repository === 'acme/quiet') polledAt.push(runtime.monotonic());
      return listing(repository === 'acme/busy' ? updates.splice(0) : []);
    },
    async readThread({ number }: { number: number }) {
      await new Promise<void>((resolve) => runtime.after(9_000, resolve));
      read.add(number);
      throw new Error('unreadable');
    },
  });
  const cursors = { load: async () => undefined, save: async () => {} };
  const parts = {
    runtime,
    meter: countingMeter(),
    openFeed,
    cursors,
    epoch: () => runtime.ulid(),
    findEarlierPolling: async () => undefined,
    tables: { get: () => {} },
    isReady: () => true,
  };
  const options = { org: 'acme', repositories: ['acme/busy', 'acme/quiet'], intervalMs: 30_000, horizonMs: 3_600_000 };
  const poller = new Poller(options, parts as unknown as PollerParts);
  poller.start();
  await settled();
  await runtime.advance(11 * 60_000);
  assert.deepEqual(poller.listLate(), ['acme/busy']);
  await runtime.advance(5 * 60_000);
  assert.deepEqual([poller.listLate(), read.size], [[], 100]);
  const pauses = [...polledAt, runtime.monotonic()].map((at, index) => at - (polledAt[index - 1] ?? 0));
  assert.ok(Math.max(...pauses) <= 60_000, String(pauses));
  await poller.stop();
});
