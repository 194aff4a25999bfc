import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import { NODE, testNode } from '../e2e/mesh.ts';
import { type GivenAlert, notification } from '../support/alerts.ts';
import { openBrowser } from '../support/browser.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';
import { DashboardPage } from './dashboard-page.ts';
import { needTool } from './need.ts';

/** Starts a node that investigates the alerts of the cluster `eu`, and opens its dashboard. */
export async function openAlertDashboard(t: TestContext, { env, overrides }: Parameters<typeof testNode>[0] = {}) {
  needTool('chromium');
  const { mesh, end } = await testNode({
    env,
    overrides: { generals: [{ name: 'triage-general' }], node: { cluster: 'eu' }, ...overrides },
  });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  const browser = await openBrowser();
  t.after(() => browser.close());
  const client = mesh.client(NODE);
  const startsAt = new Date().toISOString();

  /** Sends one group, whose alerts share these labels. */
  const send = async (alertname: string, shared: object, alerts: readonly GivenAlert[] = [{}]) => {
    const labels = { alertname, cluster: 'eu', service: 'kube-state-metrics', severity: 'critical', ...shared };
    const all = alerts.map((each) => ({ ...each, startsAt, labels: { ...labels, ...each.labels } }));
    const group = { groupKey: JSON.stringify(labels), groupLabels: labels, commonLabels: labels };
    const response = await fetch(`${mesh.url(NODE)}/webhook/alertmanager`, {
      method: 'POST',
      headers: { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' },
      body: JSON.stringify(notification(all, group)),
    });
    assert.equal(response.status, 202);
  };
  const mindmesh = async (...argv: readonly string[]) => {
    const terminal = fakeTerminal({ env: { MINDMESH_SOCKET: mesh.sockets[NODE] ?? '' } });
    const code = await runCli(argv, terminal);
    assert.equal(code, 0, terminal.err());
    return terminal.out() + terminal.err();
  };
  return { client, send, mindmesh, view: await DashboardPage.open(browser, (await client.signInLink()).url) };
}
