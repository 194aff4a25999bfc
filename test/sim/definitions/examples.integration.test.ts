import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { MAX_EXPLANATIONS_PER_COMMIT } from '../../../agents/develop/ci/handler.ts';
import { readDefinitions } from '../../../daemon/node/config/definition-files.ts';
import { SCHEDULE_ANSWER_TIMEOUT_MS } from '../../../operator/notices/due/unanswered.ts';
import { Notices } from '../../../operator/notices/notices.ts';
import { NoticeSchema } from '../../../protocols/effects/notice.ts';
import { HOUR_MS, MINUTE_MS, timestamp } from '../../../protocols/time.ts';
import { assembleEffects } from '../../../roles/effects/assemble.ts';
import { buildRouteTable } from '../../../roles/orchestrator/routing/definitions/route-table.ts';
import { buildCronEvent } from '../../../roles/orchestrator/schedules/cron-event.ts';
import type { ForgeCheck } from '../../../roles/ports/forge/forge.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { OutsideWorld } from '../../fakes/effect-world.ts';
import { filler, flaw, flawReview } from '../../fakes/flaw-finder.ts';
import { OUTSIDER } from '../month/accounts.ts';
import { NODES, type OfficeMesh, type OfficeOptions } from '../month/office.ts';
import { REPOSITORY, WHERE } from '../month/payloads.ts';
import { openReviewDesk } from '../reconciliation/desk.ts';
import { SILENT_METER } from '../whole/sim-runtime.ts';

const { files: EXAMPLES } = readDefinitions(join(import.meta.dirname, '../../../examples/generals'));
const SOON_MS = 20_000;
const TOKEN = `ghp_${'a1B2c3D4e'.repeat(4)}`;
const LOG = `npm test\nusing ${TOKEN}\nAssertionError: expected 3 items, got 2`;

/** Applies the shipped examples. The model finds flaws only for `migrations`, and repeats the error of a log. */
async function openOffice(options: OfficeOptions = {}, files = EXAMPLES) {
  const checks = new Map<string, ForgeCheck[]>();
  const explanations: string[] = [];
  const answer = (prompt: string) => {
    const plain = { findings: [], recommendations: [], confidence: 0.9 };
    if (prompt.includes('Explain the failure')) {
      explanations.push(prompt);
      return {
        ...plain,
        summary: `The change drops an item. ${[...prompt.matchAll(/=== (\w+): failure/g)].length} failed.`,
      };
    }
    if (prompt.includes('Stay quiet') && prompt.includes('write only NO_REPLY'))
      return { ...plain, summary: 'NO_REPLY' };
    if (prompt.includes('last seven days'))
      return { ...plain, summary: `Healthy in ${/the cluster "(\w+)"/.exec(prompt)?.[1]}.` };
    const isBlind = prompt.includes('<<<DIFF') && !prompt.includes('Review the database migrations');
    return { ...flawReview(isBlind ? '' : prompt), labels: [] };
  };
  const desk = await openReviewDesk(
    {
      ...options,
      optIn: { from: [peerNamed('desk')], routing: { reviewers: 'one', digest: 'local' } },
      forge: (forge) => ({
        ...forge,
        checks: async ({ sha }) => ({ items: checks.get(sha) ?? [], cut: false }),
        checkOutput: async ({ name }) => ({ text: '', annotations: [], log: name === 'lint' ? undefined : LOG }),
      }),
    },
    answer,
  );
  const { mesh, github } = desk;
  const sets = mesh.nodeOf('desk').sets ?? assert.fail('not opted in');
  await mesh.during(sets.write({ files, by: 'alice', replaces: undefined }));
  await mesh.pass(SOON_MS);
  const addFailure = (sha: string, name: string, url: string, summary?: string) =>
    checks.set(sha, [...(checks.get(sha) ?? []), { name, status: 'completed', conclusion: 'failure', url, summary }]);
  return {
    ...desk,
    explanations,
    addFailure,
    /** Replaces the checks of a commit, and sends the end of a suite that names no pull request. */
    report: async (sha: string, results: Record<string, string>, run = 1) => {
      checks.set(
        sha,
        Object.entries(results).map(([name, conclusion], job) => ({
          name,
          status: 'completed',
          conclusion,
          url: jobUrl(run, job),
        })),
      );
      const conclusion = Object.values(results).at(-1);
      const suite = { id: mesh.now, status: 'completed', conclusion, head_sha: sha, pull_requests: [] };
      github.tellOfRepository('check_suite completed', { check_suite: suite });
      await mesh.pass(SOON_MS);
    },
    push: async (number: number) => {
      github.push(number, { 'src/next.ts': filler(`next${mesh.now}`, 1) });
      await mesh.pass(SOON_MS);
      return github.stateOf(number).head;
    },
    open: async (files: Record<string, string>, author = 'ada') => {
      const number = github.openPull(author, { branch: `work-${mesh.now}`, files });
      await mesh.pass(SOON_MS);
      return { number, sha: github.stateOf(number).head };
    },
    /** Sends what GitHub does when a workflow fails. Without `number`, it names no pull request, as for a fork. */
    failSuite: async (sha: string, { number, branch = null }: { number?: number; branch?: string | null } = {}) => {
      const pulls = number === undefined ? [] : [{ number, base: { repo: { id: WHERE.id } } }];
      const run = {
        status: 'completed',
        conclusion: 'failure',
        head_sha: sha,
        head_branch: branch,
        pull_requests: pulls,
      };
      for (const name of ['check_run', 'workflow_job', 'workflow_run', 'check_suite'])
        github.tellOfRepository(`${name} completed`, { [name]: { ...run, id: mesh.now } });
      await mesh.pass(SOON_MS);
    },
    failStatus: async (sha: string, context: string, url: string) => {
      addFailure(sha, context, url);
      github.tellOfRepository('status', {
        id: mesh.now,
        sha,
        context,
        state: 'failure',
        target_url: url,
        branches: [],
      });
      await mesh.pass(SOON_MS);
    },
    posted: () => github.comments.filter(({ body }) => body.startsWith('### Why CI failed')),
  };
}

const CHAT_NODES = NODES.map((node) => (node.name === 'gate' ? { ...node, card: { notices: ['ops'] } } : node));
const CART = { 'src/cart.ts': filler('cart', 2) };
const jobUrl = (run: number, job: number) => `https://github.com/${REPOSITORY}/actions/runs/${run}/job/${job}`;

test('examples / migrations.md reviews its directory, and no other', async () => {
  const { open, check, readers } = await openOffice();
  const inside = await open({ 'db/migrations/007-drop.sql': flaw('drop') });
  const outside = await open({ 'src/drop.ts': flaw('drop') });
  const results = [inside, outside].map(({ number }) => [check(number), readers(number).includes('migrations')]);
  assert.deepEqual(results, [
    ['failure', true],
    ['success', false],
  ]);
});

for (const author of ['ada', OUTSIDER]) {
  test(`examples / ci-failure.md explains each failed run once on the pull request of ${author}`, async () => {
    const { open, addFailure, failSuite, explanations, posted, check } = await openOffice();
    const { number, sha } = await open(CART, author);
    const place = author === OUTSIDER ? {} : { number };
    addFailure(sha, 'test', jobUrl(1, 1));
    await failSuite(sha, place);
    await failSuite(sha, place);
    const [prompt = ''] = explanations;
    assert.equal(explanations.length, 1);
    assert.match(prompt, /<<<CHECKS[^>]*expected 3 items, got 2/);
    assert.match(prompt, /cartLine1/);
    assert.ok(!prompt.includes(TOKEN));
    assert.match(posted()[0]?.body ?? '', /drops an item\. 1 failed\.\s+<sub>Each run is explained once.*\s+<!--/);

    addFailure(sha, 'lint', jobUrl(2, 1));
    await failSuite(sha, place);
    assert.deepEqual(
      posted().map((each) => [each.number, /\d failed/.exec(each.body)?.[0]]),
      [[number, '2 failed']],
    );
    assert.match(posted()[0]?.body ?? '', /needs read permission for Actions/);
    assert.equal(check(number), 'success');
  });
}

test('examples / ci-failure.md keeps one comment current, and needs no model for checks that pass', async () => {
  const { open, push, report, explanations, posted } = await openOffice();
  const { number, sha: first } = await open(CART);
  const assertSays = (text: string, calls: number) =>
    assert.deepEqual([posted().map(({ body }) => body.split('\n')[2]), explanations.length], [[text], calls]);
  await report(first, { test: 'failure' });
  await report(first, { test: 'failure', docs: 'success' });
  assertSays(`CI failed on ${first.slice(0, 7)}.`, 1);
  await report(first, { test: 'success' });
  assertSays('**Passed in a re-run:** `test`.', 1);
  assert.match(posted()[0]?.body ?? '', /<details>.*drops an item.*<\/details>/s);
  await report(first, { test: 'failure' });
  assertSays(`CI failed on ${first.slice(0, 7)}.`, 1);

  const second = await push(number);
  await report(second, { test: 'failure' }, 2);
  await report(first, { test: 'success' });
  assertSays(`CI failed on ${second.slice(0, 7)}.`, 2);

  const third = await push(number);
  await report(third, { docs: 'success' }, 3);
  assertSays(`CI failed on ${second.slice(0, 7)}.`, 2);
  await report(third, { docs: 'success', test: 'success' }, 3);
  await report(second, { test: 'failure' }, 4);
  await report(await push(number), { docs: 'success' }, 5);
  assertSays(`**Passed on ${third.slice(0, 7)}:** \`test\`.`, 2);
});

for (const news of ['a push', 'a re-run']) {
  test(`examples / ci-failure.md does not post an answer that ${news} has overtaken`, async () => {
    const { mesh, habit, open, push, report, explanations, posted } = await openOffice();
    const { number, sha } = await open(CART);
    habit.delayMs = 2 * SOON_MS;
    await report(sha, { test: 'failure' });
    habit.delayMs = 0;
    const head = news === 'a push' ? await push(number) : sha;
    await report(head, { test: 'success' });
    await mesh.pass(SOON_MS);
    assert.deepEqual([explanations.length, posted().length], [1, 0]);
    await report(head, { test: 'failure' });
    assert.deepEqual([explanations.length, posted().length], [2, 1]);
  });
}

test('examples / ci-failure.md explains the statuses of one run once, and few runs of a commit', async () => {
  const { open, failStatus, explanations, posted } = await openOffice();
  const { sha } = await open(CART);
  for (const job of [1, 2]) await failStatus(sha, `job${job}`, jobUrl(1, job));
  assert.equal(explanations.length, 1);
  for (const build of [1, 2, 3]) await failStatus(sha, `build${build}`, `https://ci.test/${build}`);
  assert.deepEqual([explanations.length, posted().length], [MAX_EXPLANATIONS_PER_COMMIT, 1]);
});

test('examples / ci-failure.md skips the checks of mindmesh and outdated commits', async () => {
  const { mesh, github, open, addFailure, failSuite, explanations } = await openOffice();
  const { number, sha } = await open(CART);
  addFailure(sha, 'mindmesh', `https://github.com/${REPOSITORY}/pull/${number}#mm-${'a'.repeat(20)}`);
  await failSuite(sha, { number });
  github.push(number, { 'src/late.ts': filler('late', 1) });
  await mesh.pass(SOON_MS);
  addFailure(sha, 'test', jobUrl(1, 1));
  await failSuite(sha, { number });
  const skips = mesh.records.flatMap((each) =>
    each.type === 'done' && each.result.general === 'ci-failure' ? [each.result.passed] : [],
  );
  assert.deepEqual(explanations, []);
  assert.deepEqual(skips, [
    'no check other than those of mindmesh has failed',
    'the pull request is closed or has a newer commit',
  ]);
});

test('examples / ci-failure.md answers on the commit of a broken default branch', async () => {
  const { github, addFailure, failSuite } = await openOffice();
  github.settings = '# A commit on main.\n';
  const sha = github.history.resolve('main');
  addFailure(sha, 'test', jobUrl(1, 1));
  await failSuite(sha, { branch: 'main' });
  const own = github.checks.filter(({ name }) => name.startsWith('ci-failure'));
  assert.deepEqual(
    own.map((each) => [each.sha, each.name, each.conclusion, each.title]),
    [[sha, 'ci-failure (explanation)', 'neutral', 'The change drops an item.']],
  );
});

test('examples / weekly-report.md posts the answer of each cluster, and names one that is down', async () => {
  const inCluster = (cluster: string) => ({ name: cluster, cluster, role: 'general', offers: [] }) as const;
  const { mesh } = await openOffice({ nodes: [...CHAT_NODES, inCluster('us'), inCluster('asia')] });
  const listMessages = startChannel(mesh);
  mesh.killIn(0, 'asia', SCHEDULE_ANSWER_TIMEOUT_MS + 5 * MINUTE_MS);
  await mesh.pass(MINUTE_MS);
  await fireSchedule(mesh);
  await mesh.pass(SOON_MS);
  const reportOf = (cluster: string) => `Weekly cluster report (${cluster}): Healthy in ${cluster}.`;
  assert.deepEqual(listMessages().sort(), [reportOf('eu'), reportOf('us')]);
  await mesh.pass(HOUR_MS / 2);
  assert.deepEqual(listMessages().slice(2), [
    'No answer yet: schedule weekly-report.md: No answer after 15 minutes from weekly-report in cluster asia.',
    reportOf('asia'),
  ]);
});

test('examples / with the output chat, a finding on an external pull request reaches only the channel', async () => {
  const text = '---\nwhen: { paths: [db/] }\noutput: chat\n---\nReview the database migrations.\n';
  const { mesh, github, open, check } = await openOffice({ nodes: CHAT_NODES }, [{ name: 'schema.md', text }]);
  const listMessages = startChannel(mesh);
  await open(CART);
  const { number } = await open({ 'db/007.sql': flaw('drop') }, OUTSIDER);
  assert.deepEqual(
    listMessages().map((message) => message.split(':')[0]),
    [`Schema (eu) on ${REPOSITORY}#${number}`],
  );
  assert.deepEqual([check(number), github.comments, github.reviews], ['success', [], []]);
});

test('examples / a schedule with nothing to say posts nothing, and is not reported as unanswered', async () => {
  const text = '---\nwhen: { schedule: "0 8 * * MON" }\ntools: []\n---\nStay quiet if all is well.\n';
  const { mesh } = await openOffice({ nodes: CHAT_NODES }, [{ name: 'watch.md', text }]);
  const listMessages = startChannel(mesh);
  await fireSchedule(mesh);
  await mesh.pass(SCHEDULE_ANSWER_TIMEOUT_MS + 5 * MINUTE_MS);
  assert.ok(mesh.records.some((each) => each.type === 'done' && each.result.answer.summary === 'NO_REPLY'));
  assert.deepEqual(listMessages(), []);
});

/** Gives the aggregator a channel with the default `schedules`. Returns a function that lists its messages. */
function startChannel(mesh: OfficeMesh): () => string[] {
  const { card, replica, roster, runtime } = mesh.nodeOf('gate');
  const world = new OutsideWorld();
  const adapter = world.adapter();
  const parts = { journal: replica, tables: replica.tables, runtime, meter: SILENT_METER };
  const { service } = assembleEffects({ self: card.peer }, { ...parts, adapters: { 'slack-notice': adapter } });
  const wanted = { events: [], results: [], schedules: ['*'], waiting: true };
  const channel = { ...wanted, effect: 'slack-notice', name: 'slack', id: 'ops', target: { channel: '#ops' } } as const;
  new Notices({ self: card.peer, channel, needsApproval: () => true }, { ...parts, roster, adapter, service }).start();
  return () =>
    world.items
      .map(({ body }) => NoticeSchema.parse(body))
      .map(({ title, text }) => `${title}: ${text.split('\n')[0]}`);
}

/** Waiting for Monday would take the simulator minutes. */
async function fireSchedule(mesh: OfficeMesh): Promise<void> {
  const { replica, runtime, sets } = mesh.nodeOf('desk');
  const route = buildRouteTable({}, sets?.current()).routes.find(({ schedule }) => schedule !== undefined);
  assert.ok(route?.schedule !== undefined);
  const at = timestamp(runtime);
  const event = buildCronEvent({ ...route, schedule: route.schedule }, { org: 'acme', time: at, missed: 0 });
  await mesh.during(replica.append({ type: 'event', at, event }));
}
