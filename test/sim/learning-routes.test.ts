import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadExperimentsView } from '../../operator/experiments/experiments-view.ts';
import { buildEventId } from '../../protocols/ids.ts';
import type { FileRule } from '../../protocols/work/route.ts';
import { chooseVariant } from '../../roles/orchestrator/routing/learning/variants.ts';
import { mergeRoutes } from '../../roles/orchestrator/routing/routes.ts';
import { outcomesRecord } from '../fakes/agent-records.ts';
import { pullRequestEvent } from '../fakes/events.ts';
import { remarksOf } from '../fakes/exposures.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';
import { eventAbout } from '../fakes/sim-orchestration.ts';

const [SECURITY, REVIEW] = ['security-general', 'code-review-general'];
const LARGE = 'openai/large';
const BY_MODEL: FileRule = {
  name: 'test',
  generals: [SECURITY],
  variants: [{ name: 'a' }, { name: 'b', model: LARGE }],
};

async function meshOf(...rules: readonly FileRule[]) {
  const routes = mergeRoutes(rules, { defaults: false });
  const mesh = new SimMesh({ routes });
  await mesh.add('agg', { roles: ['aggregator'] });
  for (const name of ['orc1', 'orc2']) await mesh.add(name, { roles: ['orchestrator'] });
  await mesh.add('gen', { offers: [SECURITY, REVIEW], models: ['openai/small'] });
  await mesh.advance(3_000);
  const subjects = Array.from({ length: 12 }, (_, i) => `acme/app#${i}`);
  const route = routes.at(-1) ?? assert.fail();
  const subjectOf = (name: string) => subjects.find((each) => chooseVariant(route, each)?.name === name) ?? '';
  return { mesh, subjects, subjectOf };
}

async function loadExperiment(mesh: SimMesh) {
  const { boot, disk, runtime } = mesh.node('agg');
  const parts = { journal: boot.replica, tables: disk, roster: boot.roster };
  return (await loadExperimentsView({ now: runtime.wall(), configured: [] }, parts)).experiments[0] ?? assert.fail();
}

function pushTo(subject: string, sha: string) {
  return eventAbout(subject, { kind: 'pr_created', data: pullRequestEvent({ head: { ref: 'topic', sha } }).data });
}

test('sim / variants / a subject keeps its variant under another owner, and counts once', async () => {
  const variants = [{ name: 'a' }, { name: 'b', generals: [REVIEW], strategy: 'load_balanced' as const }];
  const { mesh, subjects } = await meshOf({ name: 'test', generals: [SECURITY], variants });
  const decideAll = async () => {
    const ids = await Promise.all(subjects.map((subject) => mesh.emit(eventAbout(subject))));
    const decided: string[] = [];
    for (const id of ids) {
      const { distribution, tasks } = await mesh.settle(id);
      decided.push([distribution?.variants?.[0]?.name, ...tasks.map(({ slot, plan }) => [slot, plan.strategy])].join());
    }
    return decided;
  };
  const first = await decideAll();
  assert.deepEqual(new Set(first), new Set([`a,${SECURITY},round_robin`, `b,${REVIEW},load_balanced`]));
  await mesh.crash('orc1');
  assert.deepEqual(await decideAll(), first);
  const { variants: lines, notes } = await loadExperiment(mesh);
  const counts = ['a', 'b'].map((name) => first.filter((each) => each.startsWith(name)).length);
  assert.deepEqual([lines.map((line) => line.subjects), notes], [counts, []]);
});

test('sim / variants / a task waits for a node with its model, and no other node is asked', async () => {
  const { mesh, subjectOf } = await meshOf(BY_MODEL);
  const id = await mesh.emit(eventAbout(subjectOf('b')));
  await mesh.advance(20_000);
  const reason = (await mesh.story(id)).distribution?.waiting[0]?.reason ?? '';
  assert.match(reason, /gen in prod-us is missing the model openai\/large/);
  assert.equal((await loadExperiment(mesh)).variants[1]?.open, 1);
  await mesh.add('big', { offers: [SECURITY], models: [LARGE] });
  mesh.general('big').behaviour.failures = 1;
  await mesh.settle(id);
  assert.deepEqual(mesh.executions(id), [`big ${SECURITY}`, `big ${SECURITY}`]);
  const { variants, notes } = await loadExperiment(mesh);
  assert.deepEqual([variants[1]?.subjects, notes], [1, []]);
});

test('sim / variants / the retry of a review keeps the model, and belongs to the experiment', async () => {
  const { mesh, subjectOf } = await meshOf(BY_MODEL);
  await mesh.add('big', { offers: [SECURITY], models: [LARGE] });
  const event = pushTo(subjectOf('b'), 'h1');
  await mesh.settle(await mesh.emit(event));
  const data = { ...event.data, asked: { generals: [SECURITY] }, facts: { retryOfHead: 'h1', retry: 1 } };
  const id = await mesh.emit({ ...event, id: buildEventId('replay', 'owed-1'), causationid: event.id, data });
  const { distribution } = await mesh.settle(id);
  assert.equal(distribution?.variants?.[0]?.name, 'b');
  assert.equal((await mesh.records(id, 'accepted'))[0]?.model, LARGE);
});

test('sim / variants / an earlier route with the same general spoils the subject, and says so', async () => {
  const { mesh, subjectOf } = await meshOf({ generals: [SECURITY] }, BY_MODEL);
  await mesh.settle(await mesh.emit(eventAbout(subjectOf('b'))));
  const { variants, notes } = await loadExperiment(mesh);
  assert.deepEqual([variants[1]?.subjects, variants[1]?.leftOut], [0, 1]);
  assert.match(notes[0]?.problem ?? '', /^1 pull request or issue excluded from the comparison: another route/);
});

test('sim / variants / so does a route that had the same commit reviewed before, but not the experiment itself', async () => {
  const early = { match: { kind: 'review_started' }, generals: [SECURITY] };
  const { mesh } = await meshOf(early, { ...BY_MODEL, match: { kind: 'pr_created' } });
  await mesh.add('big', { offers: [SECURITY], models: [LARGE] });
  mesh.general('gen').behaviour.durationMs = 5_000;
  mesh.general('big').behaviour.durationMs = 5_000;
  const firsts = [{ ...pushTo('acme/app#1', 'h1'), kind: 'review_started' as const }, pushTo('acme/app#2', 'h1')];
  for (const first of firsts) {
    await mesh.emit(first);
    const { distribution } = await mesh.settle(await mesh.emit(pushTo(first.subject, 'h1')));
    assert.equal(distribution?.reviewedFor?.[0]?.eventId, first.id);
    await mesh.settle(first.id);
  }
  const { variants } = await loadExperiment(mesh);
  const count = (name: 'subjects' | 'leftOut') => variants.reduce((sum, line) => sum + line[name], 0);
  assert.deepEqual([count('subjects'), count('leftOut')], [1, 1]);
});

test('sim / learned / is load_balanced until outcomes arrive, and then moves no open pull request', async () => {
  const { mesh } = await meshOf({ name: 'test', generals: [SECURITY, REVIEW], strategy: 'learned' });
  const decide = async (subject: string, sha: string) => {
    const { tasks } = await mesh.settle(await mesh.emit(pushTo(subject, sha)));
    return tasks.map(({ slot, plan }) => `${slot} ${plan.strategy}`).sort();
  };
  const both = [`${REVIEW} load_balanced`, `${SECURITY} load_balanced`];
  assert.deepEqual(await decide('acme/app#1', 'h1'), both);
  const since = Math.round(mesh.node('gen').runtime.wall());
  const remarks = [...remarksOf(SECURITY, 30, 0, { since }), ...remarksOf(REVIEW, 30, 30, { since })];
  await mesh.append('gen', outcomesRecord({}, { remarks }));
  await mesh.advance(61_000);
  assert.deepEqual(await decide('acme/app#2', 'h1'), both.slice(0, 1));
  assert.deepEqual(await decide('acme/app#1', 'h2'), both);
  await mesh.crash('orc1');
  await mesh.restart('orc1');
  const [weighing] = mesh.orchestrator('orc1').routeTest(pushTo('acme/app#3', 'h1')).weighings ?? [];
  assert.deepEqual(
    weighing?.generals.map(({ weight }) => weight?.toFixed(2)),
    ['0.05', '0.95'],
  );
});
