import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadMemory } from '../../agents/context/prompts/memory.ts';
import { MAX_INCIDENT_CHARS, summarizeIncident } from '../../agents/investigate/incident-summary.ts';
import { listLimitedAlerts } from '../../agents/investigate/incidents/queries.ts';
import { eventLineFromHistory } from '../../operator/events/line.ts';
import { createReplayEvent } from '../../operator/events/replay.ts';
import { checkLimitedAlerts } from '../../operator/health/concerns/work.ts';
import { describeSkippedAlert, explainInvestigation, toEventDisplayState } from '../../protocols/display/alert-text.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { buildSlotId } from '../../protocols/ids.ts';
import type { OrchestratorOptions } from '../../roles/orchestrator/orchestrator.ts';
import { mergeRoutes } from '../../roles/orchestrator/routing/routes.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { meshEvent } from '../fakes/events.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';
import { alertEvent } from '../support/alerting/alert-event.ts';
import { drawn } from '../support/made-up-secrets.ts';

const TRIAGE = 'triage-general';

async function startMesh(options: Partial<OrchestratorOptions> = {}, orchestrators = ['orc']): Promise<SimMesh> {
  const mesh = new SimMesh(options);
  await mesh.add('agg', { roles: ['aggregator'] });
  for (const name of orchestrators) await mesh.add(name, {});
  await mesh.add('eu', { cluster: 'eu', tools: ['kubernetes'], offers: [TRIAGE, 'priority-general', 'pager-general'] });
  await mesh.advance(3_000);
  return mesh;
}

function alertGroup(alertname: string, namespace: string, more: Readonly<Record<string, string>> = {}): MeshEvent {
  const labels = { cluster: 'eu', severity: 'warning', alertname, namespace, ...more };
  return alertEvent([labels], { group: `${alertname} ${namespace}` });
}

async function fireStorm(mesh: SimMesh, from: number, count: number): Promise<MeshEvent[]> {
  const events = Array.from({ length: count }, (_, index) => alertGroup('DatabaseDown', `team-${from + index}`));
  for (const event of events) await mesh.emit(event);
  return events;
}

/** Returns the events that a general has started on, in that order. */
function listStarted(mesh: SimMesh, general = TRIAGE): string[] {
  return mesh.general('eu').executions.flatMap(({ slot, eventId }) => (slot === general ? [eventId] : []));
}

async function readState(mesh: SimMesh, { id }: MeshEvent): Promise<string> {
  return toEventDisplayState(eventLineFromHistory(await mesh.story(id)) ?? assert.fail());
}

async function summarize(mesh: SimMesh, event: MeshEvent, name = TRIAGE): Promise<string | undefined> {
  const { boot, disk } = mesh.node('eu');
  const parts = { journal: boot.replica, tables: disk, redact: maskSecrets };
  return (await summarizeIncident({ event, general: { name } }, parts))?.text;
}

test('incidents / the first group is investigated at once, the second waits for the rest, and own routes get all', async () => {
  const routes = mergeRoutes([{ match: { kind: 'needs_attention' }, generals: ['pager-general'] }]);
  const mesh = await startMesh({ routes });
  const storm = await fireStorm(mesh, 0, 8);
  const [first, second] = storm.map(({ id }) => id);
  await mesh.advance(10_000);
  assert.deepEqual([listStarted(mesh), listStarted(mesh, 'pager-general').length], [[first], 8]);
  const states = await Promise.all(storm.slice(0, 3).map((event) => readState(mesh, event)));
  assert.deepEqual(states, ['done', 'waiting', 'grouped']);
  const covered = (await mesh.story(storm[2]?.id ?? assert.fail())).distribution?.alert ?? assert.fail();
  assert.equal(describeSkippedAlert(covered), 'included in the investigation of another alert');
  await mesh.advance(15_000);
  assert.deepEqual([listStarted(mesh), listStarted(mesh, 'priority-general')], [[first, second], []]);
  assert.equal(mesh.orchestrator('orc').stats().open, 0);
});

test('incidents / the priority general gets an alert that no node can investigate, and what else needs attention', async () => {
  const mesh = await startMesh();
  const listGenerals = async (event: MeshEvent) => {
    await mesh.emit(event);
    await mesh.advance(3_000);
    return (await mesh.story(event.id)).tasks.map(({ general }) => general);
  };
  assert.deepEqual(await listGenerals(meshEvent({ kind: 'needs_attention' })), [TRIAGE, 'priority-general']);
  await mesh.add('us', { cluster: 'us', offers: ['priority-general'] });
  await mesh.crash('eu');
  await mesh.advance(20_000);
  assert.deepEqual(await listGenerals(alertGroup('DiskFull', 'db')), ['priority-general']);
});

test('incidents / an own general that follows them gets the first alert at once, and the rest together', async () => {
  const routes = mergeRoutes([{ match: { kind: 'needs_attention' }, generals: ['pager-general'], incidents: 'on' }]);
  const mesh = await startMesh({ routes });
  const [first, second] = (await fireStorm(mesh, 0, 14)).map(({ id }) => id);
  await mesh.advance(10_000);
  assert.deepEqual(listStarted(mesh, 'pager-general'), [first]);
  await mesh.advance(15_000);
  assert.deepEqual(listStarted(mesh, 'pager-general'), [first, second]);
});

test('incidents / an incident and its pending investigation survive the loss and the restart of their owner', async () => {
  const mesh = await startMesh({}, ['one', 'two']);
  const storm = await fireStorm(mesh, 0, 4);
  const owners = new Set(storm.map(({ subject }) => mesh.nameOf(mesh.orchestrator('one').ownerOf(subject))));
  const [owner = '', ...others] = owners;
  assert.deepEqual(others, []);
  await mesh.crash(owner);
  storm.push(...(await fireStorm(mesh, 4, 4)));
  await mesh.advance(30_000);
  await mesh.restart(owner);
  await mesh.advance(5_000);
  storm.push(...(await fireStorm(mesh, 8, 4)));
  for (const { id } of storm) {
    const { distribution } = await mesh.settle(id, 600_000, 10_000);
    assert.equal(distribution?.alert?.incident, storm[0]?.id);
  }
  assert.equal(listStarted(mesh).length, 3);
});

test('incidents / the summary names every alert, masks secrets, and omits details first', async () => {
  const mesh = await startMesh();
  const token = `ghp_${drawn('incident', 36, 'hex')}`;
  const first = alertGroup('DatabaseDown', 'shop', { detail: token });
  await mesh.emit(first);
  assert.equal(await summarize(mesh, first), undefined);
  const storm = Array.from({ length: 80 }, (_, i) =>
    alertGroup('DatabaseDown', `team-${i}`, { path: `/${i}`.repeat(60) }),
  );
  await Promise.all(storm.map((event) => mesh.emit(event)));
  await mesh.advance(1_000);
  const text = (await summarize(mesh, first)) ?? '';
  assert.match(text, /^Your task: 1 alert\n.*namespace=shop.*\nOnly for context: 80 alerts\n/s);
  assert.equal(new Set(text.match(/team-\d+/g)).size, 80);
  assert.ok(text.length <= MAX_INCIDENT_CHARS && !text.includes(token));
  assert.equal(await summarize(mesh, createReplayEvent(first, { unique: 'again' })), text);
});

test('incidents / an alert beyond the limit is not done, and is reported until a replay investigates it', async () => {
  const mesh = await startMesh({ alerts: { incidents: true, investigationsPerHour: 3 } });
  const unrelated = ['A', 'B', 'C'].map((name) => alertGroup(name, name));
  const [limited, critical] = [alertGroup('D', 'D'), alertGroup('E', 'E', { severity: 'critical' })];
  for (const event of [...unrelated, limited, critical]) await mesh.emit(event);
  await mesh.advance(5_000);
  assert.deepEqual(
    listStarted(mesh),
    [...unrelated, critical].map(({ id }) => id),
  );
  assert.equal(await readState(mesh, limited), 'not done');
  const alert = (await mesh.story(limited.id)).distribution?.alert ?? assert.fail();
  assert.match(explainInvestigation(alert, limited.id) ?? '', /^no: the limit of 3 .* `mindmesh replay alertmanager:/);
  const listConcerns = async () =>
    checkLimitedAlerts({ limitedAlerts: await listLimitedAlerts(0, mesh.node('agg').disk) });
  assert.ok((await listConcerns())[0]?.fix.includes(`mindmesh replay ${limited.id}`));

  const replay = await mesh.emit(createReplayEvent(limited, { unique: 'again' }));
  await mesh.settle(replay);
  assert.deepEqual([listStarted(mesh).at(-1), await listConcerns()], [replay, []]);
});

test('incidents / when disabled, each group is investigated, and a critical one before the waiting warnings', async () => {
  const mesh = await startMesh({ alerts: { incidents: false, investigationsPerHour: Number.POSITIVE_INFINITY } });
  const storm = await fireStorm(mesh, 0, 35);
  const accepted = listStarted(mesh).length;
  const critical = await mesh.emit(alertGroup('Expired', 'edge', { severity: 'critical' }));
  for (const { id } of storm) assert.equal((await mesh.settle(id)).distribution?.alert?.incident, undefined);
  assert.deepEqual([listStarted(mesh).length, listStarted(mesh).indexOf(critical)], [36, accepted]);
  // The general orders its own queue by this priority.
  assert.equal((await mesh.records(critical, 'accepted'))[0]?.priority, 'critical');
  assert.equal((await mesh.records(storm[0]?.id ?? critical, 'accepted'))[0]?.priority, 'normal');
});

test('incidents / of one notification, an own general has the alerts that it selects as its task', async () => {
  const mesh = await startMesh({
    routes: mergeRoutes([{ match: { alertLabels: ['team=db'] }, generals: ['pager-general'] }]),
  });
  const event = alertEvent([{ service: 'login' }, { service: 'postgres', team: 'db' }]);
  await mesh.settle(await mesh.emit(event));
  assert.match(
    (await summarize(mesh, event, 'pager-general')) ?? '',
    /^Your task: 1 alert\n.*postgres.*Only for context: 1 alert\n.*login/s,
  );
  assert.match((await summarize(mesh, event)) ?? '', /^Your task: 2 alerts\n/);
});

test('incidents / the model is told the true size of a group with more alerts than are tracked', async () => {
  const mesh = await startMesh();
  const event = alertEvent(Array.from({ length: 650 }, (_, i) => ({ pod: `api-${i}` })));
  await mesh.settle(await mesh.emit(event));
  assert.match((await summarize(mesh, event)) ?? '', /^Your task: 650 alerts\n.*250 unlisted alerts/s);
});

test('incidents / a general remembers the answers to its own alert, not those to its group, and an investigation none', async () => {
  const mesh = await startMesh({
    routes: mergeRoutes([{ match: { kind: 'needs_attention' }, generals: ['pager-general'] }]),
  });
  mesh.general('eu').behaviour.result = { engine: 'model' };
  const events = ['login', 'search', 'login'].map((service) => alertEvent([{ service, cluster: 'eu' }]));
  for (const event of events) await mesh.settle(await mesh.emit(event));
  const { id: eventId, subject, type } = events[2] ?? assert.fail();
  const { boot, disk } = mesh.node('eu');
  const remember = async (general: string) => {
    const task = { eventId, subject, type, slot: buildSlotId(general) };
    return (await loadMemory(task, { journal: boot.replica, tables: disk })).map((each) => each.eventId);
  };
  assert.deepEqual([await remember('pager-general'), await remember(TRIAGE)], [[events[0]?.id], []]);
});

test('incidents / a replay does not hide the other limited alerts of its group', async () => {
  const mesh = await startMesh({ alerts: { incidents: true, investigationsPerHour: 1 } });
  const events = ['a', 'b', 'c'].map((service) => alertEvent([{ service, cluster: 'eu' }]));
  const replay = createReplayEvent(events[2] ?? assert.fail(), { unique: 'again' });
  for (const event of [...events, replay]) {
    await mesh.emit(event);
    await mesh.advance(1_000);
  }
  const [limited, ...others] = await listLimitedAlerts(0, mesh.node('agg').disk);
  assert.deepEqual([limited?.eventId, others], [events[1]?.id, []]);
});
