import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { createInitFolder, startEnterprise } from '../support/init-rig.ts';

const TOKEN = { stdin: ACCOUNTS.alice.token };
const ALERTS = '--alerts --provider none';
const HELM = '--helm acme/values.yaml';

test('contract / init / alerts need no repository, and a second run changes nothing', async (t) => {
  const { init, config, read, write, dir } = createInitFolder(t);
  write('', 'kubeconfig');
  const given = { env: { KUBECONFIG: join(dir, 'kubeconfig') } };
  const printed = await init(0, `${ALERTS} --cluster prod-eu`, given);
  const { definitions, ...settings } = config();
  assert.deepEqual(settings, {
    node: { cluster: 'prod-eu' },
    model: { enabled: 'off' },
    tools: { kubernetes: { enabled: true } },
    ingest: { alertmanager: { secrets: [{ file: 'mindmesh-secrets/alertmanager-secret' }] } },
  });
  assert.equal(definitions.from.length, 1);
  const secret = read('mindmesh-secrets/alertmanager-secret');
  assert.ok(!printed.includes(secret.trim()));
  assert.doesNotMatch(printed, /^!|review/m);
  assert.match(await init(0, '--alerts', given), /No changes to.*credentials_file/s);
  assert.match(await init(0, ''), /No changes to/);
  assert.equal(read('mindmesh-secrets/alertmanager-secret'), secret);
});

test('contract / init / the cluster tools stay off without a kubeconfig, and after a no', async (t) => {
  const { init, config, dir } = createInitFolder(t);
  assert.match(await init(0, ALERTS, { env: { HOME: dir } }), /! The cluster tools are disabled/);
  assert.equal(config().tools, undefined);

  const helm = createInitFolder(t);
  const printed = await helm.init(0, HELM, { answers: ['none', 'none', 'prod-eu', 'maybe', 'no', '', ''] });
  assert.match(printed, /\? Repository.*\? Model.*\? Name of the cluster.*\? Let investigations.*\? Channel/s);
  await helm.init(0, `${HELM} --alerts`);
  const { node, tools } = parse(helm.read('acme/values.yaml')).settings.shared;
  assert.deepEqual([node.cluster, tools], ['prod-eu', { kubernetes: { enabled: false } }]);
});

test('contract / init / the answer none is repeated as --alerts, which refuses a second secret', async (t) => {
  const { init, read, write } = createInitFolder(t);
  assert.match(await init(130, '', { answers: ['none'] }), /add these arguments: --alerts\n/);
  await init(0, `${HELM} ${ALERTS}`);
  const own = '$&    ingest: { alertmanager: { secrets: [{ file: keys/mine }] } }\n';
  write(read('acme/values.yaml').replace('  ops:\n', own), 'acme/values.yaml');
  assert.match(await init(2, `${HELM} --alerts`), /move ingest\.alertmanager there from settings\.ops/);
});

test('contract / init / a later repository keeps the alerts, and is read only on request', async (t) => {
  const { target } = await startEnterprise(t);
  const [later, first] = [createInitFolder(t), createInitFolder(t)];
  await later.init(0, ALERTS);
  const { ingest } = later.config();
  assert.match(await later.init(0, `${target} --token-file -`, TOKEN), /mindmesh init REPOSITORY --alerts/);
  assert.deepEqual([later.config().ingest.alertmanager, later.config().alerts], [ingest.alertmanager, undefined]);
  await later.init(0, `${target} --alerts`);

  await first.init(0, `${target} --provider none --token-file -`, TOKEN);
  await first.init(0, '--alerts');
  assert.equal(first.config().alerts, undefined);
  await first.init(0, '--alerts --no-wait', { answers: ['yes', ''] });
  assert.deepEqual(first.config().alerts, { repositories: ['acme/app'] });
  for (const key of ['alerts', 'ingest', 'effects', 'routes', 'routing'])
    assert.deepEqual(later.config()[key], first.config()[key], key);
});

test('contract / init / a clone of an install for alerts checks its values, and creates no key', async (t) => {
  const { init, read, dir } = createInitFolder(t);
  await init(0, `${HELM} ${ALERTS}`);
  const values = read('acme/values.yaml');
  rmSync(join(dir, 'acme/keys'), { recursive: true });
  for (const line of [HELM, `${HELM} --alerts`]) await init(0, line);
  assert.deepEqual([read('acme/values.yaml'), existsSync(join(dir, 'acme/keys'))], [values, false]);
});

test('contract / init / the script is told to install the role of the cluster tools', async (t) => {
  const { init } = createInitFolder(t);
  assert.match(await init(0, `--bootstrap acme ${ALERTS}`), /gitlens-aggregator\.mindmesh\.svc.* --cluster-tools /s);
});
