// The released `init --helm DIR` writes a directory, and its owner follows the steps that this `init` prints for it.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { deriveNamespaces } from '../../../daemon/commands/cli/commands/org/layout.ts';
import { kustomize } from '../../../scripts/bootstrap/kubectl.ts';
import { isWorkload, type Manifest, refOf } from '../../../scripts/bootstrap/manifest.ts';
import { validateNode } from '../../../scripts/bootstrap/validate.ts';
import { daemonOfRelease } from '../../../scripts/rigs/surface/daemon-of-release.ts';
import { releasedChart } from '../../../scripts/rigs/surface/released-install.ts';
import { NEWEST_RELEASE } from '../../../scripts/rigs/surface/releases.ts';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import { createInitFolder, startEnterprise } from '../../support/init-rig.ts';
import { moveToOneFile } from '../installs/released-guide.ts';
import { CHART, readWarnings, render } from './render.ts';

const HEADSCALE = 'https://hs.example.org';
/** What `helm upgrade` reads from the cluster, for a release in the namespace `team`. */
const LAYOUT = { profile: 'small', volumes: { enabled: true }, namespaces: deriveNamespaces('team') };

/** Returns the volumes, the organisation and the effects of each node, and the secrets of each namespace. */
async function describeInstall(objects: readonly Manifest[]) {
  const nodes = await Promise.all(objects.filter(isWorkload).map((workload) => validateNode(workload, objects)));
  const secrets = objects
    .filter(({ kind }) => kind === 'Secret')
    .flatMap(({ metadata, data }) =>
      Object.values(data ?? {}).map((value) => `${metadata.namespace} ${atob(value).trim()}`),
    );
  return {
    nodes: nodes.map(({ workload, settings: { node, effects, routes, ingest } }) => ({
      workload: refOf(workload),
      volumes: workload.spec.volumeClaimTemplates?.map(({ metadata, spec }) => ({ metadata, spec })),
      settings: [node.org, node.cluster, effects, routes, ingest.ack, ingest.poll],
    })),
    // The URL of the tailnet is no secret, and moves into the Pod.
    secrets: new Set(secrets.filter((secret) => !secret.includes(HEADSCALE))),
  };
}

test('chart / released / a directory of its init keeps its volumes, keys and settings in one file', async (t) => {
  const { init, read, write, dir } = createInitFolder(t);
  const { target } = await startEnterprise(t);
  write(ACCOUNTS.alice.token, 'token');
  write('tskey-joins', 'auth');
  const { command, args } = await daemonOfRelease(NEWEST_RELEASE);
  const line = `init ${target} --helm acme --provider none --token-file token --tailnet-key auth --headscale ${HEADSCALE}`;
  await promisify(execFile)(command, [...args, ...line.split(' ')], { cwd: dir, env: {} });

  const install = (chart: string, ...files: string[]) =>
    render(LAYOUT, { chart, args: files.map((file) => `--values=${join(dir, 'acme', file)}`) });
  const before = await describeInstall(install(await releasedChart(NEWEST_RELEASE), 'values.yaml', 'keys/values.yaml'));
  assert.deepEqual(await describeInstall(install(CHART, 'values.yaml', 'keys/values.yaml')), before);

  const readFiles = () => globSync(['acme/*.yaml', 'acme/keys/*'], { cwd: dir }).map((file) => [file, read(file)]);
  const files = readFiles();
  assert.match(await init(1, '--helm acme'), /Follow these steps/);
  assert.deepEqual(readFiles(), files);

  moveToOneFile(join(dir, 'acme'), { namespaces: LAYOUT.namespaces, tailnet: { loginServer: HEADSCALE } });
  assert.match(await init(0, '--helm acme/values.yaml'), /--namespace team --values acme\/values\.yaml/);
  const objects = install(CHART, 'values.yaml');
  assert.equal(readWarnings(objects), undefined);
  assert.ok(JSON.stringify(objects).includes(`--login-server=${HEADSCALE}`));
  assert.deepEqual(await describeInstall([...objects, ...kustomize(join(dir, 'acme/keys'))]), before);
  assert.deepEqual(parse(read('acme/values.yaml')).org.publicKeys, JSON.parse(read('acme/keys/issuer.json')).keys);
});

test(`chart / one file of ${NEWEST_RELEASE} gets fingerprints, which change no Secret and no object`, async (t) => {
  const { init, read, write, dir } = createInitFolder(t);
  const { target } = await startEnterprise(t);
  write(ACCOUNTS.alice.token, 'token');
  const { command, args } = await daemonOfRelease(NEWEST_RELEASE);
  const line = `init ${target} --helm acme/values.yaml --provider none --token-file token`;
  await promisify(execFile)(command, [...args, ...line.split(' ')], { cwd: dir, env: {} });
  const install = () => [render(parse(read('acme/values.yaml'))), kustomize(join(dir, 'acme/keys'))];
  const before = install();

  assert.match(await init(0, '--helm acme/values.yaml'), /Recorded the fingerprints/);
  assert.deepEqual(install(), before);
});
