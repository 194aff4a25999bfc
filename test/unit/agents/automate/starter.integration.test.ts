import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runGeneral } from '../../../../agents/automate/campaigns/run-general.ts';
import { selectRepositories } from '../../../../agents/automate/campaigns/select.ts';
import { CAMPAIGN_WINDOW, STUCK_REPOSITORY_MS } from '../../../../agents/automate/campaigns/starter.ts';
import { CAMPAIGN_RULE } from '../../../../protocols/display/campaign-rules.ts';
import type { EventId } from '../../../../protocols/ids.ts';
import { findNextTime } from '../../../../protocols/settings/cron.ts';
import { DAY_MS, MINUTE_MS } from '../../../../protocols/time.ts';
import { buildRepositoryEventId } from '../../../../protocols/work/campaign.ts';
import { buildCronEventId, parseCronRoute } from '../../../../protocols/work/cron.ts';
import type { OrchestratorOptions } from '../../../../roles/orchestrator/orchestrator.ts';
import { followRoutes } from '../../../../roles/orchestrator/routing/definitions/route-source.ts';
import { appendSettledEvent } from '../../../../roles/orchestrator/schedules/campaign-event.ts';
import { Schedules } from '../../../../roles/orchestrator/schedules/schedules.ts';
import { Retention } from '../../../../roles/replica/retention/retention.ts';
import { getRow } from '../../../../roles/replica/tables/rows.ts';
import { meshEvent } from '../../../fakes/events.ts';
import { countingMeter } from '../../../fakes/manual-runtime.ts';
import { MemorySets } from '../../../fakes/memory-sets.ts';
import { SimMesh } from '../../../fakes/sim-mesh.ts';

const NAMES = Array.from({ length: 10 }, (_, i) => `acme/app-${i}`);
const toFile = (when: string, more = '') => `---\nwhen: { ${when} }\n${more}---\nLook.\n`;
const DAILY = 'schedule: "15 22 * * *"';
const FILES = {
  'bump.md': toFile(`${DAILY}, repositories: ["acme/*"]`, 'where: [eu]\noutput: issue\n'),
  'weekly.md': toFile('schedule: "0 8 * * MON"'),
  'greet.md': toFile('events: issue'),
};

async function startMesh(options: Partial<OrchestratorOptions> = {}) {
  const sets = new MemorySets();
  sets.apply(FILES);
  const routes = followRoutes({ defaults: false }, sets);
  const mesh = new SimMesh({ routes, ...options });
  await mesh.add('agg', { roles: ['aggregator'] });
  await mesh.add('gen', { offers: ['bump'], cluster: 'eu', writesIssues: true });
  await mesh.add('reader', { offers: ['bump'], cluster: 'eu' });
  await mesh.add('far', { offers: ['bump', 'general-purpose-general'], writesIssues: true });
  for (const name of ['orc1', 'orc2']) await mesh.add(name, {});
  await mesh.advance(3_000);
  const partsOf = (name: string) => {
    const { card: self, boot, disk: tables, runtime } = mesh.node(name);
    return { self, journal: boot.replica, tables, runtime, routes, listConnected: async () => ({ names: NAMES }) };
  };
  const listIds = (id: EventId) => NAMES.map((name) => buildRepositoryEventId(id, name));
  return {
    mesh,
    partsOf,
    listIds,
    apply: (files: Record<string, string>) => sets.apply(files, mesh.node('agg').runtime.wall()),
    run: async (general = 'bump', repositories: string[] = [], node = 'orc1') => {
      const started = await runGeneral({ general, repositories }, partsOf(node));
      await mesh.advance(100);
      return started;
    },
    countStarted: (id: EventId) => listIds(id).filter((each) => getRow(mesh.node('agg').disk, 'ids', each)).length,
    finish: (id: EventId) => Array.fromAsync(listIds(id), async (each) => (await mesh.settle(each)).distribution?.rule),
  };
}

test('campaign / a schedule gives each repository one task, on a node that fits', async () => {
  const { mesh, partsOf, finish } = await startMesh();
  for (const name of ['orc1', 'orc2']) {
    const parts = { ...partsOf(name), findNextTime, isOwner: () => true, isReady: () => true };
    const note = parts.journal.note.bind(parts.journal);
    new Schedules({ org: 'acme', routes: parts.routes, retentionMs: 7 * DAY_MS }, { ...parts, note }).start();
  }
  const id = buildCronEventId('bump.md', Date.UTC(2023, 10, 14, 22, 15));
  await finish(id);
  assert.deepEqual(
    mesh.executions(),
    NAMES.map(() => 'gen bump'),
  );
  assert.deepEqual((await mesh.story(id)).tasks, []);
});

test('campaign / an owner that does not know campaigns does not route the event', async () => {
  const { mesh, partsOf } = await startMesh();
  const events = NAMES.map((subject, i) => meshEvent({ id: `campaign:${i}`, subject }));
  for (const event of events) await appendSettledEvent(event, CAMPAIGN_RULE, partsOf('orc1'));
  await mesh.crash('orc1');
  await mesh.advance(MINUTE_MS);
  for (const { id } of events) assert.equal((await mesh.records(id, 'distribution')).length, 1);
  assert.deepEqual(mesh.executions(), []);
});

for (const killed of [['orc1'], ['orc2'], ['orc1', 'orc2']]) {
  test(`campaign / continues exactly once after killing ${killed}`, async () => {
    const { mesh, run, finish, listIds, countStarted } = await startMesh();
    const { eventId } = await run();
    assert.equal(countStarted(eventId), CAMPAIGN_WINDOW);
    for (const name of killed) await mesh.crash(name);
    if (killed.length === 2) await mesh.restart('orc2');
    await finish(eventId);
    for (const id of listIds(eventId))
      assert.deepEqual([mesh.executions(id).length, (await mesh.records(id, 'event')).length], [1, 1]);
  });
}

test('campaign / stuck repositories do not stop the rest, and the next campaign skips them', async () => {
  const { mesh, run, finish, listIds } = await startMesh();
  mesh.general('gen').behaviour.durationMs = 60 * MINUTE_MS;
  const first = await run();
  mesh.general('gen').behaviour.durationMs = 1_000;
  await mesh.advance(STUCK_REPOSITORY_MS);
  for (const id of listIds(first.eventId).slice(CAMPAIGN_WINDOW)) await mesh.settle(id);
  assert.deepEqual(
    await finish((await run()).eventId),
    NAMES.map((_, i) => (i < CAMPAIGN_WINDOW ? 'campaign-overlap' : 'asked')),
  );
});

for (const [rule, files, retentionMs] of [
  ['repository-paused', { 'routes.yaml': 'paused: ["acme/*"]' }],
  ['campaign-withdrawn', { 'bump.md': toFile(`${DAILY}, repositories: [acme/app-0]`) }],
  ['campaign-expired', {}, 1_800],
] as const) {
  test(`campaign / queued repositories end as ${rule}`, async () => {
    const { run, finish, apply } = await startMesh({ retentionMs });
    const { eventId } = await run();
    apply({ ...FILES, ...files });
    assert.deepEqual(
      await finish(eventId),
      NAMES.map((_, i) => (i < CAMPAIGN_WINDOW ? 'asked' : rule)),
    );
  });
}

test('campaign / is removed after the retention, and does not start again', async () => {
  const { mesh, run, finish, listIds } = await startMesh({ retentionMs: MINUTE_MS });
  const { eventId } = await run();
  await finish(eventId);
  const restartAll = async () => {
    for (const name of mesh.nodes.keys()) {
      await mesh.crash(name);
      await mesh.restart(name);
    }
    await mesh.advance(MINUTE_MS);
  };
  // A short log is dropped only after it has ended.
  await restartAll();
  for (let round = 0; round < 3; round++) {
    for (const {
      boot: { replica },
      disk,
      runtime,
    } of mesh.nodes.values()) {
      const parts = { replica, disk, tables: disk, runtime, meter: countingMeter() };
      await new Retention({ keepMs: MINUTE_MS }, { ...parts, lowestOf: (log) => replica.lengthOf(log) }).sweep();
    }
  }
  await mesh.advance(MINUTE_MS);
  await restartAll();
  for (const [name, { disk }] of mesh.nodes) {
    for (const id of [eventId, ...listIds(eventId)]) assert.equal(getRow(disk, 'ids', id), undefined, `${name} ${id}`);
    assert.deepEqual(await disk.range('subject_events'), []);
  }
});

test('campaign / ends when its general is removed', async () => {
  const { mesh, run, finish, apply } = await startMesh();
  mesh.general('gen').behaviour.durationMs = MINUTE_MS;
  const { eventId } = await run();
  apply({});
  for (const { card } of mesh.nodes.values()) for (const offer of card.generals) offer.retired = true;
  assert.equal((await finish(eventId)).at(-1), 'campaign-withdrawn');
});

test('generals run / narrows the repositories, fires a schedule, and explains what it cannot start', async () => {
  const { run, apply } = await startMesh();
  assert.deepEqual((await run('bump.md', ['Acme/App-1'])).repositories, ['acme/app-1']);
  assert.equal(parseCronRoute((await run('weekly')).eventId), 'weekly.md');
  apply({ ...FILES, 'routes.yaml': 'paused: [acme/app-2]' });
  const refusals: readonly [RegExp, ...Parameters<typeof run>][] = [
    [/no Markdown general bumb/, 'bumb'],
    [/started by events/, 'greet'],
    [/already started/, 'weekly'],
    [/not about repositories/, 'weekly', ['acme/app-1']],
    [/matches globex\/app and when.repositories/, 'bump', ['acme/app-1', 'globex/app']],
    [/matches !acme\/ap-1/, 'bump', ['!acme/ap-1']],
    [/are paused/, 'bump', ['acme/app-2']],
    [/not an orchestrator/, 'bump', [], 'agg'],
  ];
  for (const [message, ...request] of refusals) await assert.rejects(run(...request), message);
});

test('generals run / requires repositories if the file has none', async () => {
  const { partsOf } = await startMesh();
  const parts = partsOf('orc1');
  const general = { ...(parts.routes.current().generals.get('bump') ?? assert.fail()), repositories: undefined };
  await assert.rejects(selectRepositories(general, [], parts), /has no when.repositories/);
  assert.deepEqual((await selectRepositories(general, ['acme/*', '!acme/app-0'], parts)).names, NAMES.slice(1));
});
