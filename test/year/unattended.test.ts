// Real nodes on a fast clock. The operator reads only the chat, and is slow to do what it says.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { TABLES } from '../../protocols/tables/tables.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../protocols/time.ts';
import { runUntil } from './fast-clock.ts';
import { startInstall } from './install.ts';

const mesh = await startInstall();
const { ops, gate, edge } = mesh;
after(() => mesh.end());

type Pull = Awaited<ReturnType<typeof mesh.openPull>>;
const pulls: Pull[] = [];
const HEALTH = /^(mindmesh \w+|Still open|Resolved|No longer reported): /;
const listHealth = () => mesh.slack.messages().filter(({ title }) => HEALTH.test(title));
const listTitles = (pattern: RegExp) =>
  listHealth().flatMap(({ title }) => (pattern.test(title) ? HEALTH.exec(title)?.[1] : []));

async function openPull(): Promise<Pull> {
  const pull = await mesh.openPull();
  await mesh.lab.deliveries.idle();
  pulls.push(pull);
  return pull;
}

async function review(): Promise<void> {
  const { hasPassed, countComments } = await openPull();
  await runUntil(`a review on day ${mesh.today()}`, async () => (await hasPassed()) && (await countComments()).remarks);
}

/** Replaces the Pod on each day that is not skipped, and stays long enough for a problem to be posted. */
async function liveUntil(last: number, stride = 1): Promise<void> {
  while (mesh.today() < last) {
    await mesh.skipTo(Math.min(last, mesh.today() + stride));
    await mesh.replacePod();
    await mesh.skip(20 * MINUTE_MS);
  }
}

/** What the operator knows how to do, by the words of a fix. */
const ACTIONS: readonly [RegExp, (match: string[]) => Promise<unknown>][] = [
  [/Write a valid key into \S+\/(github|model)\./, ([, name]) => mesh.updateSecret(name as 'github' | 'model')],
  [/cluster edge has no running node.*Start a node there/s, () => mesh.start(edge).then(mesh.connect)],
  [/generals that no live node runs/, () => mesh.replacePod()],
  [/mindmesh dlq retry --cause/, () => ops.cli('dlq', 'retry', '--all')],
];
let read = 0;

/** Follows the new messages, until every head has passed and every problem is closed. */
async function followChat(): Promise<void> {
  const done = new Set<unknown>();
  for (let hours = 0; hours < 36; hours += 2) {
    const unread = listHealth().slice(read);
    read += unread.length;
    for (const [pattern, act] of ACTIONS) {
      const match = unread.map(({ text }) => pattern.exec(text)).find(Boolean);
      if (match && !done.has(act)) await act(match).then(() => done.add(act));
    }
    await mesh.skip(2 * HOUR_MS);
    const until = Date.now() + MINUTE_MS;
    await runUntil('a minute', () => Date.now() > until);
    const isClosed = listTitles(/^mindmesh /).length === listTitles(/^(Resolved|No longer)/).length;
    const isReviewed = (await Promise.all(pulls.map(({ hasPassed }) => hasPassed()))).every(Boolean);
    if (isClosed && isReviewed && (await ops.json('status')).concerns.length === 0) return;
  }
  const checks = await Promise.all(pulls.map(async ({ listChecks }) => (await listChecks())[0]));
  assert.fail([...listHealth().map(({ title }) => title), ...checks, await ops.text('status')].join('\n'));
}

async function countRows(): Promise<Map<string, number>> {
  const { tables } = ops.core.store;
  return new Map(await Promise.all(TABLES.map(async (name) => [name, (await tables.range(name)).length] as const)));
}

describe('year / a mesh that nobody attends', () => {
  let hasFailed = false;
  /** Each continues where the last one has ended. */
  const stage = (name: string, run: () => Promise<void>) =>
    test(name, async () => {
      assert.ok(!hasFailed, 'an earlier stage has failed');
      hasFailed = true;
      await run();
      hasFailed = false;
    });

  for (const day of [10, 20, 30]) {
    stage(`until day ${day}, rolling restarts post no health message`, async () => {
      await review();
      await liveUntil(day - 1);
      for (const node of [gate, edge, ops]) {
        await mesh.stop(node);
        await mesh.start(node);
        await mesh.connect();
      }
      await liveUntil(day);
      assert.deepEqual(listHealth(), []);
    });
  }

  for (const [service, problem] of [
    ['github', /GitHub rejects the key/],
    ['model', /model provider .* rejects the key/],
  ] as const) {
    stage(`the key of ${service} is rejected for five days`, async () => {
      mesh.keys[service] = `the-second-key-of-${service}`;
      await openPull();
      await liveUntil(mesh.today() + 5);
      assert.equal(listTitles(problem)[0], 'mindmesh error');
    });

    stage(`the key of ${service} is rejected for five more`, async () => {
      await liveUntil(mesh.today() + 5);
      assert.equal(await pulls.at(-1)?.hasPassed(), false);
      assert.match(listTitles(problem).join(), /^mindmesh error(,Still open){1,3}$/);
    });

    stage(`a new key of ${service} brings the review back`, async () => {
      await followChat();
      assert.equal(listTitles(problem).at(-1), service === 'model' ? 'No longer reported' : 'Resolved');
    });
  }

  stage('without generals a pull request gets a pending check, and its review when they return', async () => {
    await mesh.removePod();
    const { listChecks } = await openPull();
    await runUntil('the check', async () => /^pending: .*no reviewer is available/.test(String(await listChecks())));
    for (let days = 0; days < 16; days += 4) await mesh.skip(4 * DAY_MS);
    await followChat();
  });

  stage('the joined cluster is away for two months, and returns without an invite', async () => {
    await mesh.stop(edge);
    await liveUntil(mesh.today() + 60, 6);
    await review();
    await followChat();
    assert.match(listTitles(/cluster edge/).join(), /^mindmesh warning(,Still open){1,3},Resolved$/);
  });

  stage('the whole mesh is off for a month, and then reviews what it has missed', async () => {
    await review();
    await mesh.removePod();
    for (const node of [edge, gate, ops]) await mesh.stop(node);
    await mesh.skip(DAY_MS);
    await openPull();
    await mesh.skip(30 * DAY_MS);
    for (const node of [edge, gate, ops]) await mesh.start(node);
    await mesh.replacePod();
    await followChat();
  });

  let rows = new Map<string, number>();
  stage('three quiet months pass', async () => {
    await liveUntil(276, 10);
    rows = await countRows();
  });

  stage('in another 90 days no table grows', async () => {
    await liveUntil(366, 10);
    // The Pod with the lowest peer id stays, and may be a recent one.
    const grown = [...(await countRows())].filter(([name, count]) => count > (rows.get(name) ?? 0) + 2);
    assert.deepEqual(
      grown.map(([name, count]) => `${name}: ${rows.get(name)} to ${count}`),
      [],
    );
  });

  stage('after a year each head has one verdict, summary and remark, and each problem is closed', async () => {
    await review();
    await followChat();
    for (const { number, listChecks, countComments } of pulls) {
      const states = (await listChecks()).map((each) => each.split(':')[0]).reverse();
      assert.doesNotMatch(states.join(), /success,(?!success)/, 'a head was reviewed again');
      assert.deepEqual({ number, ...(await countComments()) }, { number, summaries: 1, remarks: 1 });
    }
  });
});
