import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findNextTime } from '../../../../protocols/settings/cron.ts';
import { DAY_MS } from '../../../../protocols/time.ts';
import { buildCronEventId, buildCronSubject, type RouteSchedule } from '../../../../protocols/work/cron.ts';
import { fixRoutes, followRoutes } from '../../../../roles/orchestrator/routing/definitions/route-source.ts';
import { mergeRoutes, routeEvent } from '../../../../roles/orchestrator/routing/routes.ts';
import { Schedules } from '../../../../roles/orchestrator/schedules/schedules.ts';
import { mayUseNodeTools } from '../../../../roles/policy/allowed-tools.ts';
import { rangeRows } from '../../../../roles/replica/tables/rows.ts';
import { meshEvent } from '../../../fakes/events.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';
import { MemorySets } from '../../../fakes/memory-sets.ts';
import { startedNode } from '../../../fakes/replica-node.ts';
import { SimMesh } from '../../../fakes/sim-mesh.ts';

const MINUTE_MS = 60_000;
const OPTIONS = { org: 'acme', retentionMs: 7 * DAY_MS };
const listConnected = async () => ({ names: [] });
const SUBJECT = buildCronSubject('check');
const SCHEDULE: RouteSchedule = { cron: '*/2 * * * *', timeZone: 'UTC', ask: 'Is all well?', catchUp: MINUTE_MS };
const routesOf = (schedule: Partial<RouteSchedule> = {}) =>
  fixRoutes(mergeRoutes([{ name: 'check', generals: ['triage'], schedule: { ...SCHEDULE, ...schedule } }]));
/** Simulated clocks begin at 22:13:20. */
const timeOf = (minute: number) => Date.UTC(2023, 10, 14, 22, minute);
const idOf = (minute: number) => buildCronEventId('check', timeOf(minute));

/** Three orchestrators, of which the named ones have the schedule, and a general. */
async function startMesh(pick: (owner: string, others: string[]) => string[] = (owner, others) => [owner, ...others]) {
  const mesh = new SimMesh();
  const names = ['orc1', 'orc2', 'orc3'];
  await mesh.add('agg', { roles: ['aggregator'] });
  await mesh.add('gen', { roles: ['general'], offers: ['triage-general'] });
  for (const name of names) await mesh.add(name, { roles: ['orchestrator'] });
  await mesh.advance(3_000);
  const running = new Map<string, Schedules>();
  const fireAt = (name: string) => {
    const { boot, disk, runtime, card } = mesh.node(name);
    const isOwner = (subject: string) => boot.orchestrator?.ownerOf(subject) === card.peer;
    const parts = {
      journal: boot.replica,
      note: boot.replica.note.bind(boot.replica),
      tables: disk,
      runtime,
      findNextTime,
      listConnected,
      isOwner,
      isReady: () => true,
    };
    running.set(name, new Schedules({ ...OPTIONS, routes: routesOf() }, parts));
    running.get(name)?.start();
  };
  const owner = mesh.nameOf(mesh.orchestrator('orc1').ownerOf(SUBJECT)) ?? '';
  const others = names.filter((name) => name !== owner);
  for (const name of pick(owner, others)) fireAt(name);
  return {
    mesh,
    owner,
    names,
    advanceTo: (minute: number, ms = 0) => mesh.advance(timeOf(minute) + ms - mesh.node('agg').runtime.wall()),
    fired: async () => (await rangeRows(mesh.node('agg').disk, 'events')).map(([, { eventId }]) => eventId).sort(),
    kill: async (name: string) => {
      await running.get(name)?.stop();
      await mesh.crash(name);
    },
    restart: async (name: string) => {
      await mesh.restart(name);
      fireAt(name);
    },
  };
}

test('schedules / of several orchestrators one fires each time, and its general may use the tools of its node', async () => {
  const { mesh, advanceTo, fired } = await startMesh();
  await advanceTo(16, 40_000);
  assert.deepEqual(await fired(), [idOf(14), idOf(16)]);
  for (const minute of [14, 16]) {
    const [record, ...copies] = await mesh.records(idOf(minute), 'event');
    assert.deepEqual([record?.at, copies, mesh.executions(idOf(minute))], [timeOf(minute), [], ['gen triage-general']]);
    assert.deepEqual(
      [record?.event.data.question?.text, record && mayUseNodeTools(record.event)],
      [SCHEDULE.ask, true],
    );
  }
});

for (const [when, ms] of [
  ['just before', -500],
  ['just after', 1],
] as const) {
  test(`schedules / a time is answered once if its owner is killed ${when} it, and returns`, async () => {
    const { mesh, owner, advanceTo, fired, kill, restart } = await startMesh();
    await advanceTo(14, ms);
    await kill(owner);
    await advanceTo(14, 40_000);
    await restart(owner);
    await advanceTo(15, 50_000);
    assert.deepEqual([await fired(), mesh.executions()], [[idOf(14)], ['gen triage-general']]);
  });
}

test('schedules / both sides of a partition fire the same event', async () => {
  const { mesh, owner, advanceTo, fired } = await startMesh();
  mesh.cut(owner);
  await advanceTo(14, 40_000);
  await mesh.mend(owner);
  await advanceTo(15, 50_000);
  assert.ok((await mesh.records(idOf(14), 'event')).length > 1);
  assert.deepEqual([await fired(), mesh.executions()], [[idOf(14)], ['gen triage-general']]);
});

test('schedules / a time is fired although its owner lacks the route', async () => {
  const { mesh, advanceTo } = await startMesh((_owner, others) => others);
  await advanceTo(14, 40_000);
  assert.deepEqual(mesh.executions(idOf(14)), ['gen triage-general']);
});

test('schedules / after all were down, only a recent time is caught up, and it counts the missed ones', async () => {
  const { mesh, names, advanceTo, fired, kill, restart } = await startMesh();
  await advanceTo(14, 30_000);
  for (const name of names) await kill(name);
  await advanceTo(20, 20_000);
  for (const name of names) await restart(name);
  await advanceTo(21);
  assert.deepEqual(await fired(), [idOf(14), idOf(20)]);
  assert.equal((await mesh.story(idOf(20))).event?.data.facts?.missed, 2);
  assert.equal(mesh.executions().length, 2);
});

test('schedules / a general that was away answers only the latest time, and the others are dead letters', async () => {
  const { mesh, advanceTo } = await startMesh();
  mesh.cut('gen');
  await advanceTo(18, 10_000);
  await mesh.mend('gen');
  await mesh.settle(idOf(18));
  assert.deepEqual([mesh.executions(), mesh.executions(idOf(18)).length], [['gen triage-general'], 1]);
  for (const minute of [14, 16]) {
    const { tasks, settled } = await mesh.story(idOf(minute));
    assert.deepEqual([settled?.outcome, tasks[0]?.dead?.reason.includes('schedule')], ['dead', true]);
  }
});

/** One node without a mesh, whose wall clock a test can set. */
async function startAlone(wall: string) {
  const base = manualRuntime({ wall: Date.parse(wall) });
  const state = { offsetMs: 0, isReady: true };
  const runtime = { ...base, wall: () => base.wall() + state.offsetMs };
  const { replica: journal, disk: tables } = await startedNode('orc', { runtime });
  const parts = {
    journal,
    note: journal.note.bind(journal),
    tables,
    runtime,
    findNextTime,
    listConnected,
    isOwner: () => true,
    isReady: () => state.isReady,
  };
  const run = (schedule: Partial<RouteSchedule>) => {
    const schedules = new Schedules({ ...OPTIONS, routes: routesOf(schedule) }, parts);
    schedules.start();
    return schedules;
  };
  const fired = async () => (await rangeRows(tables, 'events')).map(([, { eventId }]) => eventId.slice(-5, -1)).sort();
  return { runtime, state, run, fired, parts };
}

test('schedules / a node fires nothing until it has caught up, and nothing that is too old by then', async () => {
  const { runtime, state, run, fired } = await startAlone('2027-01-04T07:59:00Z');
  state.isReady = false;
  run({ cron: '0,5 8 * * *' });
  await runtime.advance(3 * MINUTE_MS);
  state.isReady = true;
  await runtime.advance(5 * MINUTE_MS);
  assert.deepEqual(await fired(), ['0805']);
});

test('schedules / a clock that is set forward fires one time, and one that is set back none twice', async () => {
  const { runtime, state, run, fired } = await startAlone('2027-01-04T08:00:10Z');
  run({ cron: '0 * * * *', catchUp: 60 * MINUTE_MS });
  for (const hours of [0, 5, 0, 1]) {
    state.offsetMs = hours * 60 * MINUTE_MS;
    await runtime.advance(MINUTE_MS);
  }
  assert.deepEqual(await fired(), ['0800', '0900', '1300']);
});

test('schedules / an expression that is changed to an earlier time does not fire again that day', async () => {
  const { runtime, run, fired } = await startAlone('2027-01-04T08:10:00Z');
  for (const cron of ['0 8 * * *', '30 7 * * *']) {
    const schedules = run({ cron, catchUp: 60 * MINUTE_MS });
    await runtime.advance(MINUTE_MS);
    await schedules.stop();
  }
  assert.deepEqual(await fired(), ['0800']);
});

test('schedules / a route with a schedule matches no event', () => {
  assert.ok(!routeEvent(meshEvent(), routesOf().current().routes, 'general-purpose-general').rules.includes('check'));
});

test('schedules / an applied schedule fires only for times after it was applied, and until it is removed', async () => {
  const { runtime, fired, parts } = await startAlone('2027-01-04T08:20:00Z');
  const sets = new MemorySets();
  const apply = (minute: number, text = 'Report.') =>
    sets.apply({ 'report.md': `---\nwhen: { schedule: "${minute} * * * *" }\n---\n${text}\n` }, runtime.wall());
  new Schedules({ ...OPTIONS, routes: followRoutes({}, sets) }, parts).start();
  apply(0);
  await runtime.advance(60 * MINUTE_MS);
  assert.deepEqual(await fired(), ['0900']);
  apply(10);
  await runtime.advance(60 * MINUTE_MS);
  assert.deepEqual(await fired(), ['0900', '1010']);
  sets.apply({}, runtime.wall());
  await runtime.advance(120 * MINUTE_MS);
  assert.deepEqual(await fired(), ['0900', '1010']);
});

test('schedules / an apply keeps a time that is due, unless it removes the schedule', async () => {
  const { runtime, state, fired, parts } = await startAlone('2027-01-04T07:59:00Z');
  const sets = new MemorySets();
  const file = (minute: number, text: string) => `---\nwhen: { schedule: "${minute} * * * *" }\n---\n${text}\n`;
  sets.apply({ 'kept.md': file(0, 'Report.'), 'removed.md': file(1, 'Report.') }, runtime.wall());
  state.isReady = false;
  new Schedules({ ...OPTIONS, routes: followRoutes({}, sets) }, parts).start();
  await runtime.advance(3 * MINUTE_MS);
  sets.apply({ 'kept.md': file(0, 'Report briefly.') }, runtime.wall());
  state.isReady = true;
  await runtime.advance(MINUTE_MS);
  assert.deepEqual(await fired(), ['0800']);
});

/** 2027-01-04 is a Monday. */
const WEEKLY = { cron: '0 8 * * MON', catchUp: undefined };
const MONTHLY = { cron: '0 8 4 * *', catchUp: undefined };
/** Each step starts the node on a day of January 2027 at noon, with a schedule or without any. */
const OUTAGES: readonly [id: string, boots: [day: number, schedule?: Partial<RouteSchedule>][], days: number[]][] = [
  [
    'a missed time fires once, late',
    [
      [3, WEEKLY],
      [6, WEEKLY],
      [7, WEEKLY],
    ],
    [4],
  ],
  [
    'of several missed times, only the latest fires',
    [
      [3, WEEKLY],
      [20, WEEKLY],
    ],
    [18],
  ],
  ['a schedule that is new to a node, or to its version, fires nothing old', [[3], [6, WEEKLY], [7, WEEKLY]], []],
  [
    'a changed expression fires nothing old',
    [
      [3, WEEKLY],
      [6, { ...WEEKLY, cron: '0 9 * * MON' }],
    ],
    [],
  ],
  ['a schedule that is added again fires nothing old', [[2, WEEKLY], [3], [6, WEEKLY]], []],
  [
    'a catchUp that is set keeps its meaning',
    [
      [3, WEEKLY],
      [4, { ...WEEKLY, catchUp: 60 * MINUTE_MS }],
    ],
    [],
  ],
  ['a catchUp of a week saves the week', [[9, { ...WEEKLY, catchUp: 7 * DAY_MS }]], [4]],
  [
    'a monthly time fires within the retention',
    [
      [3, MONTHLY],
      [10, MONTHLY],
    ],
    [4],
  ],
  [
    'a time whose event may have expired does not fire',
    [
      [3, MONTHLY],
      [12, MONTHLY],
    ],
    [],
  ],
];
for (const [id, boots, days] of OUTAGES) {
  test(`schedules / outage / ${id}`, async () => {
    const { runtime, state, parts } = await startAlone('2027-01-01T12:00:00Z');
    for (const [day, schedule] of boots) {
      state.offsetMs = (day - 1) * DAY_MS;
      const schedules = new Schedules({ ...OPTIONS, routes: schedule ? routesOf(schedule) : fixRoutes([]) }, parts);
      schedules.start();
      await runtime.advance(MINUTE_MS);
      await schedules.stop();
    }
    assert.deepEqual(
      (await rangeRows(parts.tables, 'events')).map(([, { eventId }]) => eventId),
      days.map((day) => buildCronEventId('check', Date.UTC(2027, 0, day, 8))),
    );
  });
}

test('schedules / outage / an applied general fires the time that it missed, and none before the apply', async () => {
  const { runtime, state, fired, parts } = await startAlone('2027-01-05T12:00:00Z');
  const sets = new MemorySets();
  sets.apply({ 'report.md': '---\nwhen: { schedule: "0 8 * * MON" }\n---\nReport.\n' }, runtime.wall());
  for (const [days, times] of [
    [0, []],
    [1, []],
    [8, ['0800']],
    [9, ['0800']],
  ] as const) {
    state.offsetMs = days * DAY_MS;
    const schedules = new Schedules({ ...OPTIONS, routes: followRoutes({}, sets) }, parts);
    schedules.start();
    await runtime.advance(MINUTE_MS);
    await schedules.stop();
    assert.deepEqual(await fired(), times);
  }
});
