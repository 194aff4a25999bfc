import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { type DevNode, nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { exampleWebhooks, postWebhook } from '../support/github.ts';
import { drawBytes } from '../support/seeded-data.ts';
import { waitFor } from '../support/wait-for.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';
import { settledStory, testMesh } from './mesh.ts';

const MINUTE_MS = 60_000;
/** Enough subjects that each orchestrator would own some. */
const EVENTS = 12;
const [ISSUER, RETURNING, GENERAL] = ['orchestrator', 'second', 'general'];

function defineNode(name: string, role: DevNode['role'], overrides: DevNode['overrides']): DevNode {
  return { name, role, cluster: 'test', region: 'test', generals: ['triage-general'], preferredPort: 0, overrides };
}

/** A node with an empty disk has a new key, so the nodes must admit each other by a secret instead of a list. */
async function shareSecret(mesh: DevMesh, file: string): Promise<void> {
  await writeFile(file, drawBytes('mesh secret', 32).toString('hex'), { mode: 0o600 });
  for (const { dir } of mesh.nodes) {
    const config = JSON.parse(await readFile(nodeFilePaths(dir).config, 'utf8'));
    Object.assign(config.mesh, { peers: [], secret: { file }, join: [`127.0.0.1:${mesh.node(ISSUER).meshPort}`] });
    await writeFile(nodeFilePaths(dir).config, JSON.stringify(config));
  }
}

test('e2e / lost disk / an orchestrator without its credential owns nothing, and `status` has the fix (T2)', async (t) => {
  const bothRoles = async () => ({
    node: { roles: ['aggregator', 'orchestrator'] },
    http: { orchestrator: { port: await pickPort() }, dashboard: { port: 0 } },
  });
  const { mesh, dir, end } = await testMesh({
    nodes: [
      defineNode(ISSUER, 'aggregator', await bothRoles()),
      defineNode(RETURNING, 'aggregator', await bothRoles()),
      defineNode(GENERAL, 'general', {}),
    ],
    overrides: {
      node: { demo: true },
      routing: { defaults: false, unrouted: 'triage-general' },
      routes: [{ name: 'issues', match: { kind: 'issue_opened' }, generals: ['triage-general'] }],
    },
  });
  t.after(end);
  const opened = exampleWebhooks().find(
    ({ event, payload }) => event === 'issues' && Object(payload).action === 'opened',
  );
  const deliveries: string[] = [];
  let number = 0;
  const post = (node: string) => {
    const payload = Object(opened?.payload);
    const issue = { ...payload.issue, number: ++number };
    return postWebhook(mesh.url(node), mesh.secret, { event: 'issues', payload: { ...payload, issue } });
  };
  const work = async (node: string) => {
    for (let i = 0; i < EVENTS; i++) {
      const { status, delivery } = await post(node);
      assert.equal(status, 202);
      deliveries.push(delivery);
    }
    for (const delivery of deliveries) await settledStory(mesh, delivery, MINUTE_MS);
  };
  const run = async (node: string, command: string) => {
    const terminal = fakeTerminal({ cwd: mesh.node(node).dir, env: {} });
    const code = await runCli(command.split(' ').slice(1), { ...terminal, now: Date.now });
    assert.equal(code, 0, terminal.err());
    return terminal.out();
  };
  const awaitConcern = (node: string, problem: RegExp) => {
    const find = async () => (await mesh.status(node)).concerns.find((each) => problem.test(each.problem));
    return waitFor(`${node} to report ${problem}`, find, MINUTE_MS);
  };
  const awaitCleanStatus = (...nodes: readonly string[]) => {
    const check = async () => {
      for (const name of nodes) assert.deepEqual((await mesh.status(name)).concerns, [], name);
      return true;
    };
    return waitFor('a clean status', check, MINUTE_MS);
  };
  const returnEmpty = async () => {
    await mesh.kill(RETURNING);
    await rm(nodeFilePaths(mesh.node(RETURNING).dir).data, { recursive: true });
    mesh.start(RETURNING);
    return awaitConcern(ISSUER, /^node second gets no work, because it has no valid credential/);
  };
  await shareSecret(mesh, join(dir, 'mesh-secret'));
  mesh.startAll();
  await mesh.waitUntilReady();
  await work(ISSUER);

  const { fix } = await returnEmpty();
  await work(ISSUER);
  await awaitConcern(GENERAL, /^node second gets no work/);
  assert.match((await awaitConcern(RETURNING, /presented no credential/)).fix, /mindmesh org invite/);
  assert.equal((await post(RETURNING)).status, 503, 'the event would never count');

  const [, invite = ''] = /`(mindmesh org invite.*?)`/.exec(fix) ?? [];
  const [joining = ''] = /mindmesh join \S+/.exec(await run(ISSUER, invite)) ?? [];
  await run(RETURNING, joining);
  await mesh.waitUntilReady();
  await work(RETURNING);
  await awaitCleanStatus(ISSUER, RETURNING, GENERAL);
  for (const delivery of deliveries) {
    const { tasks } = await settledStory(mesh, delivery);
    assert.deepEqual(
      tasks.map(({ state, attempts }) => [state, attempts.length]),
      [['done', 1]],
    );
  }

  await returnEmpty();
  await mesh.kill(RETURNING);
  await waitFor('its previous key to be offline', async () => (await mesh.status(ISSUER)).peers.live === 1, MINUTE_MS);
  await run(ISSUER, 'mindmesh peers forget second');
  await awaitCleanStatus(ISSUER, GENERAL);
});
