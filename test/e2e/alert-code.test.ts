import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ROLES } from '../../protocols/names.ts';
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

test('e2e / alert code / a cluster without a forge credential reads a listed repository, and no other', async (t) => {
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
  const home = {
    node: { roles: ROLES },
    generals: ['code-review-general'],
    http: { orchestrator: { port: 0 }, general: { port: 0 }, dashboard: { port: 0 } },
    github: { token: { env: 'HOME_TOKEN' } },
    alerts: { repositories: [repository] },
  };
  const { mesh, end } = await testMesh({
    nodes: [
      { ...node, name: 'home', role: 'aggregator', cluster: 'home', generals: [], overrides: home },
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
  mesh.startAll();
  await mesh.waitUntilReady();

  const labels = { alertname: 'OrdersFail', cluster: 'eu', repository: 'acme/payroll' };
  const posted = await fetch(`${mesh.url('home')}/webhook/alertmanager`, {
    method: 'POST',
    headers: { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' },
    body: JSON.stringify(notification([{ labels }], { commonLabels: labels })),
  });
  assert.equal(posted.status, 202);
  const client = mesh.client('home');
  const isSettled = async () => (await client.events({ limit: 10 })).some(({ state }) => state === 'done');
  await waitFor('the diagnosis', isSettled, DEADLINE_MS);

  const received = JSON.stringify(model.requests.at(-1)?.body);
  assert.match(received, /<<<REPOSITORIES \w+\\nacme\/orders\\nPass one as repository/);
  assert.match(received, /pull request #1 \\"Charge coupons\\" by alice.*<<<DIFF.*order\.coupon\.code/);
  assert.match(received, /private\/plan\.ts is excluded.*acme\/payroll\\" is not in alerts\.repositories/);
  assert.doesNotMatch(received, /forNobody/);
  const audit = JSON.stringify(await client.audit({}));
  assert.deepEqual(audit.match(/code-(?:served|refused)/g)?.sort(), ['code-refused', 'code-served', 'code-served']);
});
