import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventOrSubjectRendering } from '../../daemon/commands/cli/commands/work/explain/subject-view.ts';
import { PLAIN } from '../../daemon/commands/cli/output/paint.ts';
import { sumBy } from '../../lib/sum.ts';
import { Queries } from '../../operator/queries.ts';
import { createResultsApi } from '../../operator/results/results.ts';
import { loadRepositoriesView, searchUnfixedPulls } from '../../operator/views/repositories-view.ts';
import { countBySeverity, countSerious, isUnfixed } from '../../protocols/display/results-text.ts';
import { DAY_MS, MINUTE_MS } from '../../protocols/time.ts';
import { withOfflineNodes } from '../../roles/replica/queries/nodes/offline-nodes.ts';
import { rangeRows } from '../../roles/replica/tables/rows.ts';
import { filler, flaw } from '../fakes/flaw-finder.ts';
import { openSummaries } from '../support/summaries.ts';
import { AlertMesh } from './alerts/mesh.ts';
import { passUntil } from './alerts/run.ts';
import { OUTSIDER, READER } from './month/accounts.ts';
import { NODES, WITHOUT_FORGE } from './month/office.ts';
import { openReviewDesk, type ReviewDesk } from './reconciliation/desk.ts';
import { chanceOf } from './whole/chance.ts';
import type { SimNode } from './whole/sim-node.ts';

const KEEP_MS = 7 * DAY_MS;
const STEP_MS = 20_000;
const SERIOUS = { type: 'pull-request', status: 'open', severity: 'high', unfixed: true, limit: 100 } as const;
const SEEDS = process.env.SEED === undefined ? [1, 2] : [Number(process.env.SEED)];

/** `archive` drops no record, and `newcomer` starts with an empty disk. */
function openDesk(seed: number, expiresOpenSubjects?: () => boolean): Promise<ReviewDesk> {
  const observer = { cluster: 'eu', role: 'aggregator', offers: [], card: WITHOUT_FORGE } as const;
  return openReviewDesk({
    seed,
    keepMs: KEEP_MS,
    reviewers: 'one',
    nodes: [...NODES, { name: 'archive', ...observer }, { name: 'newcomer', ...observer }],
    late: ['newcomer'],
    equip: (name, office) => ({ ...office, skipsTime: true, keepsAll: name === 'archive', expiresOpenSubjects }),
  });
}

async function passDays({ mesh, github }: ReviewDesk, days: number): Promise<void> {
  for (let day = 0; day < days; day += 2) {
    github.tellOfRepository('repository edited', { round: mesh.records.length });
    await mesh.skip(2 * DAY_MS);
  }
}

function openViews({ card, replica, roster, runtime }: SimNode, knownSince?: number) {
  const logs = withOfflineNodes({ ...openSummaries(replica), roster, runtime, knownSince });
  const queries = new Queries({ self: card.peer }, { ...logs, openEvents: () => 0 });
  const parts = { ...logs, queries, forge: undefined };
  const api = createResultsApi({ keepMs: KEEP_MS }, parts);
  const display = { paint: PLAIN, width: 200, wide: false, now: runtime.wall() };
  return {
    api,
    explain: async (subject: string) => eventOrSubjectRendering.table(await api.subject({ subject }), display),
    repository: async () => {
      const facts = { self: card, polls: [], members: [], unfixed: await searchUnfixedPulls(parts) };
      return (await loadRepositoriesView(facts, parts)).repositories[0] ?? assert.fail('no repository');
    },
  };
}

/** Returns what the views of a node show about these open pull requests. */
async function readState(node: SimNode, subjects: readonly string[], knownSince?: number) {
  const { api, repository } = openViews(node, knownSince);
  const listed = (await api.subjects({ status: 'open', limit: 100 })).items;
  const pulls = [];
  for (const subject of subjects) {
    const { title, author, links, status, findings, dismissed, review, unknownUpTo } = await api.subject({ subject });
    const line = listed.find((each) => each.subject === subject);
    assert.deepEqual(
      [line?.title, line?.findings, line?.dismissed, line?.unknownUpTo],
      [title, countBySeverity(findings.filter(isUnfixed)), dismissed, undefined],
    );
    pulls.push({ title, author, links, status, findings, dismissed, review, unknownUpTo });
  }
  const serious = (await api.subjects(SERIOUS)).items.map(({ subject }) => subject).sort();
  const { pulls: states, serious: counts } = await repository();
  return { pulls, serious, listed: listed.length, states, open: counts?.open ?? 0 };
}

/** Opens, changes and merges pull requests for 40 days, while nodes restart. Returns those that are still open. */
async function playFortyDays(desk: ReviewDesk, seed: number): Promise<number[]> {
  const { mesh, github } = desk;
  const chance = chanceOf(seed);
  const open: number[] = [];
  const buildFiles = (name: string) => ({ [`src/${name}.ts`]: filler(name, 2) + flaw(name) });
  const change = (number: number, name: string) => {
    const threads = github.threadsOf(number);
    const thread = threads[chance.whole(0, threads.length - 1)] ?? assert.fail('no finding was posted');
    chance.pick([
      () => github.push(number, buildFiles(name)),
      () => github.push(number, { [thread.root.place.path]: filler(name, 2) }),
      () => github.setResolved(thread, 'bob', false),
      () => github.setResolved(thread, 'bob', true),
      () => github.comment(number, 'bob', `/mindmesh override F-${thread.remark} it is checked`),
      () => github.label(number, 'ada', name),
      () => github.close(open.splice(open.indexOf(number), 1)[0] ?? 0, 'ada', true),
    ])();
  };
  for (let round = 0; round < 7; round++) {
    for (const number of open.slice(1)) if (chance.percent(70)) change(number, `change${round}x${number}`);
    for (const name of round < 3 ? [`cart${round}`, `shop${round}`] : [])
      open.push(github.openPull('ada', { branch: name, files: buildFiles(name) }));
    await mesh.pass(STEP_MS);
    if (chance.percent(50)) mesh.killIn(0, chance.pick(['gate', 'desk', 'staff']));
    await mesh.pass(STEP_MS);
    await passDays(desk, 4);
  }
  await passDays(desk, 12);
  return open;
}

test('open subjects / a maintainer accepts a fork’s file for as long as its pull request is open (L10, W14)', async () => {
  const desk = await openDesk(1);
  const { mesh, github, check, checkAt } = desk;
  const number = github.openPull(OUTSIDER, { branch: 'key', files: { '.env': 'DB_PASSWORD=made-up-7Hq2\n' } });
  const after = async (act: () => unknown) => {
    await act();
    await mesh.pass(MINUTE_MS);
    return check(number);
  };
  await mesh.pass(MINUTE_MS);
  const { summary = '' } = checkAt(github.stateOf(number).head) ?? {};
  const [line = assert.fail(summary)] = /\/mindmesh accept \w+/.exec(summary) ?? [];
  assert.equal(await after(() => [OUTSIDER, READER].map((login) => github.comment(number, login, line))), 'given-up');
  assert.equal(await after(() => github.comment(number, 'bob', line)), 'success');

  await passDays(desk, 20);
  assert.equal(await after(() => github.push(number, { 'src/more.ts': filler('more', 1) })), 'success');
  assert.equal(await after(() => github.push(number, { '.env': 'DB_PASSWORD=made-up-9Zx4\n' })), 'given-up');
});

for (const seed of SEEDS) {
  test(`open subjects / seed ${seed}: after 40 days every view agrees with all records and with the check (L10)`, async () => {
    const desk = await openDesk(seed);
    const { mesh, github, subjectOf, check, checkAt } = desk;
    const open = await playFortyDays(desk, seed);
    const read = (name: string, since?: number) =>
      mesh.during(readState(mesh.nodeOf(name), open.map(subjectOf), since));
    const expected = await read('archive');
    assert.deepEqual(await read('desk'), expected);

    mesh.killIn(0, 'archive', DAY_MS);
    await mesh.pass(STEP_MS);
    mesh.start('newcomer');
    await mesh.pass(2 * MINUTE_MS);
    assert.deepEqual(await read('newcomer', mesh.wall - KEEP_MS), expected);

    // The labels make the mesh judge each pull request again.
    for (const number of open) github.label(number, 'ada', 'stale');
    await mesh.pass(MINUTE_MS);
    const serious = expected.pulls.map(({ findings }) => countSerious(countBySeverity(findings.filter(isUnfixed))));
    for (const [i, number] of open.entries()) {
      const { title = '' } = checkAt(github.stateOf(number).head) ?? {};
      assert.equal(Number(/(\d+) serious findings? open/.exec(title)?.[1] ?? 0), serious[i], title);
      assert.equal(check(number), expected.serious.includes(subjectOf(number)) ? 'failure' : 'success');
    }
    assert.deepEqual([expected.open, expected.states], [sumBy(serious, Number), { reviewed: open.length }]);
    const untouched = await mesh.during(openViews(mesh.nodeOf('newcomer')).explain(subjectOf(open[0] ?? 0)));
    assert.match(untouched, /pull request, open, by ada.*findings +1 high\n.*Flaw cart0 \(open\)/s);
    assert.deepEqual(mesh.troubles, []);
  });
}

test('open subjects / only the description and the reviews stay, and only until the pull request closes', async () => {
  const desk = await openDesk(1);
  const { mesh, github } = desk;
  const number = github.openPull('ada', { branch: 'cart', files: { 'src/cart.ts': flaw('cart') } });
  await mesh.pass(STEP_MS);
  github.setResolved(github.threadsOf(number)[0] ?? assert.fail(), 'bob', true);
  github.comment(number, 'bob', 'Looks good.');
  const run = { name: 'ci', head_sha: github.stateOf(number).head, status: 'completed', conclusion: 'success' };
  github.tellOfRepository('check_run completed', { check_run: { ...run, pull_requests: [{ number }] } });
  await mesh.pass(STEP_MS);
  const { tables } = mesh.nodeOf('desk').replica;
  const listKinds = async () =>
    (await mesh.during(rangeRows(tables, 'events'))).flatMap(([, { subject, kind }]) =>
      subject === desk.subjectOf(number) ? kind : [],
    );
  assert.ok((await listKinds()).includes('check_completed'));
  await passDays(desk, 20);
  assert.deepEqual(await listKinds(), ['pr_created']);

  github.close(number, 'ada', true);
  await passDays(desk, 26);
  assert.deepEqual(await listKinds(), []);
  for (const table of ['kept', 'kept_events', 'agent_actions', 'agent_rows'] as const)
    assert.deepEqual(await mesh.during(tables.range(table)), [], table);
  assert.deepEqual(mesh.troubles, []);
});

test('open subjects / reviews that expired before an upgrade are unknown, not clean', async () => {
  let isUpgraded = false;
  const desk = await openDesk(1, () => !isUpgraded);
  const { mesh, github, subjectOf, check } = desk;
  const flawed = github.openPull('ada', { branch: 'cart', files: { 'src/cart.ts': flaw('cart') } });
  const clean = github.openPull('ada', { branch: 'shop', files: { 'src/shop.ts': filler('shop', 2) } });
  await mesh.pass(STEP_MS);
  await passDays(desk, 12);
  assert.ok(mesh.records.every(({ type }) => type !== 'kept'));
  isUpgraded = true;
  mesh.killIn(0, 'gate');
  await mesh.pass(STEP_MS);
  const { api, explain, repository } = openViews(mesh.nodeOf('desk'));
  for (const _ of ['without events', 'after a clean push']) {
    for (const number of [flawed, clean])
      assert.match(
        await mesh.during(explain(subjectOf(number))),
        /findings +(1 high; others are )?unknown, because a review has expired/,
      );
    const list = async (query: Parameters<typeof api.subjects>[0]) =>
      (await mesh.during(api.subjects(query))).items.map(({ subject, unknownUpTo }) => [subject, unknownUpTo]).sort();
    const both = [
      [subjectOf(flawed), 'critical'],
      [subjectOf(clean), 'medium'],
    ];
    assert.deepEqual(await list({ status: 'open', limit: 10 }), both);
    assert.deepEqual(await list(SERIOUS), both.slice(0, 1));
    assert.equal((await mesh.during(repository())).unknown, 1);
    assert.deepEqual([flawed, clean].map(check), ['failure', 'success']);
    for (const number of [flawed, clean]) github.push(number, { 'src/more.ts': filler('more', 2) });
    await mesh.pass(STEP_MS);
  }
});

test('open subjects / an alert keeps its incident while it fires, also on a node that joins later', async () => {
  const mesh = new AlertMesh(1, { hasChat: false, keepMs: 3 * DAY_MS });
  const pass = (ms: number) => passUntil(mesh, mesh.transcript.now() + ms);
  const startsAt = new Date(mesh.transcript.now()).toISOString();
  const send = async (alertname: string, status: 'firing' | 'resolved') => {
    const labels = { alertname, severity: 'critical', cluster: 'eu', namespace: 'shop', service: 'app1x' };
    const alerts = [{ labels, startsAt, fingerprint: alertname, status }];
    const body = { groupKey: alertname, status, commonLabels: labels, alerts };
    mesh.send(body);
    await pass(2 * MINUTE_MS);
  };
  const read = async (name: string) => {
    const { api } = openViews(mesh.node(name));
    const reading = api.subjects({ type: 'alert', limit: 10 }).then(({ items }) =>
      Promise.all(
        items.map(async ({ subject }) => {
          const { title, status, severity, timeline } = await api.subject({ subject });
          return {
            title,
            status,
            severity,
            answers: timeline.flatMap(({ tasks }) => tasks.map((task) => task.summary)),
          };
        }),
      ),
    );
    await pass(MINUTE_MS);
    return reading;
  };
  await pass(MINUTE_MS);
  await send('CrashLoop', 'firing');
  await send('HighLatency', 'firing');
  await send('CrashLoop', 'resolved');
  const expected = await read('one');
  assert.deepEqual(expected.map(({ status }) => status).sort(), ['firing', 'resolved']);
  assert.match(JSON.stringify(expected), new RegExp(mesh.transcript.investigations[0]?.diagnosis ?? assert.fail()));
  for (let day = 0; day < 9; day++) {
    await pass(DAY_MS);
    await send('HighLatency', 'firing');
  }
  mesh.join();
  await pass(DAY_MS);
  for (const name of ['one', 'newcomer']) assert.deepEqual(await read(name), expected, name);

  // A silence stops the reminders, and the end is never sent.
  await pass(DAY_MS);
  const silenced = expected.map((each) => (each.status === 'firing' ? { ...each, status: 'unreported' } : each));
  for (const name of ['one', 'newcomer']) assert.deepEqual(await read(name), silenced, name);
  await send('HighLatency', 'firing');
  for (const name of ['one', 'newcomer']) assert.deepEqual(await read(name), expected, name);

  await send('HighLatency', 'resolved');
  for (let day = 0; day < 15; day++) {
    await pass(DAY_MS);
    assert.ok((await read('one')).every(({ status }) => status === 'resolved'));
  }
  for (const name of ['one', 'newcomer']) assert.deepEqual(await read(name), [], name);
  assert.deepEqual(mesh.troubles, []);
});

test('open subjects / an alert whose notifications have expired still shows as firing', async () => {
  const mesh = new AlertMesh(1, { hasChat: false, keepMs: 3 * DAY_MS, expiresOpenSubjects: true });
  const pass = (ms: number) => passUntil(mesh, mesh.transcript.now() + ms);
  await pass(MINUTE_MS);
  const labels = { alertname: 'CrashLoop', severity: 'critical', cluster: 'eu', namespace: 'shop', service: 'app1x' };
  const startsAt = new Date(mesh.transcript.now()).toISOString();
  const alerts = [{ labels, startsAt, fingerprint: 'a', status: 'firing' as const }];
  const body = { groupKey: 'a', status: 'firing', commonLabels: labels, alerts };
  for (let day = 0; day < 9; day++) {
    mesh.send(body);
    await pass(DAY_MS);
  }
  assert.ok(mesh.hasForgotten);
  const { api, explain } = openViews(mesh.node('one'));
  const reading = api
    .subjects({ status: 'firing', limit: 10 })
    .then(({ items }) => Promise.all(items.map(({ subject }) => explain(subject))));
  await pass(MINUTE_MS);
  assert.match((await reading).join(), /Unknown alert, whose notifications have expired\n +what +alert, firing/);
});

test('open subjects / an alert whose end is never sent expires after its last reminder', async () => {
  const mesh = new AlertMesh(1, { hasChat: false, keepMs: 3 * DAY_MS });
  const pass = (ms: number) => passUntil(mesh, mesh.transcript.now() + ms);
  await pass(MINUTE_MS);
  const labels = { alertname: 'CrashLoop', severity: 'critical', cluster: 'eu', namespace: 'shop', service: 'app1x' };
  const startsAt = new Date(mesh.transcript.now()).toISOString();
  const alerts = [{ labels, startsAt, fingerprint: 'a', status: 'firing' as const }];
  const body = { groupKey: 'a', status: 'firing', commonLabels: labels, alerts };
  for (let day = 0; day < 20; day++) {
    if (day < 5) mesh.send(body);
    await pass(DAY_MS);
    if (day === 5) assert.ok(!mesh.hasForgotten);
  }
  assert.ok(mesh.hasForgotten);
  const reading = openViews(mesh.node('one')).api.subjects({ limit: 10 });
  await pass(MINUTE_MS);
  assert.deepEqual((await reading).items, []);
});
