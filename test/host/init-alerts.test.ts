// A team without a repository and a model follows docs/alerts.md, up to the diagnosis of an alert from Alertmanager.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { readExamples } from '../journeys/manual.ts';
import { Terminal } from '../journeys/terminal.ts';
import { readAlertmanagerLines } from '../support/init-rig.ts';
import { formatKubeconfig, startShopApiServer } from '../support/node-tools/shop-api-server.ts';
import { startSlackLab } from '../support/slack-lab.ts';
import { startAlertmanager } from './alertmanager-server.ts';

const LABELS = { alertname: 'KubePodCrashLooping', cluster: 'prod-eu', namespace: 'shop', severity: 'critical' };

test('host / init / the printed lines lead from an alert to its diagnosis, and other receivers keep their alerts', async (t) => {
  const terminal = await Terminal.open(t);
  const [slack, api] = await Promise.all([startSlackLab(), startShopApiServer()]);
  t.after(slack.stop);
  t.after(api.close);
  terminal.write('.kube/config', formatKubeconfig({ prod: api.url }));
  terminal.write('bot-token', slack.token);
  terminal.write('mindmesh.yaml', `slack: { baseUrl: "${slack.baseUrl}" }\n`);
  const [command] = readExamples('docs/alerts.md', '## Set up investigations').commands;
  const answers = `--provider none --cluster prod-eu --chat 'slack:#ops' --chat-token-file bot-token`;
  const { route, receivers } = readAlertmanagerLines(await terminal.type(`${command} ${answers}`));

  await terminal.run();
  await terminal.type('mindmesh status --check');
  const rows = (await terminal.type('mindmesh doctor')).split('\n');
  assert.deepEqual(
    rows.filter((row) => /model|forge|GitHub|Gitea/i.test(row)),
    [],
  );

  const [first, last] = route.routes;
  assert.equal(Object(first).repeat_interval, '4h');
  const dir = join(terminal.dir, 'alertmanager');
  const alertmanager = await startAlertmanager(dir, {
    route: {
      receiver: 'pager',
      group_wait: '0s',
      group_interval: '1s',
      routes: [first, { receiver: 'db', matchers: ['team="db"'] }, last],
    },
    receivers: [{ name: 'pager' }, { name: 'db' }, ...receivers],
  });
  t.after(alertmanager.stop);
  const listReceivers = (label: string) =>
    execFileSync('amtool', ['config', 'routes', 'test', `--config.file=${dir}/alertmanager.yml`, label]).toString();
  assert.deepEqual(['team=db', 'team=web'].map(listReceivers), ['mindmesh,db\n', 'mindmesh,pager\n']);

  const startsAt = new Date().toISOString();
  await alertmanager.alert(LABELS, { startsAt });
  const diagnosis = await terminal.until('the diagnosis', () =>
    slack.messages().find(({ threadTs, text }) => threadTs !== undefined && text.includes('orders')),
  );
  assert.match(JSON.stringify(diagnosis), /cannot connect to postgres/);
  await alertmanager.alert(LABELS, { startsAt, endsAt: new Date().toISOString() });
  await terminal.until('the end of the alert', () => slack.messages()[0]?.title.startsWith('Resolved') || undefined);
});
