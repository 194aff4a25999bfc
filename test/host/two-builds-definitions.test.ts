import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { type DevNode, nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { PRIVATE, REPOSITORIES, startDefaultsScene } from '../e2e/defaults-scene.ts';
import { settledStory } from '../e2e/mesh.ts';
import { answerWith } from '../e2e/review-command/rig.ts';
import { postWebhook } from '../support/github.ts';
import { startModelServer } from '../support/model-servers/model-server.ts';
import { openAi } from '../support/model-servers/openai.ts';
import { waitFor } from '../support/wait-for.ts';
import { PATIENT, prepareTwoBuilds, type TwoBuilds } from './two-builds.ts';

/** The last release that knows nothing of applied sets. */
const RELEASE = '78c75dc7';
const INSTRUCTIONS = 'Check whether the issue is about money.';
const BROADCAST = { routing: { defaults: false }, routes: [{ generals: ['metrics-general'], strategy: 'broadcast' }] };

function node(name: string, role: DevNode['role'], fields: Partial<DevNode> = {}): DevNode {
  return { name, role, cluster: name, region: 'test', generals: ['metrics-general'], preferredPort: 0, ...fields };
}

const NODES = [
  node('orchestrator', 'orchestrator', { runsAppliedSets: true }),
  node('aggregator', 'aggregator'),
  node('old', 'general'),
  node('new', 'general', { runsAppliedSets: true }),
];
const OPTED_IN = NODES.map((each): DevNode => ({ ...each, runsAppliedSets: true }));

/** Opens an issue, and returns how its tasks have ended. */
async function settleIssue(mesh: DevMesh, number: number): Promise<string[]> {
  const issue = { number, title: 'Charged twice', body: 'Please refund.', user: { login: 'ann' } };
  const payload = { action: 'opened', issue, repository: { full_name: 'acme/app' } };
  const { delivery } = await postWebhook(mesh.url('aggregator'), mesh.secret, { event: 'issues', payload });
  const { tasks } = await settledStory(mesh, delivery, 60_000);
  return tasks.map(({ slot, state }) => `${slot} ${state}`).sort();
}

/** Applies a set with one general, and returns the output. */
async function apply({ mesh, dir, run }: TwoBuilds, name: string, header: string): Promise<string> {
  await mkdir(join(dir, 'generals'), { recursive: true });
  await writeFile(join(dir, `generals/${name}.md`), `---\n${header}\n---\n${INSTRUCTIONS}\n`);
  const { code, stdout, stderr } = await run('apply', 'generals', '--socket', mesh.sockets.orchestrator ?? '');
  assert.equal(code, 0, stderr);
  return stdout;
}

async function assertReadsAll(mesh: DevMesh, name: string): Promise<void> {
  const { ready, log } = await mesh.status(name);
  assert.deepEqual({ ready, unreadable: log.unreadable }, { ready: true, unreadable: 0 }, name);
}

test(
  `host / two builds / ${RELEASE} works beside a set, forwards it, and runs it once upgraded`,
  PATIENT,
  async (t) => {
    const prompts: string[] = [];
    const model = await startModelServer(openAi, ({ text }) => {
      prompts.push(text);
      return answerWith([]);
    });
    const env = { OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url };
    const builds = await prepareTwoBuilds(RELEASE, { nodes: NODES, env, overrides: BROADCAST });
    const { mesh, start, stop } = builds;
    t.after(() => builds.end().finally(() => model.close()));
    const awaitSet = (name: string) =>
      waitFor(`${name} to offer the general`, async () =>
        (await mesh.status(name)).generals.some((each) => each.name === 'billing'),
      );
    await builds.startAll('old', 'aggregator');

    await stop('new');
    assert.match(await apply(builds, 'billing', 'when: issue\nwhere: each-cluster'), /^old .* older version$/m);

    // Only the older nodes can give the set to `new`.
    await stop('orchestrator');
    start('new', 'new');
    await awaitSet('new');
    start('orchestrator', 'new');
    await mesh.waitUntilReady();
    const builtIn = ['metrics-general@new done', 'metrics-general@old done'];
    assert.deepEqual(await settleIssue(mesh, 1), ['billing@new done', ...builtIn]);
    for (const name of ['old', 'aggregator']) await assertReadsAll(mesh, name);

    // The upgraded node finds the set in the logs that the release stored.
    for (const { name } of NODES) await stop(name);
    const { config } = nodeFilePaths(mesh.node('old').dir);
    const definitions = { from: [mesh.node('orchestrator').peer] };
    await writeFile(config, JSON.stringify({ ...parse(await readFile(config, 'utf8')), definitions }));
    start('old', 'new');
    await awaitSet('old');
    for (const name of ['orchestrator', 'aggregator', 'new']) start(name, 'new');
    await mesh.waitUntilReady();
    assert.deepEqual(await settleIssue(mesh, 2), ['billing@new done', 'billing@old done', ...builtIn]);
    assert.ok(prompts.some((text) => text.includes(INSTRUCTIONS) && text.includes('cluster "old"')));
  },
);

test('host / two builds / apply names a node of 59284aba that cannot parse an automation', PATIENT, async (t) => {
  const builds = await prepareTwoBuilds('59284aba', { nodes: OPTED_IN });
  t.after(builds.end);
  await builds.startAll('old');
  assert.match(await apply(builds, 'billing', 'when: issue'), /It runs on 4 of 4 nodes/);
  const output = await apply(builds, 'billing', 'when: manual');
  assert.match(output, /^old: .*older version.*billing\.md has the event manual.*It runs on 3 of 4/ms);
  assert.equal((await builds.mesh.status('old')).definitions?.version, 1);
});

test('host / two builds / 7207cd8c0 works beside a set with a service, and apply names it', PATIENT, async (t) => {
  const service = createServer((_, response) => response.end('{"analysis":"Linted."}'));
  await once(service.listen(0, '127.0.0.1'), 'listening');
  const endpoints = [{ name: 'lint', url: `http://127.0.0.1:${(service.address() as AddressInfo).port}` }];
  const nodes = OPTED_IN.map((each) => (each.name === 'new' ? { ...each, overrides: { endpoints } } : each));
  const builds = await prepareTwoBuilds('7207cd8c0', { nodes, overrides: BROADCAST });
  const { mesh } = builds;
  t.after(() => builds.end().finally(() => service.close()));
  await builds.startAll('old');
  const output = await apply(builds, 'lint', 'when: issue\nendpoint: lint');
  assert.match(output, /^old: .*older version.*lint\.md has `endpoint`.*It runs on 3 of 4/ms);

  assert.deepEqual(await settleIssue(mesh, 1), ['lint done', 'metrics-general@new done', 'metrics-general@old done']);
  const hasResult = async () => {
    const [event] = await mesh.client('old').events({ limit: 1 });
    return event && (await mesh.client('old').explain(event.eventId)).settled;
  };
  await waitFor('the older node to read the result of the service', hasResult);
  await assertReadsAll(mesh, 'old');
});

test('host / two builds / beside 93038ec63, no model gets a file that the defaults exclude', PATIENT, async (t) => {
  const scene = await startDefaultsScene();
  const nodes = OPTED_IN.map((each) => ({ ...each, generals: ['code-review-general'] }));
  const builds = await prepareTwoBuilds('93038ec63', { nodes, env: scene.env, overrides: scene.overrides });
  const { mesh, dir, run } = builds;
  t.after(() => builds.end().finally(scene.end));
  await builds.startAll('old', 'aggregator');
  scene.lab.hook({ url: `${mesh.url('aggregator')}/webhook/github`, secret: mesh.secret });
  await mkdir(join(dir, 'generals'));
  await writeFile(join(dir, 'generals/routes.yaml'), 'reviews:\n  paths: ["!private/**"]\n');
  const { stdout } = await run('apply', 'generals', '--socket', mesh.sockets.orchestrator ?? '');
  assert.match(stdout, /older version.*routes\.yaml has `reviews`/s);

  // Each pull request has its own order of the nodes that may check its findings.
  for (const repository of [...REPOSITORIES, ...REPOSITORIES]) {
    const { received } = await scene.propose(mesh, repository);
    assert.match(received, /readPlan/);
    assert.doesNotMatch(received, PRIVATE);
  }
  const status = await run('status', '--socket', mesh.sockets.orchestrator ?? '');
  assert.match(status.stdout, /older version ignores the files/);

  // The upgraded node stored the orchestrator's card without the defaults.
  await builds.replace('old', 'new');
  await builds.stop('new');
  assert.doesNotMatch((await scene.propose(mesh, 'acme/greedy')).received, PRIVATE);
});
