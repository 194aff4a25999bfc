import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { type DevNode, nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { daemonOfRelease } from '../../scripts/rigs/surface/daemon-of-release.ts';
import { settledStory } from '../e2e/mesh.ts';
import { answerWith } from '../e2e/review-command/rig.ts';
import { postWebhook } from '../support/github.ts';
import { startModelServer } from '../support/model-servers/model-server.ts';
import { openAi } from '../support/model-servers/openai.ts';
import { waitFor } from '../support/wait-for.ts';

/** The last release that knows nothing of applied sets. */
const RELEASE = '78c75dc7';
const LAUNCHER = { command: process.execPath, args: [resolve(import.meta.dirname, '../surface/either-build.js')] };
const INSTRUCTIONS = 'Check whether the issue is about money.';
/** Both daemons may have to be built first. */
const PATIENT = { timeout: 500_000 };

function node(name: string, role: DevNode['role'], fields: Partial<DevNode> = {}): DevNode {
  return { name, role, cluster: name, region: 'test', generals: ['metrics-general'], preferredPort: 0, ...fields };
}

const NODES = [
  node('orchestrator', 'orchestrator', { runsAppliedSets: true }),
  node('aggregator', 'aggregator'),
  node('old', 'general'),
  node('new', 'general', { runsAppliedSets: true }),
];

/** Opens an issue, and returns how its tasks have ended. */
async function settleIssue(mesh: DevMesh, number: number): Promise<string[]> {
  const issue = { number, title: 'Charged twice', body: 'Please refund.', user: { login: 'ann' } };
  const payload = { action: 'opened', issue, repository: { full_name: 'acme/app' } };
  const { delivery } = await postWebhook(mesh.url('aggregator'), mesh.secret, { event: 'issues', payload });
  const { tasks } = await settledStory(mesh, delivery, 60_000);
  return tasks.map(({ slot, state }) => `${slot} ${state}`).sort();
}

test(
  `host / two builds / ${RELEASE} works beside a set, forwards it, and runs it after its upgrade`,
  PATIENT,
  async (t) => {
    const [[oldBuild = ''], [newBuild = '']] = [(await daemonOfRelease(RELEASE)).args, (await releasedDaemon()).args];
    const prompts: string[] = [];
    const model = await startModelServer(openAi, ({ text }) => {
      prompts.push(text);
      return answerWith([]);
    });
    const dir = await mkdtemp(join(tmpdir(), 'mindmesh-two-builds-'));
    const mesh = await DevMesh.prepare({
      dir,
      preferPorts: false,
      launcher: LAUNCHER,
      nodes: NODES,
      env: { OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url, MINDMESH_BUILD: newBuild },
      overrides: { routing: { defaults: false }, routes: [{ generals: ['metrics-general'], strategy: 'broadcast' }] },
    });
    t.after(async () => {
      await mesh.stop();
      await model.close();
      await rm(dir, { recursive: true, force: true });
    });
    const stop = async (name: string) => {
      const child = mesh.child(name);
      child?.signal('SIGTERM');
      await child?.exited;
    };
    const awaitSet = (name: string) =>
      waitFor(`${name} to offer the general`, async () =>
        (await mesh.status(name)).generals.some((each) => each.name === 'billing'),
      );
    const releaseEnv = { MINDMESH_BUILD: oldBuild };
    for (const { name } of NODES) mesh.start(name, name === 'old' || name === 'aggregator' ? releaseEnv : {});
    await mesh.waitUntilReady();

    await stop('new');
    await mkdir(join(dir, 'generals'));
    await writeFile(join(dir, 'generals/billing.md'), `---\nwhen: issue\nwhere: each-cluster\n---\n${INSTRUCTIONS}\n`);
    const apply = [newBuild, 'apply', 'generals', '--socket', nodeFilePaths(mesh.node('orchestrator').dir).socket];
    const { stdout } = await promisify(execFile)(process.execPath, apply, { cwd: dir });
    assert.match(stdout, /^old .* older version$/m);

    // Only the older nodes can give the set to `new`.
    await stop('orchestrator');
    mesh.start('new');
    await awaitSet('new');
    mesh.start('orchestrator');
    await mesh.waitUntilReady();
    const builtIn = ['metrics-general@new done', 'metrics-general@old done'];
    assert.deepEqual(await settleIssue(mesh, 1), ['billing@new done', ...builtIn]);
    for (const name of ['old', 'aggregator']) {
      const { ready, log } = await mesh.status(name);
      assert.deepEqual({ ready, unreadable: log.unreadable }, { ready: true, unreadable: 0 }, name);
    }

    // The upgraded node finds the set in the logs that the release stored.
    for (const { name } of NODES) await stop(name);
    const { config } = nodeFilePaths(mesh.node('old').dir);
    const definitions = { from: [mesh.node('orchestrator').peer] };
    await writeFile(config, JSON.stringify({ ...parse(await readFile(config, 'utf8')), definitions }));
    mesh.start('old');
    await awaitSet('old');
    for (const name of ['orchestrator', 'aggregator', 'new']) mesh.start(name);
    await mesh.waitUntilReady();
    assert.deepEqual(await settleIssue(mesh, 2), ['billing@new done', 'billing@old done', ...builtIn]);
    assert.ok(prompts.some((text) => text.includes(INSTRUCTIONS) && text.includes('cluster "old"')));
  },
);

test('host / two builds / apply names a node of 59284aba that cannot parse an automation', PATIENT, async (t) => {
  const [[oldBuild = ''], [newBuild = '']] = [(await daemonOfRelease('59284aba')).args, (await releasedDaemon()).args];
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-two-builds-'));
  const nodes = NODES.map((each) => ({ ...each, runsAppliedSets: true as const }));
  const mesh = await DevMesh.prepare({
    dir,
    preferPorts: false,
    launcher: LAUNCHER,
    nodes,
    env: { MINDMESH_BUILD: newBuild },
  });
  t.after(async () => {
    await mesh.stop();
    await rm(dir, { recursive: true, force: true });
  });
  for (const { name } of nodes) mesh.start(name, name === 'old' ? { MINDMESH_BUILD: oldBuild } : {});
  await mesh.waitUntilReady();
  await mkdir(join(dir, 'generals'));
  const apply = async (when: string) => {
    await writeFile(join(dir, 'generals/billing.md'), `---\nwhen: ${when}\n---\n${INSTRUCTIONS}\n`);
    const args = [newBuild, 'apply', 'generals', '--socket', nodeFilePaths(mesh.node('orchestrator').dir).socket];
    return (await promisify(execFile)(process.execPath, args, { cwd: dir })).stdout;
  };
  assert.match(await apply('issue'), /It runs on 4 of 4 nodes/);
  assert.match(await apply('manual'), /^old: .*older version.*billing\.md has the event manual.*It runs on 3 of 4/ms);
  assert.equal((await mesh.status('old')).definitions?.version, 1);
});

test('host / two builds / 7207cd8c0 works beside a set with a service, and apply names it', PATIENT, async (t) => {
  const [[oldBuild = ''], [newBuild = '']] = [(await daemonOfRelease('7207cd8c0')).args, (await releasedDaemon()).args];
  const service = createServer((_, response) => response.end('{"analysis":"Linted."}'));
  await once(service.listen(0, '127.0.0.1'), 'listening');
  const endpoints = [{ name: 'lint', url: `http://127.0.0.1:${(service.address() as AddressInfo).port}` }];
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-two-builds-'));
  const mesh = await DevMesh.prepare({
    dir,
    preferPorts: false,
    launcher: LAUNCHER,
    nodes: NODES.map((each) => ({
      ...each,
      runsAppliedSets: true,
      ...(each.name === 'new' && { overrides: { endpoints } }),
    })),
    env: { OPENAI_API_KEY: '', OPENAI_BASE_URL: '', MINDMESH_BUILD: newBuild },
    overrides: { routing: { defaults: false }, routes: [{ generals: ['metrics-general'], strategy: 'broadcast' }] },
  });
  t.after(async () => {
    await mesh.stop();
    service.close();
    await rm(dir, { recursive: true, force: true });
  });
  for (const { name } of NODES) mesh.start(name, name === 'old' ? { MINDMESH_BUILD: oldBuild } : {});
  await mesh.waitUntilReady();
  await mkdir(join(dir, 'generals'));
  await writeFile(join(dir, 'generals/lint.md'), '---\nwhen: issue\nendpoint: lint\n---\nBe strict.\n');
  const apply = [newBuild, 'apply', 'generals', '--socket', nodeFilePaths(mesh.node('orchestrator').dir).socket];
  const { stdout } = await promisify(execFile)(process.execPath, apply, { cwd: dir });
  assert.match(stdout, /^old: .*older version.*lint\.md has `endpoint`.*It runs on 3 of 4/ms);

  assert.deepEqual(await settleIssue(mesh, 1), ['lint done', 'metrics-general@new done', 'metrics-general@old done']);
  const hasResult = async () => {
    const [event] = await mesh.client('old').events({ limit: 1 });
    return event && (await mesh.client('old').explain(event.eventId)).settled;
  };
  await waitFor('the older node to read the result of the service', hasResult);
  const { ready, log } = await mesh.status('old');
  assert.deepEqual({ ready, unreadable: log.unreadable }, { ready: true, unreadable: 0 });
});
