import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { notification } from '../support/alerts.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { startModelServer } from '../support/model-servers/model-server.ts';
import { vllm } from '../support/model-servers/vllm.ts';
import { waitFor } from '../support/wait-for.ts';
import { testMesh } from './mesh.ts';

const FILES = { '.mindmesh.yaml': 'reviews: { paths: ["!private/**"] }\n', 'private/plan.ts': 'forNobody();\n' };
const ANSWER = { summary: 'Read.', findings: [], recommendations: [], confidence: 1 };
const DEADLINE_MS = 90_000;

/** Gives two nodes an address for each other at which every connection is dropped. */
async function separate(t: TestContext, mesh: DevMesh, names: readonly [string, string]): Promise<void> {
  const firewall = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  t.after(() => firewall.close());
  await once(firewall, 'listening');
  const blocked = `/tcp/${(firewall.address() as AddressInfo).port}`;
  for (const [name, other] of [names, [names[1], names[0]]] as const) {
    const file = nodeFilePaths(mesh.node(name).dir).config;
    const config = JSON.parse((await readFile(file, 'utf8')).replace(`/tcp/${mesh.node(other).meshPort}`, blocked));
    config.mesh.announce = [`/ip4/127.0.0.1${blocked}`];
    await writeFile(file, JSON.stringify(config));
  }
}

test('e2e / alert code / a cluster that reaches only an orchestrator reads a listed repository, and no other', async (t) => {
  const lab = await startGitHubLab({
    repositories: [
      { name: 'acme/orders', files: FILES },
      { name: 'acme/payroll', files: { 'pay.ts': 'forNobody();\n' } },
    ],
  });
  t.after(() => lab.stop());
  const alice = lab.as('alice', 'acme/orders');
  const from = await alice.emptyCommit('main');
  await alice.push({ branch: 'price', files: { 'price.ts': 'charge(order.coupon.code);\n' } });
  const to = await alice.merge(await alice.openPull({ head: 'price', title: 'Charge coupons' }));
  const repository = 'acme/orders';
  const calls = [
    ['code_changes', { repository, from, to }],
    ['code_diff', { repository, from, to }],
    ['code_read', { repository, commit: to, path: 'private/plan.ts' }],
    ['code_read', { commit: 'HEAD', path: 'pay.ts' }],
  ] as const;
  const model = await startModelServer(vllm, ({ tools, isToldResults }) =>
    tools.includes('code_diff') && !isToldResults
      ? { calls: calls.map(([name, args]) => ({ name, arguments: JSON.stringify(args) })) }
      : { value: ANSWER },
  );
  t.after(() => model.close());
  const node = { region: 'test', preferredPort: 0 };
  const hub = {
    node: { roles: ['aggregator', 'orchestrator'] },
    http: { orchestrator: { port: 0 }, dashboard: { port: 0 } },
  };
  const home = {
    github: { token: { env: 'HOME_TOKEN' } },
    alerts: { repositories: [repository] },
  };
  const { mesh, end } = await testMesh({
    nodes: [
      { ...node, name: 'hub', role: 'aggregator', cluster: 'home', generals: [], overrides: hub },
      { ...node, name: 'home', role: 'general', cluster: 'home', generals: ['code-review-general'], overrides: home },
      { ...node, name: 'eu', role: 'general', cluster: 'eu', generals: ['triage-general'] },
    ],
    env: { HOME_TOKEN: ACCOUNTS['mesh-bot'].token, GITHUB_TOKEN: '' },
    overrides: {
      routing: { defaults: false },
      routes: [{ match: { kind: 'needs_attention' }, generals: ['triage-general'] }],
      github: { baseUrl: lab.url, throttle: false },
      model: { baseUrl: model.url, name: 'little' },
    },
  });
  t.after(end);
  await separate(t, mesh, ['home', 'eu']);
  mesh.startAll();
  await mesh.waitUntilReady();

  const labels = { alertname: 'OrdersFail', cluster: 'eu', repository: 'acme/payroll' };
  const posted = await fetch(`${mesh.url('hub')}/webhook/alertmanager`, {
    method: 'POST',
    headers: { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' },
    body: JSON.stringify(notification([{ labels }], { commonLabels: labels })),
  });
  assert.equal(posted.status, 202);
  const client = mesh.client('hub');
  const isSettled = async () => (await client.events({ limit: 10 })).some(({ state }) => state === 'done');
  await waitFor('the diagnosis', isSettled, DEADLINE_MS);

  const received = JSON.stringify(model.requests.at(-1)?.body);
  assert.match(received, /<<<REPOSITORIES \w+\\nacme\/orders\\nPass one as repository/);
  assert.match(received, /pull request #1 \\"Charge coupons\\" by alice.*<<<DIFF.*order\.coupon\.code/);
  assert.match(received, /private\/plan\.ts is excluded.*acme\/payroll\\" is not in alerts\.repositories/);
  assert.doesNotMatch(received, /forNobody/);
  const listAudited = async () => {
    const found = JSON.stringify(await client.audit({})).match(/code-(?:served|refused)/g) ?? [];
    return found.length >= 3 && found.sort();
  };
  assert.deepEqual(await waitFor('the audit', listAudited), ['code-refused', 'code-served', 'code-served']);

  const { eventId } = await client.ask({ question: 'What else went out?', clusters: ['eu'] });
  await waitFor('the answer', async () => (await client.explain(eventId)).settled, DEADLINE_MS);
  const followUp = JSON.stringify(model.requests.at(-1)?.body);
  assert.match(followUp, /What else went out.*Charge coupons.*<<<DIFF.*order\.coupon\.code/);
  assert.doesNotMatch(followUp, /forNobody/);
  const peers = await mesh.client('eu').peers();
  assert.equal(peers.find(({ name }) => name === 'home')?.connected, false);
});
