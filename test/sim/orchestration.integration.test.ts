import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeEventTextHash } from '../../agents/develop/tables/development-rule.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import type { EventId } from '../../protocols/ids.ts';
import type { FileRule } from '../../protocols/work/route.ts';
import { mergeRoutes } from '../../roles/orchestrator/routing/routes.ts';
import { loadFacts } from '../../roles/replica/queries/event-histories.ts';
import { approvalRecord } from '../fakes/agent-records.ts';
import { epochNumber, peerNamed } from '../fakes/cards.ts';
import { issueEvent } from '../fakes/events.ts';
import { eventRecord, keptRecord } from '../fakes/records.ts';
import type { SimMesh } from '../fakes/sim-mesh.ts';
import { eventAbout, meshOf, only, TRIAGE, TWO } from '../fakes/sim-orchestration.ts';

const STRATEGIES: readonly { strategy: FileRule['strategy']; executions: number }[] = [
  { strategy: 'round_robin', executions: 1 },
  { strategy: 'load_balanced', executions: 1 },
  { strategy: 'capability', executions: 1 },
  { strategy: 'broadcast', executions: 2 },
];
for (const { strategy, executions } of STRATEGIES) {
  test(`orchestration / ${strategy} / an event is decided, processed and settled, and every node can explain it`, async () => {
    const mesh = await meshOf(
      { gen1: 'prod-us', gen2: 'prod-us', gen3: 'dev' },
      only({ generals: ['triage'], ...(strategy && { strategy }) }),
    );
    const id = await mesh.emit(eventAbout('acme/app#1'));
    const story = await mesh.settle(id);
    assert.equal(story.settled?.outcome, 'done');
    assert.equal(story.distribution?.strategy, strategy);
    assert.equal(story.distribution?.slots.flatMap(({ candidates }) => candidates).length, 3);
    assert.equal(mesh.executions(id).length, executions);
    await mesh.advance(1_000);
    assert.deepEqual((await mesh.story(id, 'gen3')).settled, story.settled);
    assert.equal(mesh.orchestrator('orc').stats().open, 0);
  });
}

test('orchestration / kept / an event that is known only from its copy is processed once, unless it has ended', async () => {
  const mesh = await meshOf({ gen1: 'prod-us' });
  const copyOf = (event: MeshEvent, seq: number) =>
    keptRecord({ ...eventRecord(0), event }, { of: { origin: peerNamed('agg'), epoch: epochNumber(1), seq } });
  const [open, ended] = [eventAbout('acme/app#1'), eventAbout('acme/app#2')];
  const end = { origin: peerNamed('orc'), epoch: epochNumber(1), seq: 1, at: 1, outcome: 'dead' } as const;
  await mesh.append('agg', { ...copyOf(ended, 1), end });
  await mesh.append('agg', copyOf(open, 2));
  await mesh.settle(open.id);
  await mesh.append('agg', copyOf(open, 2));
  await mesh.advance(5_000);
  assert.deepEqual([mesh.executions(open.id).length, mesh.executions(ended.id).length], [1, 0]);
});

/** Collects the record types of each commit group of the orchestrator. */
function watchGroups(mesh: SimMesh): string[][] {
  const groups: string[][] = [];
  mesh
    .node('orc')
    .boot.replica.onCommit((entries) =>
      groups.push(entries.map(({ decoded }) => (decoded.ok ? decoded.record.type : 'unreadable'))),
    );
  return groups;
}

test('orchestration / groups / a decision is synced together with its event, and the end together with the last result', async () => {
  const mesh = await meshOf({ gen1: 'prod-us' });
  const groups = watchGroups(mesh);
  await mesh.settle(await mesh.emit(eventAbout('acme/app#1')));
  const decided = groups.find((types) => types.includes('distribution'));
  assert.ok(decided?.includes('event'), `${decided}`);
  const ended = groups.find((types) => types.includes('settled'));
  assert.ok(ended?.includes('done'), `${ended}`);
});

const withoutCards = (types: readonly string[]) => types.filter((type) => type !== 'card');
const FOR_NOBODY = only({ generals: [] });

test('orchestration / groups / an event that no general gets is decided and settled in one commit', async () => {
  const mesh = await meshOf({ gen1: 'prod-us' }, FOR_NOBODY);
  const groups = watchGroups(mesh);
  const stories = [];
  for (const _ of [1, 2]) stories.push(await mesh.settle(await mesh.emit(eventAbout('acme/app#1'))));
  const whole = ['event', 'distribution', 'settled'];
  assert.deepEqual(groups.map(withoutCards), [whole, whole]);
  assert.deepEqual(
    stories.map(({ distribution, settled }) => `${distribution?.number} ${settled?.outcome}`),
    ['0 done', '1 done'],
  );
  assert.equal(mesh.orchestrator('orc').stats().open, 0);
});

test('orchestration / groups / an event that waits for a general is not settled with its decision', async () => {
  const mesh = await meshOf({});
  const groups = watchGroups(mesh);
  await mesh.emit(eventAbout('acme/app#1'));
  await mesh.advance(1_000);
  assert.deepEqual(groups.map(withoutCards), [['event', 'distribution']]);
});

for (const when of ['before', 'after'] as const) {
  test(`orchestration / groups / an owner that crashes ${when} the sync of that commit decides and settles once`, async () => {
    const mesh = await meshOf({ gen1: 'prod-us' }, FOR_NOBODY);
    const { replica } = mesh.node('orc').boot;
    let crashed: Promise<void> | undefined;
    const crash = () => {
      crashed ??= mesh.crash('orc');
      return [];
    };
    if (when === 'before') replica.beforeCommit(crash);
    else replica.onCommit(crash);
    const id = await mesh.emit(eventAbout('acme/app#1'));
    await mesh.until('the crash', () => crashed !== undefined);
    await crashed;
    await mesh.restart('orc');
    await mesh.settle(id);
    await mesh.advance(30_000);
    const reader = mesh.node('agg').boot.replica;
    const facts = await loadFacts(id, { journal: reader, tables: reader.tables });
    assert.deepEqual(facts.map(({ record }) => record.type).sort(), ['distribution', 'event', 'settled']);
    const isOfFirstBoot = facts.some(
      ({ position }) => position.epoch === replica.epoch && position.origin === mesh.node('orc').card.peer,
    );
    assert.equal(isOfFirstBoot, when === 'after');
  });
}

test('orchestration / groups / two events of one subject in one group are numbered in their order', async () => {
  const mesh = await meshOf({ gen1: 'prod-us' });
  const ids = await Promise.all([1, 2, 3].map(() => mesh.emit(eventAbout('acme/app#1'))));
  const stories = [];
  for (const id of ids) stories.push(await mesh.settle(id));
  assert.deepEqual(
    stories.map(({ distribution }) => distribution?.number),
    [0, 1, 2],
  );
});

test('orchestration / groups / an approval that arrives in the same batch as its event counts', async () => {
  const mesh = await meshOf({ gen1: 'prod-us' });
  const event = issueEvent({ labels: ['ready-for-dev'] }, { kind: 'issue_updated' });
  const textHash = computeEventTextHash(event) ?? '';
  await mesh.addDesk();
  mesh.cut('desk');
  await mesh.append('desk', approvalRecord(1, { subject: event.subject, textHash, via: 'cli' }));
  await mesh.emit(event, 'desk');
  await mesh.mend('desk');
  const story = await mesh.settle(event.id);
  assert.deepEqual(story.distribution?.development, { textHash });
});

test('orchestration / round robin / twelve events on twelve subjects are distributed evenly', async () => {
  const mesh = await meshOf({ gen1: 'prod-us', gen2: 'prod-us', gen3: 'dev' });
  for (let i = 0; i < 12; i++) await mesh.settle(await mesh.emit(eventAbout(`acme/app#${i}`)));
  const shares = ['gen1', 'gen2', 'gen3'].map((name) => mesh.general(name).executions.length);
  assert.deepEqual(shares, [4, 4, 4]);
});

test('orchestration / busy / the next candidate gets the offer, and the first gets no other', async () => {
  const mesh = await meshOf(TWO);
  const id = await mesh.emit(eventAbout('acme/app#1'));
  const [first] = mesh.executions(await mesh.settle(id).then(({ eventId }) => eventId));
  const other = first?.startsWith('gen1') ? 'gen2' : 'gen1';
  mesh.general(other).behaviour.answer = { type: 'busy', retryAfterMs: 1_000 };
  const second = await mesh.emit(eventAbout('acme/app#2'));
  await mesh.settle(second);
  assert.deepEqual(
    mesh
      .orchestrator('orc')
      .offersOf(second)
      .map(({ to, answer }) => [mesh.nameOf(to), answer]),
    [
      [other, 'busy: retry in 1000 ms'],
      [other === 'gen1' ? 'gen2' : 'gen1', 'accept'],
    ],
  );
});

test('orchestration / unreachable / offers are repeated until a candidate can be reached', async () => {
  const mesh = await meshOf({ gen1: 'prod-us' });
  mesh.cut('gen1');
  const id = await mesh.emit(eventAbout('acme/app#1'));
  await mesh.advance(8_000);
  const answers = mesh
    .orchestrator('orc')
    .offersOf(id)
    .map(({ answer }) => answer);
  assert.ok(answers.length >= 2, `${answers.length} offers`);
  assert.ok(answers.every((answer) => answer === 'peer-unreachable'));
  await mesh.mend('gen1');
  assert.equal((await mesh.settle(id)).settled?.outcome, 'done');
  assert.equal(mesh.executions(id).length, 1);
});

test('orchestration / nobody offers it / a task waits, reports that, and continues when the general appears', async () => {
  const mesh = await meshOf({});
  const id = await mesh.emit(eventAbout('acme/app#1'));
  await mesh.advance(600_000);
  const before = await mesh.story(id);
  assert.deepEqual(
    before.distribution?.waiting.map(({ general, reason }) => [general, reason]),
    [['triage-general', 'nobody offers it']],
  );
  assert.deepEqual(mesh.orchestrator('orc').stats().awaited, ['triage-general']);
  await mesh.add('late', { roles: ['general'], offers: ['triage-general'] });
  const story = await mesh.settle(id);
  assert.equal(story.settled?.outcome, 'done');
  assert.equal(story.distribution?.revision, 1);
  assert.deepEqual(story.distribution?.waiting, []);
});

test('orchestration / nobody offers it / after the maximum waiting time a task becomes a dead letter', async () => {
  const mesh = await meshOf({}, { waitingDeadlineMs: 3_600_000 });
  const id = await mesh.emit(eventAbout('acme/app#1'));
  await mesh.advance(3_500_000);
  assert.equal((await mesh.story(id)).settled, undefined);
  const story = await mesh.settle(id);
  assert.equal(story.settled?.outcome, 'dead');
  assert.equal(story.tasks[0]?.state, 'dead');
});

test('orchestration / broadcast / only the task of an unreachable cluster waits (W6)', async () => {
  const mesh = await meshOf({ gen1: 'prod-us', gen2: 'dev' }, only({ generals: ['triage'], strategy: 'broadcast' }));
  await mesh.crash('gen2');
  await mesh.advance(20_000);
  const id = await mesh.emit(eventAbout('acme/app#1'));
  await mesh.until('prod-us is done', async () => (await mesh.story(id)).tasks[0]?.state === 'done');
  const story = await mesh.story(id);
  assert.deepEqual(
    story.distribution?.waiting.map(({ general, cluster }) => [general, cluster]),
    [['triage-general', 'dev']],
  );
  assert.equal(story.settled, undefined);
  await mesh.restart('gen2');
  assert.equal((await mesh.settle(id)).settled?.outcome, 'done');
  assert.deepEqual(mesh.executions(id), ['gen1 triage-general@prod-us', 'gen2 triage-general@dev']);
});

test('orchestration / refused / a task that every candidate finally refuses becomes a dead letter', async () => {
  const mesh = await meshOf(TWO);
  for (const name of ['gen1', 'gen2']) {
    mesh.general(name).behaviour.answer = { type: 'refuse', reason: 'not my kind of work', final: true };
  }
  const story = await mesh.settle(await mesh.emit(eventAbout('acme/app#1')));
  assert.equal(story.settled?.outcome, 'dead');
  assert.match(story.tasks[0]?.dead?.reason ?? '', /refused the task: not my kind of work/);
  assert.equal(mesh.orchestrator('orc').offersOf(story.eventId).length, 2);
});

test('orchestration / failures / after eight failed executions a task becomes a dead letter (W4)', async () => {
  const mesh = await meshOf(TWO);
  for (const name of ['gen1', 'gen2']) mesh.general(name).behaviour.failures = 100;
  const story = await mesh.settle(await mesh.emit(eventAbout('acme/app#1')), 3_600_000);
  assert.equal(story.settled?.outcome, 'dead');
  assert.equal(story.tasks[0]?.attempts.length, 8);
  assert.equal(mesh.executions().length, 8);
  assert.match(story.tasks[0]?.dead?.reason ?? '', /8 attempts failed, the last with internal: it was told to/);
});

test('orchestration / failures / the next execution runs on the other replica, and its success counts', async () => {
  const mesh = await meshOf(TWO);
  for (const name of ['gen1', 'gen2']) mesh.general(name).behaviour.failures = 1;
  const story = await mesh.settle(await mesh.emit(eventAbout('acme/app#1')), 3_600_000);
  assert.equal(story.settled?.outcome, 'done');
  const names = story.tasks[0]?.attempts.map(({ by }) => mesh.nameOf(by)) ?? [];
  assert.equal(names.length, 3);
  assert.equal(new Set(names.slice(0, 2)).size, 2);
});

test('orchestration / lease / a silent node loses its task to the other replica after 90 s', async () => {
  const mesh = await meshOf(TWO);
  for (const name of ['gen1', 'gen2']) mesh.general(name).behaviour.isMute = true;
  const id = await mesh.emit(eventAbout('acme/app#1'));
  await mesh.advance(1_000);
  const silent = mesh.nameOf((await mesh.story(id)).tasks[0]?.accepted?.by);
  assert.ok(silent);
  const other = silent === 'gen1' ? 'gen2' : 'gen1';
  mesh.general(other).behaviour.isMute = false;
  await mesh.advance(85_000);
  assert.deepEqual(mesh.executions(id), []);
  const story = await mesh.settle(id);
  assert.equal(mesh.nameOf(story.tasks[0]?.done?.by), other);
});

test('orchestration / lease / a node that works for a long time and renews its lease keeps the task', async () => {
  const mesh = await meshOf(TWO);
  for (const name of ['gen1', 'gen2']) mesh.general(name).behaviour.durationMs = 1_800_000;
  const id = await mesh.emit(eventAbout('acme/app#1'));
  const story = await mesh.settle(id, 2_000_000, 10_000);
  assert.equal(story.settled?.outcome, 'done');
  assert.equal(mesh.executions(id).length, 1);
});

const MOMENTS = [
  { id: 'before it decided', ms: 0 },
  { id: 'while the general works', ms: 1_000 },
];
for (const { id: moment, ms } of MOMENTS) {
  test(`orchestration / restart / an orchestrator killed ${moment} finishes the event after its restart, and nothing is executed twice`, async () => {
    const mesh = await meshOf(TWO);
    for (const name of ['gen1', 'gen2']) mesh.general(name).behaviour.durationMs = 10_000;
    if (ms === 0) await mesh.crash('orc');
    const ids: EventId[] = [];
    for (let i = 0; i < 5; i++) ids.push(await mesh.emit(eventAbout(`acme/app#${i}`)));
    if (ms > 0) {
      await mesh.advance(ms);
      assert.equal(mesh.executions().length, 5);
      await mesh.crash('orc');
    }
    await mesh.advance(5_000);
    await mesh.restart('orc');
    for (const id of ids) {
      assert.equal((await mesh.settle(id)).settled?.outcome, 'done');
      assert.equal(mesh.executions(id).length, 1);
      assert.equal((await mesh.records(id, 'accepted')).length, 1);
    }
  });
}

test('orchestration / two orchestrators / each event has one owner, and both own some (W1)', async () => {
  const mesh = await meshOf(TWO);
  await mesh.add('orc2', { roles: ['orchestrator'] });
  await mesh.advance(3_000);
  const owners = new Set<string | undefined>();
  for (let i = 0; i < 12; i++) {
    const story = await mesh.settle(await mesh.emit(eventAbout(`acme/app#${i}`)));
    const decisions = await mesh.records(story.eventId, 'distribution');
    assert.equal(decisions.length, 1);
    assert.equal(mesh.executions(story.eventId).length, 1);
    assert.equal(story.distributedBy, mesh.orchestrator('orc').ownerOf(`acme/app#${i}`));
    assert.equal(story.distributedBy, mesh.orchestrator('orc2').ownerOf(`acme/app#${i}`));
    owners.add(mesh.nameOf(story.distributedBy));
  }
  assert.deepEqual([...owners].sort(), ['orc', 'orc2']);
});

test('orchestration / two orchestrators / when one dies the other takes over and nothing is executed twice (W1)', async () => {
  const mesh = await meshOf(TWO);
  await mesh.add('orc2', { roles: ['orchestrator'] });
  await mesh.advance(3_000);
  for (const name of ['gen1', 'gen2']) mesh.general(name).behaviour.durationMs = 60_000;
  const ids: EventId[] = [];
  for (let i = 0; i < 8; i++) ids.push(await mesh.emit(eventAbout(`acme/app#${i}`)));
  await mesh.advance(1_000);
  await mesh.crash('orc2');
  const orphan = await mesh.emit(eventAbout('acme/app#8'));
  for (const id of [...ids, orphan]) {
    assert.equal((await mesh.settle(id, 300_000)).settled?.outcome, 'done');
    assert.equal(mesh.executions(id).length, 1);
  }
});

test('orchestration / two orchestrators / the new owner of a subject continues with its oldest event', async () => {
  const mesh = await meshOf(TWO);
  await mesh.add('orc2', { roles: ['orchestrator'] });
  await mesh.advance(3_000);
  const { orc2 } = Object.fromEntries([...mesh.nodes].map(([name, { card }]) => [name, card.peer]));
  const subject = [1, 2, 3, 4, 5, 6, 7, 8]
    .map((i) => `acme/app#${i}`)
    .find((each) => mesh.orchestrator('orc').ownerOf(each) === orc2);
  assert.ok(subject);
  await mesh.crash('orc2');
  const first = await mesh.emit(eventAbout(subject));
  await mesh.until('the other owns it', () => mesh.orchestrator('orc').ownerOf(subject) !== orc2, 60_000, 100);
  const second = await mesh.emit(eventAbout(subject));
  const numbers = [await mesh.settle(first), await mesh.settle(second)].map(({ distribution }) => distribution?.number);
  assert.deepEqual(numbers, [0, 1]);
});

test('orchestration / two orchestrators / a starting orchestrator observes first, and never acts on events of the other one', async () => {
  const mesh = await meshOf(TWO);
  for (const name of ['gen1', 'gen2']) mesh.general(name).behaviour.durationMs = 60_000;
  const ids: EventId[] = [];
  for (let i = 0; i < 10; i++) ids.push(await mesh.emit(eventAbout(`acme/app#${i}`)));
  await mesh.advance(1_000);
  await mesh.add('orc2', { roles: ['orchestrator'] });
  const newcomer = mesh.orchestrator('orc2');
  // It knows of no other orchestrator yet, so it would consider every event its own.
  await mesh.advance(50);
  assert.deepEqual(
    ids.flatMap((id) => newcomer.offersOf(id)),
    [],
  );
  await mesh.advance(20_000);
  const own = (i: number) => mesh.nameOf(newcomer.ownerOf(`acme/app#${i}`)) === 'orc2';
  assert.deepEqual(
    ids.map((id) => newcomer.offersOf(id).length),
    ids.map((_, i) => (own(i) ? 1 : 0)),
  );
  assert.ok(ids.some((_, i) => own(i)) && !ids.every((_, i) => own(i)));
});

test('orchestration / two orchestrators / the old owner releases events that have moved to a new one', async () => {
  const mesh = await meshOf({ gen1: 'prod-us' });
  mesh.general('gen1').behaviour.answer = { type: 'busy', retryAfterMs: 1_000 };
  const ids: EventId[] = [];
  for (let i = 0; i < 10; i++) ids.push(await mesh.emit(eventAbout(`acme/app#${i}`)));
  await mesh.advance(1_000);
  await mesh.add('orc2', { roles: ['orchestrator'] });
  await mesh.advance(3_000);
  const [old, newcomer] = [mesh.orchestrator('orc'), mesh.orchestrator('orc2')];
  const offers = (node: typeof old, id: EventId) => node.offersOf(id).length;
  const before = ids.map((id) => offers(old, id));
  await mesh.advance(300_000);
  for (const [i, id] of ids.entries()) {
    const hasMoved = mesh.nameOf(old.ownerOf(`acme/app#${i}`)) === 'orc2';
    assert.equal(offers(old, id) > (before[i] ?? 0), !hasMoved, `the old owner and event ${i}`);
    assert.equal(offers(newcomer, id) > 0, hasMoved, `the new owner and event ${i}`);
  }
  mesh.general('gen1').behaviour.answer = undefined;
  for (const id of ids) assert.equal((await mesh.settle(id, 600_000)).settled?.outcome, 'done');
});

test('orchestration / inactive / an inactive general is not chosen until it is active again', async () => {
  const mesh = await meshOf({ gen1: 'prod-us', gen2: 'dev' });
  await mesh.orchestrator('orc').setGeneralStatus('prod-us', 'triage-general', 'inactive');
  for (let i = 0; i < 4; i++) await mesh.settle(await mesh.emit(eventAbout(`acme/app#${i}`)));
  assert.equal(mesh.general('gen1').executions.length, 0);
  await mesh.orchestrator('orc').setGeneralStatus('dev', 'triage-general', 'inactive');
  const id = await mesh.emit(eventAbout('acme/app#9'));
  await mesh.advance(60_000);
  assert.match((await mesh.story(id)).distribution?.waiting[0]?.reason ?? '', /gen1 in prod-us is inactive/);
  await mesh.orchestrator('orc').setGeneralStatus('prod-us', 'triage-general', 'active');
  const story = await mesh.settle(id);
  assert.equal(mesh.nameOf(story.tasks[0]?.done?.by), 'gen1');
});

test('orchestration / inactive / setting the status of a general that no node offers is refused', async () => {
  const mesh = await meshOf(TWO);
  await assert.rejects(mesh.orchestrator('orc').setGeneralStatus('dev', 'triage-general', 'inactive'), {
    code: 'general-unknown',
  });
});

test('orchestration / order / two replicas never work on the same subject at the same time (W2)', async () => {
  const mesh = await meshOf(TWO);
  const ids: EventId[] = [];
  for (let i = 0; i < 6; i++) ids.push(await mesh.emit(eventAbout('acme/app#1')));
  const stories = [];
  for (const id of ids) stories.push(await mesh.settle(id));
  assert.deepEqual(
    stories.map(({ distribution }) => distribution?.number),
    [0, 1, 2, 3, 4, 5],
  );
  // All were offered while the first was still active, so all went to the same node.
  assert.equal(new Set(stories.map(({ tasks }) => tasks[0]?.done?.by)).size, 1);
});

test('orchestration / order / numbering continues after a restart', async () => {
  const mesh = await meshOf(TWO);
  await mesh.settle(await mesh.emit(eventAbout('acme/app#1')));
  await mesh.settle(await mesh.emit(eventAbout('acme/app#1')));
  await mesh.crash('orc');
  await mesh.restart('orc');
  const story = await mesh.settle(await mesh.emit(eventAbout('acme/app#1')));
  assert.equal(story.distribution?.number, 2);
});

test('orchestration / overload / one small general completes eighty events, urgent ones first', async () => {
  const mesh = await meshOf(
    { gen1: 'prod-us' },
    {
      routes: mergeRoutes(
        [
          { name: 'urgent', match: { repository: 'acme/urgent' }, generals: ['triage'], priority: 'critical' },
          { name: 'rest', match: { repository: 'acme/app' }, generals: ['triage'] },
        ],
        { defaults: false },
      ),
    },
  );
  const ids: EventId[] = [];
  for (let i = 0; i < 80; i++) {
    const repository = i >= 75 ? 'acme/urgent' : 'acme/app';
    ids.push(await mesh.emit(eventAbout(`${repository}#${i}`, { repository })));
  }
  for (const id of ids) assert.equal((await mesh.settle(id, 600_000)).settled?.outcome, 'done');
  const order = mesh.general('gen1').executions.map(({ eventId }) => ids.indexOf(eventId));
  assert.equal(order.length, 80);
  const lastUrgent = Math.max(...ids.slice(75).map((_, i) => order.indexOf(75 + i)));
  // Ten had started before the urgent ones arrived.
  assert.ok(lastUrgent < 40, `the last urgent event was number ${lastUrgent}`);
});

test('orchestration / overload / an urgent event does not overtake an earlier one of the same subject', async () => {
  const urgent = {
    name: 'urgent',
    match: { kind: 'needs_attention' },
    generals: ['triage'],
    priority: 'critical',
  } as const;
  const rest = { name: 'rest', match: { repository: 'acme/app' }, generals: ['triage'] } as const;
  const mesh = await meshOf({ gen1: 'prod-us' }, { routes: mergeRoutes([urgent, rest], { defaults: false }) });
  for (let i = 0; i < 12; i++) await mesh.emit(eventAbout(`acme/app#${i}`));
  const first = await mesh.emit(eventAbout('acme/app#99'));
  const second = await mesh.emit(eventAbout('acme/app#99', { kind: 'needs_attention' }));
  for (const id of [first, second]) assert.equal((await mesh.settle(id, 60_000)).settled?.outcome, 'done');
  const order = mesh.general('gen1').executions.map(({ eventId }) => eventId);
  assert.deepEqual(
    order.filter((id) => id === first || id === second),
    [first, second],
  );
});

test('orchestration / overload / free capacity is used at once, not after the next presence message', async () => {
  const mesh = await meshOf({ gen1: 'prod-us' });
  mesh.general('gen1').behaviour.durationMs = 50;
  const ids: EventId[] = [];
  for (let i = 0; i < 40; i++) ids.push(await mesh.emit(eventAbout(`acme/app#${i}`)));
  for (const id of ids) await mesh.settle(id, 5_000, 10);
  const times = mesh.general('gen1').executions.map(({ at }) => at);
  const took = Math.max(...times) - Math.min(...times);
  // Four rounds of ten tasks, 50 ms each. Presence messages are 250 ms apart, so relying on them would take 500 ms.
  assert.ok(took < 250, `${took} ms of the simulated clock`);
});

test('orchestration / distribute / returns the decision once it is made, also for a known event, and stores the event once', async () => {
  const mesh = await meshOf({ gen1: 'prod-us', gen2: 'dev' });
  const event = eventAbout('acme/app#1', {
    data: { asked: { generals: ['triage'], strategy: 'broadcast', clusters: ['dev'] } },
  });
  const decision = await mesh.orchestrator('orc').distribute(event);
  assert.deepEqual(
    decision.slots.map(({ slot, rule, strategy }) => [slot, rule, strategy]),
    [['triage-general@dev', 'asked', 'broadcast']],
  );
  assert.deepEqual(await mesh.orchestrator('orc').distribute(event), decision);
  await mesh.settle(event.id);
  assert.equal((await mesh.records(event.id, 'event')).length, 1);
  assert.deepEqual(mesh.executions(event.id), ['gen2 triage-general@dev']);
});

test('orchestration / distribute / a decision that is too large to store ends its event, and the subject continues', async () => {
  const mesh = await meshOf(TWO);
  const generals = Array.from({ length: 5_000 }, (_, i) => `g${i}`);
  const event = eventAbout('acme/app#1', { data: { asked: { generals } } });
  const refusal = { code: 'request-invalid', message: /name fewer generals or clusters/ };
  await assert.rejects(mesh.orchestrator('orc').distribute(event), refusal);
  await assert.rejects(mesh.orchestrator('orc').distribute(event), refusal, 'the same event again');
  assert.equal((await mesh.settle(event.id)).settled?.outcome, 'dead');
  assert.equal((await mesh.settle(await mesh.emit(eventAbout('acme/app#1')))).settled?.outcome, 'done');
  assert.equal(mesh.orchestrator('orc').stats().open, 0);
});

test('orchestration / distribute / returns an error if no owner decides, and keeps the event', async () => {
  const mesh = await meshOf(TWO);
  await mesh.add('orc2', { roles: ['orchestrator'] });
  await mesh.advance(3_000);
  const isTheirs = (i: number) => mesh.nameOf(mesh.orchestrator('orc').ownerOf(`acme/app#${i}`)) === 'orc2';
  const subject = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9].find(isTheirs);
  const event = eventAbout(`acme/app#${subject}`);
  mesh.cut('orc2');
  const receipt = assert.rejects(mesh.orchestrator('orc').distribute(event), { code: 'request-timeout' });
  await mesh.advance(11_000);
  await receipt;
  assert.equal((await mesh.settle(event.id)).settled?.outcome, 'done');
});

test('orchestration / route test / reports what would happen, without changing anything', async () => {
  const mesh = await meshOf(TWO);
  const event = eventAbout('acme/app#1');
  const views = [0, 1].map(() => mesh.orchestrator('orc').routeTest(event));
  assert.deepEqual(views[0], views[1]);
  assert.deepEqual(
    views[0]?.slots.map(({ slot }) => slot),
    [TRIAGE],
  );
  assert.deepEqual((await mesh.story(event.id)).tasks, []);
});

test('orchestration / restart / no task of a subject is offered before its current worker is known', async () => {
  const mesh = await meshOf(TWO);
  for (const name of ['gen1', 'gen2']) mesh.general(name).behaviour.durationMs = 60_000;
  const first = await mesh.emit(eventAbout('acme/app#1'));
  await mesh.until('it is begun', async () => (await mesh.story(first)).tasks[0]?.state === 'running');
  await mesh.crash('orc');
  const others = [await mesh.emit(eventAbout('acme/app#1')), await mesh.emit(eventAbout('acme/app#1'))];
  await mesh.restart('orc');
  for (const id of [first, ...others]) assert.equal((await mesh.settle(id, 600_000)).settled?.outcome, 'done');
  const [general] = mesh.executions(first);
  for (const id of others) assert.deepEqual(mesh.executions(id), [general]);
});
