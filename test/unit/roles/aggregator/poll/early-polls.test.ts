import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { createGitHubFeed } from '../../../../../daemon/adapters/forges/github/poll/feed.ts';
import type { MeshRecord } from '../../../../../protocols/records/record.ts';
import { HOUR_MS, MINUTE_MS } from '../../../../../protocols/time.ts';
import { tableKey } from '../../../../../roles/ports/store/tables.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { PolledGitHub } from '../../../../fakes/polled-github.ts';
import { effectRecord, eventRecord, runEndedRecord, runRequestedRecord } from '../../../../fakes/records.ts';
import { INTERVAL_MS, type PollingNodeOptions, startPollingNode } from '../../../../support/polling-node.ts';

const APP = 'acme/app';
const MANY = [APP, ...Array.from({ length: 499 }, (_, index) => `acme/app-${index + 1}`)];
/** https://docs.github.com/rest/using-the-rest-api/rate-limits-for-the-rest-api */
const LIMITS = { perMinute: 900, countedPerHour: 5_000 };
const STEP_MS = 250;

async function setUp(t: TestContext, options: Partial<PollingNodeOptions> = {}, latencyMs = 100) {
  const runtime = manualRuntime();
  const github = new PolledGitHub(runtime);
  const openFeed = async (name: string) => createGitHubFeed(github, name);
  const node = await startPollingNode({ repositories: [APP], openFeed, runtime, ...options });
  github.latencyMs = latencyMs;
  t.after(() => void node.poller.stop());
  const receive = (record: MeshRecord, ageMs = 0) =>
    node.poller.onCommit({
      position: { origin: peerNamed('other'), epoch: epochNumber(1), seq: 0 },
      decoded: { ok: true, record: { ...record, at: runtime.wall() - ageMs } },
      own: false,
    });
  /** Another node reports that it has written to the repository. */
  const write = (repository = APP, ageMs = 0) => receive(effectRecord(1, { target: { repository } }), ageMs);
  const listPolls = (name = APP) =>
    github.requests.filter(({ repository, path }) => repository === name && path === '/issues').map(({ at }) => at);
  return {
    ...node,
    github,
    receive,
    write,
    listPolls,
    openPull: (repository = APP) => {
      github.openPull(repository);
      write(repository);
    },
    /** The journal is not on the manual clock, so the clock moves in steps. */
    pass: async (ms: number) => {
      for (let passed = 0; passed < ms; passed += STEP_MS) await runtime.advance(STEP_MS);
    },
    /** Returns the milliseconds until the repository has a new event of this type. */
    timeEvent: async (type: string, name = APP) => {
      const [start, known] = [runtime.monotonic(), node.events().length];
      const isNew = (event: { type: string; repository: string }) =>
        event.type === `com.github.${type}` && event.repository === name;
      while (!node.events().slice(known).some(isNew) && runtime.monotonic() < start + 10 * MINUTE_MS)
        await runtime.advance(STEP_MS);
      return runtime.monotonic() - start;
    },
  };
}

function assertAtMost(value: number, limit: number): void {
  assert.ok(value <= limit, `${value} exceeds ${limit}`);
}

function listPauses(times: readonly number[]): number[] {
  return times.slice(1).map((at, index) => at - Number(times[index]));
}

function assertWithinLimits({ requests }: PolledGitHub): void {
  const spans = requests.slice(LIMITS.perMinute).map(({ at }, index) => [at, Number(requests[index]?.at)] as const);
  // The first round of the setup takes no time.
  assert.ok(spans.every(([last, first]) => first === 0 || last - first > MINUTE_MS));
  assertAtMost(requests.filter(({ isCounted }) => isCounted).length, LIMITS.countedPerHour);
}

test('aggregator / early polls / an own pull request, the answer of a person and the result of CI arrive in seconds', async (t) => {
  const { github, openPull, pass, timeEvent, lines } = await setUp(t);
  github.lagMs = 2_500;
  openPull();
  assertAtMost(await timeEvent('pull_request.opened'), 5_000);
  await pass(61_000);
  github.add(APP, 'comments');
  assertAtMost(await timeEvent('issue_comment.created'), 6_000);
  await pass(5 * MINUTE_MS);
  github.add(APP, 'statuses');
  assertAtMost(await timeEvent('status'), 11_000);
  assert.equal(lines().length, 3);
});

test('aggregator / early polls / a new pull request is reported although it is updated while it is read', async (t) => {
  const { github, openPull, pass, timeEvent } = await setUp(t, {}, 300);
  openPull();
  await pass(2_000);
  github.add(APP, 'comments');
  assertAtMost(await timeEvent('pull_request.opened'), 2_000);
});

test('aggregator / early polls / a series of writes on a slow forge leaves a budget for the result of CI', async (t) => {
  const { github, openPull, write, pass, timeEvent } = await setUp(t, { repositories: MANY }, 400);
  openPull();
  for (let count = 0; count < 15; count++) {
    await pass(3_000);
    github.add(APP, 'comments');
    write();
  }
  await pass(35_000);
  github.add(APP, 'statuses');
  assertAtMost(await timeEvent('status'), 8_000);
});

test('aggregator / early polls / busy repositories take turns, and do not delay a new pull request', async (t) => {
  const repositories = MANY.slice(0, 3);
  const { github, openPull, write, pass, timeEvent, listPolls } = await setUp(t, { repositories: MANY.slice(0, 4) });
  for (let count = 0; count < 30; count++) {
    const repository = repositories[count % 3] ?? APP;
    if (count < 3) openPull(repository);
    github.add(repository, 'comments');
    write(repository);
    await pass(10_000);
  }
  for (const repository of repositories)
    assertAtMost(Math.max(...listPauses(listPolls(repository).slice(1))), INTERVAL_MS / 2);
  openPull(MANY[3]);
  assertAtMost(await timeEvent('pull_request.opened', MANY[3]), 5_000);
  assertWithinLimits(github);
});

test('aggregator / early polls / they end by themselves, and a quiet repository gets none', async (t) => {
  const { write, listPolls, runtime } = await setUp(t, { repositories: [APP, 'acme/quiet'] }, 0);
  write('ACME/App');
  await runtime.advance(20 * MINUTE_MS);
  assert.ok(listPolls().length > 100);
  assert.deepEqual(new Set(listPauses(listPolls().filter((at) => at > 16 * MINUTE_MS))), new Set([INTERVAL_MS]));
  assert.deepEqual(new Set(listPauses(listPolls('acme/quiet'))), new Set([INTERVAL_MS]));
});

test('aggregator / early polls / the push of a coding agent starts them, but old records and other targets do not', async (t) => {
  const { receive, write, listPolls, runtime, journal } = await setUp(t, {}, 0);
  const { eventId, slot } = runRequestedRecord(1);
  const requested = { origin: peerNamed('other'), epoch: epochNumber(1), seq: 0, at: 0, kind: 'code', cluster: 'a' };
  const run = { eventId, slot, attempt: 1, requested: { ...requested, repository: APP, branches: [], hasTask: true } };
  journal.tables.write('runs', tableKey(eventId, slot), run);
  write(APP, 2 * MINUTE_MS);
  write('acme/unpolled');
  receive(effectRecord(1, { kind: 'slack-notice', target: { channel: '#ops' } }));
  receive(runEndedRecord(1, { outcome: 'failed' }));
  await runtime.advance(10_000);
  assert.deepEqual(listPolls(), [0]);
  receive(runEndedRecord(1, { left: { branch: 'topic', base: 'main', sha: 'a'.repeat(40), title: '', body: '' } }));
  await runtime.advance(1_000);
  assert.deepEqual(listPolls(), [0, 11_000]);
});

test('aggregator / early polls / a repository gets none while its webhooks arrive', async (t) => {
  const { receive, openPull, listPolls, pass } = await setUp(t, {}, 0);
  receive(eventRecord(1, { event: pullRequestEvent() }));
  openPull();
  await pass(INTERVAL_MS + 6_000);
  // The round has found a pull request whose webhook was lost.
  assert.deepEqual(listPolls(), [0, INTERVAL_MS, INTERVAL_MS + 5_000]);
});

test('aggregator / early polls / a longer interval stretches their pauses', async (t) => {
  const { write, listPolls, runtime } = await setUp(t, { intervalMs: 10 * MINUTE_MS }, 0);
  write();
  await runtime.advance(5 * MINUTE_MS);
  assert.deepEqual(listPauses(listPolls()), [1_000, 40_000, 100_000, 100_000]);
});

test('aggregator / early polls / they stop while the quota is scarce, and wait for the end of a rate limit', async (t) => {
  let isSpare = false;
  const { github, write, listPolls, runtime } = await setUp(t, { hasSpareQuota: () => isSpare }, 0);
  write();
  await runtime.advance(INTERVAL_MS);
  assert.deepEqual(listPolls(), [0, INTERVAL_MS]);
  isSpare = true;
  github.limitedUntil = runtime.wall() + 2 * MINUTE_MS;
  await runtime.advance(MINUTE_MS);
  write();
  await runtime.advance(MINUTE_MS + 5_000);
  assert.deepEqual(listPolls().slice(2), [35_000, 150_000, 155_000]);
});

test('aggregator / early polls / no poll is sooner than X-Poll-Interval allows', async (t) => {
  const { github, write, listPolls, runtime } = await setUp(t, {}, 0);
  github.headers = { 'x-poll-interval': '60' };
  write();
  await runtime.advance(5 * MINUTE_MS);
  const pauses = listPauses(listPolls()).slice(1);
  assert.ok(pauses.length >= 4 && pauses.every((ms) => ms >= MINUTE_MS), String(pauses));
});

test('aggregator / early polls / among 500 quiet repositories, an own pull request does not wait for the round', async (t) => {
  const { github, openPull, pass, timeEvent } = await setUp(t, { repositories: MANY });
  for (const repository of MANY.slice(0, 3)) {
    await pass(41_000);
    openPull(repository);
    assertAtMost(await timeEvent('pull_request.opened', repository), 5_000);
  }
  assertWithinLimits(github);
});

for (const { count, latencyMs } of [
  { count: 500, latencyMs: 100 },
  { count: 100, latencyMs: 1_000 },
]) {
  test(`aggregator / early polls / writes to all but one of ${count} repositories keep the limits and do not starve it, at ${latencyMs} ms a request`, async (t) => {
    const timeRounds = async (isActive: boolean) => {
      const repositories = MANY.slice(0, count).toReversed();
      const { github, write, listPolls, pass, runtime } = await setUp(t, { repositories }, latencyMs);
      for (const repository of repositories.slice(0, 10)) github.openPull(repository);
      while (listPolls().length < 3 && runtime.monotonic() < HOUR_MS) {
        if (isActive) for (const repository of repositories.slice(0, -1)) write(repository);
        await pass(MINUTE_MS);
      }
      assertWithinLimits(github);
      return listPolls()[2] ?? Infinity;
    };
    assertAtMost(await timeRounds(true), 2 * (await timeRounds(false)));
  });
}
