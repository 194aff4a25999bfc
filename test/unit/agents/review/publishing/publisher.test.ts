import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import type { EffectKind } from '../../../../../roles/ports/effects.ts';
import { type Door, unclear } from '../../../../fakes/effect-world.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { ManualClock } from '../../../../fakes/manual-runtime.ts';
import { MemoryDisk } from '../../../../fakes/memory-disk.ts';
import { distributionRecord, eventId, eventRecord, settledRecord } from '../../../../fakes/records.ts';
import { asks, PullWorld, reviewNode, says } from '../../../../fakes/review-node.ts';
import { FAULT, HEADS } from '../../../../fakes/reviews.ts';

const [FIRST, SECOND] = HEADS;
const SMALL = { ...FAULT, severity: 'low', title: 'No test', line: undefined, where: undefined } as const;
const GATHERED = 1_000;

async function begun(options: Partial<Parameters<typeof reviewNode>[1]> = {}, generals = ['security', 'code-review']) {
  const clock = options.clock ?? new ManualClock();
  const world = options.world ?? new PullWorld();
  const node = await reviewNode('a', { clock, world, ...options });
  await node.publisher.start();
  await asks(node, 1, generals);
  return { clock, world, node };
}

test('review / waits for the last reviewer, then writes one review and one summary', async () => {
  const { clock, world, node } = await begun();
  await says(node, 1, 'security');
  await clock.advance(GATHERED);
  assert.deepEqual([world.texts('review').length, world.texts('comment').length], [0, 0]);
  await says(node, 1, 'code-review', { findings: [{ ...FAULT, title: 'Timing' }, SMALL] }, true);
  await clock.advance(GATHERED);
  const [review = '', ...reviews] = world.texts('review');
  assert.match(review, /^New findings in the code: 1 high\.\n\n\*\*High: Compares with ==\*\*/);
  const [summary = '', ...summaries] = world.texts('comment');
  assert.match(summary, /^### 2 findings, 1 serious/);
  assert.deepEqual([reviews, summaries], [[], []]);
});

test('review / stops waiting for a reviewer whose service goes down during the wait', async () => {
  const { clock, world, node } = await begun();
  const reviewer = { name: 'code-review-general', running: 0, queued: 0, capacity: 2, failureRate: 0 };
  node.load.push(reviewer);
  await says(node, 1, 'security');
  await clock.advance(120_000);
  assert.equal(world.texts('comment').length, 0);
  node.load[0] = { ...reviewer, rest: { since: 0, retryAt: 0, service: 'endpoint' } };
  await clock.advance(20_000);
  assert.equal(world.texts('comment').length, 1);
});

test('review / writes nothing without findings', async () => {
  const { clock, world, node } = await begun();
  await says(node, 1, 'security', { findings: [] });
  await says(node, 1, 'code-review', { findings: [] }, true);
  await clock.advance(GATHERED);
  assert.deepEqual([world.texts('review'), world.texts('comment')], [[], []]);
});

test('review / a later commit settles a remark: its thread is resolved, and the summary says so in its place', async () => {
  const { clock, world, node } = await begun({}, ['security']);
  await says(node, 1, 'security', {}, true);
  await clock.advance(GATHERED);
  const [{ body = '' } = {}] = world.written.review.items;
  const remark = String(Object(body).comments[0].remark);
  const thread = { isResolved: false, isAnswered: false, path: 'src/login.ts', line: 2, head: FIRST, text: '' };
  world.threads.push({ id: 'PRRT_1', remark, ...thread });
  world.pull.head = { ref: 'work', sha: SECOND };
  await asks(node, 2, ['security']);
  await says(node, 2, 'security', { head: SECOND, findings: [], settled: [remark] }, true);
  await clock.advance(GATHERED);
  assert.deepEqual(
    world.resolved.items.map(({ body: spec }) => spec),
    [{ thread: 'PRRT_1' }],
  );
  assert.deepEqual([world.texts('review').length, world.texts('comment').length], [1, 1]);
  assert.match(world.texts('comment')[0] ?? '', /^### All findings are addressed/);
});

test('review / a fixed remark whose thread cannot be resolved gets one note, also after a restart', async () => {
  const options = { kinds: ['comment', 'review', 'remark-note'] as const, disk: new MemoryDisk() };
  const { clock, world, node } = await begun(options, ['security']);
  await says(node, 1, 'security', {}, true);
  await clock.advance(GATHERED);
  const remark = String(Object(world.written.review.items[0]?.body).comments[0].remark);
  const thread = { isResolved: false, isAnswered: false, path: 'src/login.ts', line: 2, head: FIRST, text: '' };
  world.threads.push({ id: 'PRRT_1', remark, ...thread });
  world.pull.head = { ref: 'work', sha: SECOND };
  await asks(node, 2, ['security']);
  await says(node, 2, 'security', { head: SECOND, findings: [], settled: [remark] }, true);
  await clock.advance(GATHERED);
  await node.publisher.stop();
  const restarted = await reviewNode('a', { clock, world, ...options });
  await restarted.publisher.start();
  await asks(restarted, 3, ['security']);
  await says(restarted, 3, 'security', { head: SECOND, findings: [SMALL] }, true);
  await clock.advance(GATHERED);
  assert.match(world.texts('comment').join(), /No test/);
  assert.deepEqual(world.notes, [{ remark, text: '✅ **Resolved.**' }]);
});

test('review / a review that requested changes is dismissed once they are made', async () => {
  const kinds = ['comment', 'review', 'dismissal'] as const;
  const { clock, world, node } = await begun({ kinds }, ['security']);
  await says(node, 1, 'security', {}, true);
  await clock.advance(GATHERED);
  const [{ id, body } = {}] = world.written.review.items;
  assert.equal(Object(body).verdict, 'request-changes');
  world.pull.head = { ref: 'work', sha: SECOND };
  await asks(node, 2, ['security']);
  const settled = [String(Object(body).comments[0].remark)];
  await says(node, 2, 'security', { head: SECOND, findings: [], settled }, true);
  await clock.advance(GATHERED);
  assert.deepEqual(
    world.dismissed.items.map(({ body: spec }) => Object(spec).review),
    [String(id)],
  );
});

const CHECKS = { title: 'Deployment', ofChecks: true, least: 'medium', onLines: false } as const;
const UNIT = { severity: 'medium', title: '`unit` failed', detail: '', where: 'unit' } as const;

test('review / a failed check causes no post, and a passed one costs no request', async () => {
  const { clock, world, node } = await begun({}, ['deployment']);
  const fields = { engine: 'offline-rules', note: CHECKS } as const;
  await says(node, 1, 'deployment', { findings: [], ...fields }, true);
  await clock.advance(GATHERED);
  assert.deepEqual(world.forge.asked, []);
  for (const [number, findings] of [
    [2, [UNIT]],
    [3, []],
  ] as const) {
    await asks(node, number, ['deployment']);
    await says(node, number, 'deployment', { findings, ...fields }, true);
    await clock.advance(GATHERED);
    assert.deepEqual([world.texts('comment'), world.texts('review')], [[], []]);
  }
});

test('review / a failed check whose event names only the branch causes no post either', async () => {
  const { clock, world, node } = await begun({}, ['security']);
  await says(node, 1, 'security', { findings: [] }, true);
  const status = { id: eventId(2), type: 'com.github.status', kind: 'check_completed' } as const;
  const event = { ...pullRequestEvent({}, status), subject: 'acme/app@refs/heads/page-limit', data: {} };
  await node.replica.append({ ...eventRecord(2), event });
  const candidates = [{ peer: node.peer, cluster: 'prod-us', score: 1, rank: 0, reason: 'free' }];
  const slots = [{ slot: buildSlotId('deployment-general'), general: 'deployment-general', candidates }];
  await node.replica.append(distributionRecord(2, [], { subject: event.subject, slots }));
  const note = { ...CHECKS, subject: 'acme/app#7' };
  await says(node, 2, 'deployment', { findings: [UNIT], engine: 'offline-rules', note }, true);
  await clock.advance(GATHERED);
  assert.deepEqual(world.texts('comment'), []);
});

const SUITE = { type: 'com.github.check_suite.completed', kind: 'check_completed' } as const;
const PASSED = { findings: [], engine: 'offline-rules', note: CHECKS } as const;

test('review / the last review and the end of its event are published in one pass', async () => {
  const requestsWith = async (pauseMs: number) => {
    const { clock, world, node } = await begun({}, ['security']);
    await says(node, 1, 'security');
    if (pauseMs > 0) {
      await clock.advance(pauseMs);
      await node.replica.append(settledRecord(1));
    }
    await clock.advance(GATHERED);
    assert.equal(world.texts('comment').length, 1);
    return world.forge.asked;
  };
  assert.deepEqual(await requestsWith(50), await requestsWith(0));
});

test('review / a check suite does not change the summary', async () => {
  const { clock, world, node } = await begun({}, ['security']);
  await says(node, 1, 'security', {}, true);
  await clock.advance(GATHERED);
  const [asked, summaries] = [world.forge.asked.length, world.texts('comment')];
  await asks(node, 2, ['deployment'], SUITE);
  await says(node, 2, 'deployment', PASSED, true);
  await clock.advance(GATHERED);
  assert.equal(world.forge.asked.length, asked);
  await asks(node, 3, ['deployment'], SUITE);
  await says(node, 3, 'deployment', { ...PASSED, findings: [UNIT] }, true);
  await clock.advance(GATHERED);
  assert.deepEqual([summaries.length, world.texts('comment')], [1, summaries]);
});

test('review / a resolved thread that waited for the result of a check suite is published with it', async () => {
  const { clock, world, node } = await begun({}, ['security']);
  await says(node, 1, 'security', {}, true);
  await clock.advance(GATHERED);
  const [{ body = '' } = {}] = world.written.review.items;
  const remark = String(Object(body).comments[0].remark);
  const thread = {
    isResolved: true,
    resolvedBy: 'alice',
    isAnswered: false,
    path: 'src/login.ts',
    line: 2,
    head: FIRST,
    text: '',
  };
  world.threads.push({ id: 'PRRT_1', remark, ...thread });
  const before = world.texts('comment');
  await asks(node, 2, ['deployment'], SUITE);
  await asks(node, 3, [], { type: 'com.github.pull_request_review_thread.resolved', kind: 'pr_updated' });
  await node.replica.append(settledRecord(3));
  await clock.advance(GATHERED);
  assert.deepEqual(world.texts('comment'), before);
  await says(node, 2, 'deployment', PASSED, true);
  await clock.advance(GATHERED);
  assert.match(before.join(), /^### 1 serious finding/);
  assert.match(world.texts('comment').join(), /^### No open findings/);
});

const SILENT = [
  { id: 'is closed by now', pull: { state: 'closed' } },
  { id: 'is locked', pull: { locked: true } },
  { id: 'has a newer commit, which nobody has reviewed', pull: { head: { ref: 'work', sha: SECOND } } },
] as const;
for (const { id, pull } of SILENT) {
  test(`review / a pull request that ${id} gets nothing`, async () => {
    const { clock, world, node } = await begun({}, ['security']);
    Object.assign(world.pull, pull);
    await says(node, 1, 'security', {}, true);
    await clock.advance(GATHERED);
    assert.deepEqual([world.texts('review'), world.texts('comment')], [[], []]);
  });
}

test('review / findings at a replaced commit are published with the next one, on their new lines', async () => {
  const { clock, world, node } = await begun({}, ['security']);
  world.pull.head = { ref: 'work', sha: SECOND };
  await says(node, 1, 'security', {}, true);
  await asks(node, 2, ['security']);
  await says(node, 2, 'security', { head: SECOND, findings: [] }, true);
  await clock.advance(GATHERED);
  assert.match(world.texts('review').join(), /Compares with ==/);
});

const MAY: readonly { id: string; kinds: readonly EffectKind[]; where: 'comment' | 'review' }[] = [
  { id: 'comments', kinds: ['comment'], where: 'comment' },
  { id: 'reviews', kinds: ['review'], where: 'review' },
];
for (const { id, kinds, where } of MAY) {
  test(`review / with ${id} alone everything is written there, late findings too`, async () => {
    const { clock, world, node } = await begun({ kinds });
    await says(node, 1, 'security');
    await clock.advance(1_000_000);
    assert.match(world.texts(where).join(), /Compares with ==/);
    await says(node, 1, 'code-review', { findings: [SMALL] }, true);
    await clock.advance(GATHERED);
    assert.equal(world.texts(where).length, 1);
    assert.match(world.texts(where)[0] ?? '', /Compares with ==.*No test/s);
  });
}

test('review / while GitHub is unavailable it waits and reports that, then writes once', async () => {
  let isAway = true;
  const door: Door = { pass: async (_what, act) => (isAway ? Promise.reject(unclear()) : act()) };
  const { clock, world, node } = await begun({ door }, ['security']);
  await says(node, 1, 'security', {}, true);
  await clock.advance(60_000);
  assert.match(node.publisher.problem?.text ?? '', /^cannot post the review of acme\/app#7: GitHub is unavailable/);
  isAway = false;
  await clock.advance(600_000);
  assert.equal(node.publisher.problem, undefined);
  assert.deepEqual([world.texts('review').length, world.texts('comment').length], [1, 1]);
});

test('review / another node takes over if one is gone, and writes nothing twice', async () => {
  for (const gone of [0, 1, undefined]) {
    const [clock, world] = [new ManualClock(), new PullWorld()];
    const writers = ['a', 'b'];
    const nodes = await Promise.all(writers.map((name) => reviewNode(name, { clock, world, writers })));
    for (const node of nodes) {
      await node.publisher.start();
      await asks(node, 1, ['security']);
    }
    if (gone !== undefined) await nodes[gone]?.publisher.stop();
    for (const node of nodes) await says(node, 1, 'security', {}, true);
    await clock.advance(120_000);
    assert.deepEqual([world.texts('review').length, world.texts('comment').length], [1, 1], `${gone}`);
  }
});

/** Requests of the whole: each may be the last that a process makes. */
const REQUESTS = 8;
for (let request = 1; request <= REQUESTS; request++) {
  test(`review / killed in its request ${request}, before or after it was heard: the next boot ends with one review and one summary`, async () => {
    for (const isHeard of [true, false]) {
      let left = request;
      const door: Door = {
        pass: async (_what, act) => {
          left -= 1;
          if (left > 0) return act();
          if (left === 0 && isHeard) act();
          return new Promise<never>(() => {});
        },
      };
      const { clock, world, node } = await begun({ door }, ['security']);
      await says(node, 1, 'security', {}, true);
      await clock.advance(GATHERED);
      const next = await reviewNode('a', { clock, world, disk: node.disk.crash() });
      await next.publisher.start();
      await clock.advance(GATHERED);
      assert.deepEqual([world.texts('review').length, world.texts('comment').length], [1, 1]);
    }
  });
}

test('review / killed after a summary that was planned before the last review: the next boot adds that review', async () => {
  const answer = Promise.withResolvers<void>();
  const door: Door = { pass: (_what, act) => answer.promise.then(act) };
  const { clock, world, node } = await begun({ door, kinds: ['comment'] });
  await says(node, 1, 'security');
  await clock.advance(1_000_000);
  await says(node, 1, 'code-review', { findings: [SMALL] }, true);
  answer.resolve();
  await clock.advance(1);
  assert.match(world.texts('comment').join(), /^### 1 serious finding/);
  await node.publisher.stop();
  const next = await reviewNode('a', { clock, world, kinds: ['comment'], disk: node.disk.crash() });
  next.publisher.start();
  await clock.advance(GATHERED);
  assert.match(world.texts('comment').join(), /^### 2 findings/);
  assert.equal(world.texts('comment').length, 1);
});

test('review / a boot that finds the summary up to date asks GitHub nothing', async () => {
  const { clock, world, node } = await begun({}, ['security']);
  await says(node, 1, 'security', {}, true);
  await clock.advance(GATHERED);
  const asked = world.forge.asked.length;
  const next = await reviewNode('a', { clock, world, disk: node.disk.crash() });
  next.publisher.start();
  await clock.advance(GATHERED);
  assert.equal(world.forge.asked.length, asked);
});

test('review / a boot pauses while it reads a busy day, and still finds the outdated summary behind it', async () => {
  const { clock, world, node } = await begun({}, ['security']);
  await node.publisher.stop();
  await says(node, 1, 'security', {}, true);
  for (let number = 2; number <= 200; number++)
    await node.replica.append(eventRecord(number, {}, { subject: 'acme/app' }));
  await clock.advance(GATHERED);
  const next = await reviewNode('a', { clock, world, disk: node.disk.crash() });
  next.publisher.start();
  await clock.advance(1);
  assert.equal(world.texts('comment').length, 0);
  await clock.advance(GATHERED);
  assert.equal(world.texts('comment').length, 1);
});
