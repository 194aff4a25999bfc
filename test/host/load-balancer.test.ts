import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { type TestContext, test } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import type { DevNode } from '../../daemon/commands/dev/plan.ts';
import { NEWEST_RELEASE } from '../../scripts/rigs/surface/releases.ts';
import { openBrowser } from '../support/browser.ts';
import { exampleWebhooks, postWebhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { DashboardPage } from './dashboard-page.ts';
import { needTool } from './need.ts';
import { prepareTwoBuilds } from './two-builds.ts';

const NODES = ['first', 'second', 'old', 'aggregator'].map((name): DevNode => {
  const role = name === 'aggregator' ? name : 'orchestrator';
  return { name, role, cluster: 'test', region: 'test', generals: [], preferredPort: 0 };
});

/** Every event becomes a dead letter, because no node offers its general. */
async function startMesh(t: TestContext): Promise<DevMesh> {
  const { mesh, startAll, end } = await prepareTwoBuilds(NEWEST_RELEASE, {
    nodes: NODES,
    overrides: {
      routing: { defaults: false, waitingDeadline: '2s' },
      routes: [{ name: 'audit', generals: ['auditor'] }],
      model: { budgets: { day: { usd: 5 } } },
      http: { auth: { openLoopbackReads: false } },
    },
  });
  t.after(end);
  await startAll('old');
  return mesh;
}

/** Gives each connection to the next of the addresses, like a Service of Kubernetes. */
async function startBalancer(t: TestContext, backends: readonly string[]): Promise<string> {
  let connections = 0;
  const server = createServer((client) => {
    const { port, hostname } = new URL(backends[connections++ % backends.length] ?? '');
    pipeline(client, connect(Number(port), hostname), client, () => client.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('host / load balancer / a person signs in, applies a remedy and stays signed in when a node dies', {
  timeout: 600_000,
}, async (t) => {
  needTool('chromium');
  const mesh = await startMesh(t);
  await postWebhook(
    mesh.url('aggregator'),
    mesh.secret,
    exampleWebhooks().find(({ event }) => event === 'release') ?? assert.fail(),
  );
  for (const name of ['first', 'second']) {
    await waitFor(
      'the dead letter',
      async () => (await mesh.status(name)).concerns.some(({ problem }) => /dead-letter/.test(problem)),
      60_000,
    );
  }
  const backends = [mesh.url('second'), mesh.url('first')];
  const url = await startBalancer(t, backends);
  const browser = await openBrowser();
  t.after(() => browser.close());
  const { hash } = new URL((await mesh.client('first').signInLink()).url);
  const view = await DashboardPage.open(browser, `${url}/ui/${hash}`);

  await view.show('Cost');
  await view.page.getByText('Today, in all repositories: $0.00, 0% of the budget').waitFor();
  await view.checkAccess();
  await view.show('Health');
  await view.press('Retry all dead letters', view.card('in the dead-letter queue'));
  await view.confirm('Retry all dead letters');
  await view.said('Retried: 1 task.');
  await view.checkAccess();
  view.checkProblems();

  // A browser sends the cookie to every port of the host.
  const atRelease = await view.page.request.get(`${mesh.url('old')}/v1/status`);
  assert.equal(atRelease.status(), 200, 'a node of the newest release accepts the sign-in');
  assert.equal((await fetch(atRelease.url())).status, 401);

  backends.pop();
  await mesh.kill('first');
  await view.page.reload();
  await view.press('Sign out');
  await view.page.getByLabel('Token').waitFor();
});
