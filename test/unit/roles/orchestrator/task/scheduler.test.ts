import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildEventId, buildSlotId, type EventId, type PeerId } from '../../../../../protocols/ids.ts';
import { LEASE_MS, type Offer, type OfferReply } from '../../../../../protocols/work/dispatch.ts';
import { ClusterView } from '../../../../../roles/orchestrator/cluster-view.ts';
import { TaskScheduler } from '../../../../../roles/orchestrator/task/scheduler.ts';
import type { Task } from '../../../../../roles/replica/tables/event-history.ts';
import { cardOf, peerNamed } from '../../../../fakes/cards.ts';
import { MemoryTables } from '../../../../fakes/journal.ts';
import { manualRuntime, settled } from '../../../../fakes/manual-runtime.ts';
import { memberOf } from '../../../../fakes/members.ts';
import { silentMeter } from '../../../../fakes/runtime-lite.ts';
import { eventOf } from '../samples.ts';

const GENERAL = 'triage-general';
const SLOT = buildSlotId(GENERAL);
const A = peerNamed('a');
const B = peerNamed('b');
const SUBJECT = 'acme/app#1';
const CAPACITY = 10;

/** A scheduler and two nodes that offer one general. The test answers the offers. */
async function setUp(eventBy: () => Promise<MeshEvent | undefined> = async () => eventOf()) {
  const runtime = { ...manualRuntime(), random: () => 0.999 };
  const asked: {
    to: PeerId;
    number: number;
    permission?: string;
    after?: EventId;
    answer: (reply: OfferReply) => Promise<void>;
  }[] = [];
  const dispatcher = {
    offer: (to: PeerId, { number, actorPermission: permission, after }: Offer) =>
      new Promise<OfferReply>((resolve) => {
        const answer = async (reply: OfferReply) => {
          resolve(reply);
          await settled();
        };
        asked.push({ to, number, permission, after, answer });
      }),
    note: () => {},
  };
  const roster = {
    current: ['a', 'b'].map((name) => memberOf(name, { offers: [GENERAL] })),
    reads: 0,
    members() {
      this.reads++;
      return this.current;
    },
    onChange: () => {},
  };
  const clusterView = new ClusterView(cardOf('orc'), { tables: new MemoryTables(), roster, runtime });
  await clusterView.start();
  const taken = new Set<string>();
  const none = () => {};
  const replanned: EventId[] = [];
  const replan = (id: EventId) => void replanned.push(id);
  const hooks = {
    replan,
    deadLetter: none,
    supersede: none,
    isHeldBack: (_general: string, subject: string) => taken.has(subject),
  };
  const scheduler = new TaskScheduler({
    clusterView,
    dispatcher,
    runtime,
    meter: silentMeter,
    loadEvent: eventBy,
    getActorPermission: () => 'write',
    ...hooks,
  });
  const update = async (number: number, ranked: readonly PeerId[], fields: Partial<Task> = {}, subject = SUBJECT) => {
    const assignment = { eventId: idOf(number), subject, number, deadline: 1e15 };
    scheduler.update(assignment, taskOf(ranked, fields), {
      deadlines: () => ({ giveUpAt: 1e9, abandonAt: 1e9, lastChanceMs: 0 }),
    });
    await settled();
  };
  const announce = async (...names: string[]) => {
    roster.current = names.map((name) => memberOf(name, { offers: [GENERAL] }));
    clusterView.refresh();
    scheduler.wake();
    await settled();
  };
  return {
    announce,
    clusterView,
    roster,
    runtime,
    scheduler,
    taken,
    asked,
    replanned,
    update,
    said: () => asked.map(({ to, number }) => [number, to]),
  };
}

function idOf(number: number): EventId {
  return buildEventId('github', String(number));
}

function taskOf(ranked: readonly PeerId[], fields: Partial<Task>): Task {
  const candidates = ranked.map((peer, rank) => ({ peer, cluster: 'prod-us', score: 1, rank, reason: 'free' }));
  const plan = { slot: SLOT, general: GENERAL, candidates };
  const untouched = { state: 'offered', attempts: [], handedBack: [], effects: [], round: 0 } as const;
  return { slot: SLOT, general: GENERAL, plan, ...untouched, ...fields };
}

const BUSY = { type: 'busy', retryAfterMs: 1_000 } as const;

test('orchestrator / task scheduler / an offer has the recorded permission of the actor', async () => {
  const { asked, update } = await setUp();
  await update(1, [A]);
  assert.equal(asked[0]?.permission, 'write');
});

test('orchestrator / task scheduler / after a refusal no other node is asked before earlier tasks have had their turn', async () => {
  const { asked, update, said } = await setUp();
  await update(2, [A, B]);
  await update(1, [A, B]);
  assert.deepEqual(said(), [[2, A]]);
  await asked[0]?.answer(BUSY);
  assert.equal(asked[1]?.number, 1);
});

test('orchestrator / task scheduler / a task that waits for room goes before a later one of its subject', async () => {
  const { asked, update, said } = await setUp();
  await update(1, [A]);
  await asked[0]?.answer(BUSY);
  await update(2, [A, B]);
  assert.deepEqual(said(), [[1, A]]);
});

test('orchestrator / task scheduler / an offer names the earlier task, also if that is handed back before it is sent (W2)', async () => {
  const { asked, update } = await setUp();
  await update(1, [A]);
  await asked[0]?.answer({ type: 'accept' });
  await Promise.all([update(2, [A]), update(1, [A], { handedBack: [A] })]);
  assert.deepEqual([asked[1]?.number, asked[1]?.after], [2, idOf(1)]);
});

test('orchestrator / task scheduler / a task that needs a new decision goes before later ones', async () => {
  const { replanned, update, said } = await setUp();
  await update(1, [peerNamed('away')]);
  await update(2, [A, B]);
  assert.deepEqual(replanned, [idOf(1)]);
  assert.deepEqual(said(), []);
  await update(1, [peerNamed('away'), A]);
  assert.deepEqual(said(), [[1, A]]);
});

test('orchestrator / task scheduler / a task whose only ranked node went silent goes before later ones', async () => {
  const { runtime, update, said } = await setUp();
  const away = peerNamed('away');
  await update(1, [away], { state: 'accepted', accepted: { by: away, at: 1 } });
  await update(2, [A, B]);
  await runtime.advance(LEASE_MS + 1);
  await update(1, [away, A], { state: 'accepted', accepted: { by: away, at: 1 } });
  assert.deepEqual(
    said().filter(([, to]) => to !== away),
    [[1, A]],
  );
});

test('orchestrator / task scheduler / a task that waits for a node that has recovered goes before later ones', async () => {
  const { announce, update, said } = await setUp();
  await announce('a');
  const { plan } = taskOf([peerNamed('away')], {});
  const paused = { peer: A, cluster: 'prod-us', score: 0, reason: 'backing off after failures' };
  const failed = { code: 'model-unavailable', message: 'it is down', at: 2, away: 'model' };
  await update(1, [], {
    plan: { ...plan, candidates: [...plan.candidates, paused] },
    state: 'failed',
    attempts: [{ by: A, number: 1, startedAt: 1, failed }],
  });
  await update(2, [A]);
  assert.deepEqual(said(), []);
});

test('orchestrator / task scheduler / a reminder names the earlier task, also while that is offered to another node', async () => {
  const { update, asked, said } = await setUp();
  await update(1, [A]);
  await update(2, [A, B], { state: 'accepted', accepted: { by: B, at: 1 } });
  assert.deepEqual(said(), [
    [1, A],
    [2, B],
  ]);
  assert.equal(asked[1]?.after, idOf(1));
});

test('orchestrator / task scheduler / a task that no available node may run blocks nobody', async () => {
  const { update, said } = await setUp();
  await update(1, [peerNamed('away')]);
  await update(2, [A, B]);
  // The task is decided again, without another ranked node.
  await update(1, [peerNamed('away')]);
  assert.deepEqual(said(), [[2, A]]);
});

test('orchestrator / task scheduler / nothing of a subject that was taken over is offered until all its events are known', async () => {
  const { scheduler, taken, update, said } = await setUp();
  taken.add(SUBJECT);
  await update(2, [A, B]);
  await update(1, [A, B], { state: 'accepted', accepted: { by: B, at: 1 } });
  assert.deepEqual(
    said().filter(([number]) => number === 2),
    [],
  );
  taken.delete(SUBJECT);
  scheduler.retry(SUBJECT);
  await settled();
  assert.deepEqual(
    said().filter(([number]) => number === 2),
    [[2, B]],
  );
});

test('orchestrator / task scheduler / a parked task makes room for another one until it continues', async () => {
  const { scheduler, asked, update } = await setUp();
  const numbers = (count: number) => Array.from({ length: count }, (_, i) => i + 1);
  for (const number of numbers(CAPACITY + 2)) await update(number, [A], {}, `acme/app#${number}`);
  assert.equal(asked.length, CAPACITY);
  for (const { answer } of asked) await answer({ type: 'accept' });
  const tell = async (number: number, isParked: boolean) => {
    const running = { type: 'running', eventId: idOf(number), slot: SLOT, attempt: 1 } as const;
    scheduler.note(A, { ...running, ...(isParked && { isParked }) });
    await settled();
  };
  await tell(1, true);
  await tell(1, true);
  assert.deepEqual([asked.length, asked.at(-1)?.number], [CAPACITY + 1, CAPACITY + 1]);
  await tell(1, false);
  await tell(2, true);
  assert.equal(asked.length, CAPACITY + 1, 'one task is parked, and one more was taken');
  await tell(3, true);
  assert.equal(asked.at(-1)?.number, CAPACITY + 2);
});

test('orchestrator / task scheduler / a task whose event cannot be read does not stay offered', async () => {
  const bodies = [undefined];
  const { update, said } = await setUp(async () => (bodies.length > 0 ? bodies.pop() : eventOf()));
  await update(1, [A, B]);
  assert.deepEqual(said(), [[1, B]]);
});

const FAILED: Partial<Task> = {
  state: 'failed',
  accepted: { by: A, at: 1 },
  attempts: [
    { number: 1, by: A, startedAt: 1, failed: { at: 2, code: 'model-unavailable', message: '503', away: 'model' } },
  ],
};

for (const late of ['acceptance', 'heartbeat', 'result'] as const) {
  test(`orchestrator / task scheduler / a late ${late} of a failed execution does not delay the next`, async () => {
    const { asked, update, scheduler, runtime } = await setUp();
    const work = { eventId: idOf(1), slot: SLOT };
    await update(1, [A]);
    if (late !== 'acceptance') await asked[0]?.answer({ type: 'accept' });
    await update(1, [A], FAILED);
    if (late === 'acceptance') await asked[0]?.answer({ type: 'accept' });
    if (late === 'heartbeat') scheduler.note(A, { type: 'running', ...work, attempt: 1 });
    if (late === 'result') scheduler.note(A, { type: 'result', ...work, ok: false });
    await runtime.advance(1_000);
    assert.equal(asked.length, 2);
  });
}

test('orchestrator / task scheduler / the backoff doubles with each failure, although that frees capacity', async () => {
  const { announce, runtime, asked, update } = await setUp();
  await announce('a');
  await update(1, [A]);
  const attempts = [];
  for (const [round, ms] of [1_000, 2_000, 4_000].entries()) {
    await asked[round]?.answer({ type: 'accept' });
    attempts.push({ number: round + 1, by: A, startedAt: 1, failed: { at: 2, code: 'internal', message: 'boom' } });
    await update(1, [A], { ...FAILED, attempts: [...attempts] });
    await runtime.advance(ms - 100);
    assert.equal(asked.length, round + 1);
    await runtime.advance(100);
    assert.equal(asked.length, round + 2);
  }
});

test('orchestrator / task scheduler / the backoff doubles with each rejected offer', async () => {
  const { announce, runtime, asked, update } = await setUp();
  await announce('a');
  await update(1, [A]);
  for (const [round, ms] of [1_000, 2_000, 4_000, 8_000].entries()) {
    await asked[round]?.answer(BUSY);
    await runtime.advance(ms - 100);
    assert.equal(asked.length, round + 1);
    await runtime.advance(100);
    assert.equal(asked.length, round + 2);
  }
});

test('orchestrator / task scheduler / a full node that goes away is not polled, and has room when any frame brings it back', async () => {
  const { announce, clusterView, roster, runtime, asked, update } = await setUp();
  await announce('a');
  await update(1, [A]);
  roster.current = [memberOf('a', { offers: [GENERAL] }, { live: false })];
  clusterView.refresh();
  await asked[0]?.answer(BUSY);
  await runtime.advance(3_600_000);
  assert.ok(roster.reads < 50, `${roster.reads} reads`);
  assert.equal(asked.length, 1);
  await announce('a');
  assert.equal(asked.length, 2);
});

for (const when of ['before', 'after'] as const) {
  test(`orchestrator / task scheduler / a busy answer ${when} the stop leaves no timer`, async () => {
    const { scheduler, roster, runtime, asked, update } = await setUp();
    await update(1, [A]);
    if (when === 'after') scheduler.stop();
    await asked[0]?.answer(BUSY);
    if (when === 'before') scheduler.stop();
    roster.reads = 0;
    await runtime.advance(60_000);
    assert.equal(roster.reads, 0);
  });
}
