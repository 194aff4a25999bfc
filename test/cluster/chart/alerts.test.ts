// The values of `init --alerts`, as `helm template` renders them.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { kustomize } from '../../../scripts/bootstrap/kubectl.ts';
import { isWorkload } from '../../../scripts/bootstrap/manifest.ts';
import { validateNode } from '../../../scripts/bootstrap/validate.ts';
import { readExamples } from '../../journeys/manual.ts';
import { createInitFolder, readAlertmanagerLines } from '../../support/init-rig.ts';
import { readWarnings, render } from './render.ts';

test('chart / alerts / the printed URL and secret are those of the aggregator, and the generals get their role', async (t) => {
  const { init, read, dir } = createInitFolder(t);
  const [command = ''] = readExamples('docs/kubernetes.md', '### Install for alerts').commands;
  const printed = await init(0, `${command.replace('mindmesh init ', '')} --provider none`);
  const objects = [
    ...render({}, { args: [`--values=${join(dir, 'acme/values.yaml')}`] }),
    ...(await kustomize(join(dir, 'acme/keys'))),
  ];
  assert.equal(readWarnings(objects), undefined);
  assert.ok(
    objects.some(({ kind, metadata }) => kind === 'ClusterRoleBinding' && metadata.name === 'mindmesh-cluster-reader'),
  );
  const nodes = await Promise.all(objects.filter(isWorkload).map((workload) => validateNode(workload, objects)));
  const findNode = (role: 'aggregator' | 'general') =>
    nodes.find(({ settings }) => settings.node.roles.includes(role))?.settings ?? assert.fail(role);
  const [{ ingest }, { node, tools, model }] = [findNode('aggregator'), findNode('general')];
  assert.deepEqual([node.cluster, tools.kubernetes.enabled, model.enabled], ['prod-eu', true, 'off']);
  assert.match(ingest.alertmanager.secrets[0]?.file ?? '', /keys\/alertmanager-secret$/);

  const { alertmanagerSpec, config } = readAlertmanagerLines(printed).alertmanager;
  const [{ url, http_config: http }] = config.receivers.at(-1).webhook_configs;
  const { hostname, port, pathname } = new URL(url);
  const service = objects.find(
    ({ kind, metadata }) => kind === 'Service' && `${metadata.name}.${metadata.namespace}.svc` === hostname,
  );
  assert.match(JSON.stringify(service), new RegExp(`"port":${port}\\b`));
  assert.equal(pathname, ingest.alertmanager.path);
  const [, name, key, file] = /create secret generic (\S+) .*--from-file=(\w+)=([\w/-]+)/.exec(printed) ?? [];
  assert.deepEqual(alertmanagerSpec.secrets, [name]);
  assert.equal(http.authorization.credentials_file, `/etc/alertmanager/secrets/${name}/${key}`);
  assert.ok(!`${printed}${read('acme/values.yaml')}`.includes(read(file).trim()));
});
