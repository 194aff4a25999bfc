import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createReplayEvent } from '../../operator/events/replay.ts';
import { DeadLetters } from '../../operator/work/dead-letters.ts';
import type { EventData, MeshEvent } from '../../protocols/events/event.ts';
import type { EventId } from '../../protocols/ids.ts';
import { mergeRoutes } from '../../roles/orchestrator/routing/routes.ts';
import { getHeadToReview } from '../../roles/policy/review.ts';
import { pullRequestEvent } from '../fakes/events.ts';
import type { SimMesh } from '../fakes/sim-mesh.ts';
import { eventAbout, meshOf } from '../fakes/sim-orchestration.ts';
import { chanceOf } from './whole/chance.ts';

const REVIEWERS = [
  'code-review-general',
  'security-general',
  'architecture-general',
  'quality-assurance-general',
] as const;
/** Everything that a pull request is routed to, so that its events can settle. */
const OFFERS = [...REVIEWERS, 'deployment-general'];
const BEGAN = Date.parse('2026-01-02T03:00:00Z');

/** Returns a mesh with the default routes and two reviewing nodes. */
async function reviewing(): Promise<SimMesh> {
  const mesh = await meshOf({}, { routes: mergeRoutes([]) });
  for (const name of ['gen1', 'gen2']) await mesh.add(name, { roles: ['general'], offers: OFFERS });
  await mesh.advance(3_000);
  return mesh;
}

interface Told {
  readonly head: string;
  /** Seconds since the pull request was opened. */
  readonly at?: number;
  readonly base?: string;
  readonly facts?: EventData['facts'];
  readonly subject?: string;
}

/** Returns an event of a pull request as GitHub reports it. */
function pull(action: string, { head, at = 0, base = 'main', facts, subject = 'acme/app#7' }: Told): MeshEvent {
  const { data } = pullRequestEvent({ head: { ref: 'topic', sha: head }, base: { ref: base, sha: 'a' } });
  return eventAbout(subject, {
    kind: KINDS[action] ?? 'pr_updated',
    type: `com.github.pull_request.${action}`,
    time: new Date(BEGAN + at * 1_000).toISOString(),
    data: { ...data, action, ...(facts && { facts }) },
  });
}

const KINDS: Readonly<Record<string, MeshEvent['kind']>> = {
  opened: 'pr_created',
  ready_for_review: 'review_started',
  review_requested: 'review_started',
  labeled: 'pr_labeled',
};

/** Returns the heads that each reviewer has reviewed, according to the records. */
async function reviewed(mesh: SimMesh, ids: readonly EventId[]): Promise<Map<string, string[]>> {
  const heads = new Map<string, string[]>(REVIEWERS.map((general) => [general, []]));
  for (const id of ids) {
    const { event, tasks } = await mesh.story(id);
    for (const { general, state } of tasks) {
      if (state === 'done' && event) heads.get(general)?.push(getHeadToReview(event)?.head ?? 'none');
    }
  }
  return heads;
}

async function settleAll(mesh: SimMesh, ids: readonly EventId[]): Promise<void> {
  for (const id of ids) await mesh.settle(id, 600_000);
}

async function emitAll(mesh: SimMesh, events: readonly MeshEvent[]): Promise<EventId[]> {
  const ids: EventId[] = [];
  for (const event of events) ids.push(await mesh.emit(event));
  return ids;
}

test('reviews / once / another event with the same head adds no slot, and names the event that has it (W10)', async () => {
  const mesh = await reviewing();
  const asks = ['opened', 'review_requested', 'review_requested', 'ready_for_review', 'reopened'];
  const ids = await emitAll(
    mesh,
    asks.map((action, at) => pull(action, { head: 'a', at })),
  );
  await settleAll(mesh, ids);
  for (const general of REVIEWERS) assert.deepEqual((await reviewed(mesh, ids)).get(general), ['a'], general);
  const [, requested, , ready] = await Promise.all(ids.map((id) => mesh.story(id)));
  assert.deepEqual(requested?.distribution?.slots, []);
  assert.deepEqual(
    ready?.distribution?.reviewedFor?.map(({ general, eventId }) => [general, eventId]).sort(),
    [...REVIEWERS].sort().map((general) => [general, ids[0]]),
  );
});

test('reviews / once / if events are decided together, only the first one requests reviews', async () => {
  const mesh = await reviewing();
  await mesh.crash('orc');
  const asks = ['opened', 'review_requested'].map((action, at) => pull(action, { head: 'a', at }));
  const ids = await emitAll(mesh, asks);
  await mesh.restart('orc');
  await settleAll(mesh, ids);
  const [opened, requested] = await Promise.all(ids.map((id) => mesh.story(id)));
  assert.deepEqual(requested?.distribution?.slots, []);
  assert.ok(opened?.tasks.every(({ state }) => state === 'done'));
});

test('reviews / new commits / go to the nodes that reviewed the first ones, even much later, and a label goes to none', async () => {
  const mesh = await reviewing();
  const first = await mesh.emit(pull('opened', { head: 'a' }));
  await mesh.settle(first);
  const label = await mesh.settle(await mesh.emit(pull('labeled', { head: 'a', at: 1 })));
  assert.deepEqual([label.distribution?.rule, label.tasks], ['pull-request-updated', []]);
  const second = await mesh.emit(pull('synchronize', { head: 'b', at: 2 }));
  await mesh.settle(second);
  for (const heads of (await reviewed(mesh, [first, second])).values()) assert.deepEqual(heads, ['a', 'b']);
});

test('reviews / new commits / of several pushes that are still waiting, only the last one is reviewed', async () => {
  const mesh = await reviewing();
  for (const name of ['gen1', 'gen2']) mesh.general(name).behaviour.answer = { type: 'busy', retryAfterMs: 1_000 };
  const pushes = ['b', 'c'].map((head, i) => pull('synchronize', { head, at: i + 1 }));
  const ids = await emitAll(mesh, [pull('opened', { head: 'a' }), ...pushes]);
  await mesh.advance(3_000);
  for (const name of ['gen1', 'gen2']) mesh.general(name).behaviour.answer = undefined;
  await settleAll(mesh, ids);
  for (const heads of (await reviewed(mesh, ids)).values()) assert.deepEqual(heads, ['c']);
  const [opened] = await Promise.all(ids.map((id) => mesh.story(id)));
  const review = opened?.tasks.find(({ general }) => general === 'code-review-general');
  assert.equal(review?.state, 'superseded');
  assert.ok(review.superseded && ids.slice(1).includes(review.superseded.by));
});

test('reviews / another base / gets a new review of the same head (W10)', async () => {
  const mesh = await reviewing();
  const moved = pull('edited', { head: 'a', base: 'next', at: 1, facts: { oldBase: 'main' } });
  const ids = await emitAll(mesh, [pull('opened', { head: 'a' }), moved]);
  await settleAll(mesh, ids);
  for (const heads of (await reviewed(mesh, ids)).values()) assert.deepEqual(heads, ['a', 'a']);
});

test('reviews / a general that comes later / reviews the head once, though two events waited for it', async () => {
  const mesh = await meshOf({}, { routes: mergeRoutes([]) });
  const asks = ['opened', 'ready_for_review'].map((action, at) => pull(action, { head: 'a', at }));
  const ids = await emitAll(mesh, asks);
  await mesh.advance(2_000);
  await mesh.add('gen', { roles: ['general'], offers: OFFERS });
  await mesh.advance(30_000);
  for (const heads of (await reviewed(mesh, ids)).values()) assert.deepEqual(heads, ['a']);
});

test('reviews / a dead letter / can be requested again, and then a retry is unnecessary', async () => {
  const mesh = await reviewing();
  const fail = { code: 'internal', message: 'no', final: true };
  for (const name of ['gen1', 'gen2']) Object.assign(mesh.general(name).behaviour, { failures: 9, failure: fail });
  const first = await mesh.emit(pull('review_requested', { head: 'a' }));
  await mesh.until('it died', async () => (await mesh.story(first)).tasks.some(({ state }) => state === 'dead'));
  for (const name of ['gen1', 'gen2']) mesh.general(name).behaviour.failures = 0;
  const second = await mesh.emit(pull('review_requested', { head: 'a', at: 1 }));
  const isDone = async () => (await mesh.story(second)).tasks.some(({ state }) => state === 'done');
  await mesh.until('the second did it', isDone);
  const { boot, disk, runtime } = mesh.node('orc');
  const logs = { journal: boot.replica, tables: disk, runtime };
  await new DeadLetters({ ...logs, findEvent: async () => first }).retry(first);
  const state = async () => (await mesh.story(first)).tasks[0]?.state;
  await mesh.until('it is needless', async () => (await state()) === 'superseded');
  assert.deepEqual((await reviewed(mesh, [first, second])).get('code-review-general'), ['a']);
});

test('reviews / a replay, and a request in a member’s comment / cause another review of the head', async () => {
  const mesh = await reviewing();
  const first = await mesh.emit(pull('opened', { head: 'a' }));
  await mesh.advance(10_000);
  const { event } = await mesh.story(first);
  assert.ok(event);
  const issue = { number: 7, title: '', body: '', url: '', state: 'open', author: 'dana', labels: [], comments: 1 };
  const comment = { id: 1, body: '/mindmesh review', author: 'octocat', url: '' };
  const asked = eventAbout('acme/app#7', {
    kind: 'pr_commented',
    type: 'com.github.issue_comment.created',
    data: { issue: { ...issue, isPullRequest: true }, comment },
  });
  const ids = [await mesh.emit(createReplayEvent(event, { unique: 'again' })), await mesh.emit(asked)];
  await mesh.advance(20_000);
  for (const id of ids) {
    const { tasks, distribution } = await mesh.story(id);
    const done = tasks.filter(({ state }) => state === 'done').map(({ general }) => general);
    for (const general of REVIEWERS) assert.ok(done.includes(general), `${general}: ${distribution?.rule}`);
  }
  const [{ review } = {}] = await mesh.records(asked.id, 'distribution');
  assert.equal(review?.head, 'a', 'the comment does not name it');
});

const ASKING = ['review_requested', 'ready_for_review', 'reopened', 'labeled'] as const;

/** Returns pushes, some of them back to an earlier head, and other events of a pull request between them. */
function history(seed: number): { readonly events: readonly MeshEvent[]; readonly last: string } {
  const chance = chanceOf(seed);
  const events: MeshEvent[] = [pull('opened', { head: 'a' })];
  let head = 'a';
  for (let at = 1; at <= 9; at++) {
    const next = chance.percent(45) ? chance.pick(['a', 'b', 'c', 'd']) : head;
    const action = next === head ? chance.pick(ASKING) : 'synchronize';
    events.push(pull(action, { head: next, at, ...(next !== head && { facts: { before: head, after: next } }) }));
    head = next;
  }
  return { events, last: head };
}

for (let seed = 1; seed <= 12; seed++) {
  test(`reviews / any history, order of arrival, restart and partition / the last head is reviewed once by each general, seed ${seed}`, async () => {
    const chance = chanceOf(seed).fork('arrival');
    const mesh = await reviewing();
    await mesh.add('orc2', { roles: ['orchestrator'] });
    const { events, last } = history(seed);
    const waiting = [...events];
    const ids: EventId[] = [];
    while (waiting.length > 0) {
      // A delivery may be overtaken by a few others.
      const [event] = waiting.splice(chance.whole(0, Math.min(2, waiting.length - 1)), 1);
      if (event) ids.push(await mesh.emit(event, chance.percent(70) ? 'agg' : 'orc2'));
      const isBusy = chance.percent(40);
      for (const name of ['gen1', 'gen2']) {
        mesh.general(name).behaviour.answer = isBusy ? { type: 'busy', retryAfterMs: 500 } : undefined;
      }
      if (chance.percent(60)) await mesh.advance(chance.whole(0, 2_500));
      if (chance.percent(10)) {
        await mesh.crash('orc');
        await mesh.restart('orc');
      }
      // Alone, it considers itself the owner of everything, while the others continue without it.
      if (chance.percent(15)) mesh.cut('orc2');
      else if (chance.percent(50)) await mesh.mend('orc2');
    }
    await mesh.mend('orc2');
    for (const name of ['gen1', 'gen2']) mesh.general(name).behaviour.answer = undefined;
    await mesh.advance(120_000);
    for (const [general, heads] of await reviewed(mesh, ids)) {
      assert.equal(heads.filter((head) => head === last).length, 1, `${general}: ${heads} of ${last}`);
      assert.equal(new Set(heads).size, heads.length, `${general}: ${heads}`);
    }
  });
}
