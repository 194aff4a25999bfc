// A release's `init --helm` writes the files of an install, and their owner follows the steps that this `init` prints.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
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
import { CHART, readWarnings, render } from './render.ts';

/** Version 0.5.0, the last whose `init` wrote a directory, and recorded no fingerprints of keys. */
const DIRECTORY_RELEASE = 'a50d89703';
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

/** Follows the steps that `init` prints for a directory with a `mindmesh.yaml`, up to the commands. */
function moveToOneFile(dir: string, added: object): void {
  const read = (file: string) => readFileSync(join(dir, file), 'utf8');
  const shared = read('mindmesh.yaml').replaceAll(/^(?=.)/gm, '    ');
  const moved = read('values.yaml').replace(/^settings:.*\n( .*\n)*/m, () => `settings:\n  shared:\n${shared}`);
  const more = Object.entries(added).map(([name, value]) => `${name}: ${JSON.stringify(value)}\n`);
  writeFileSync(join(dir, 'values.yaml'), moved + more.join(''));
  for (const file of ['mindmesh.yaml', 'keys/values.yaml']) rmSync(join(dir, file));
}

test(`chart / a directory of ${DIRECTORY_RELEASE} keeps its volumes, keys and settings in one file`, async (t) => {
  const { init, read, write, dir } = createInitFolder(t);
  const { target } = await startEnterprise(t);
  write(ACCOUNTS.alice.token, 'token');
  write('tskey-joins', 'auth');
  const { command, args } = await daemonOfRelease(DIRECTORY_RELEASE);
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

for (const [release, outcome, printed] of [
  [DIRECTORY_RELEASE, 'gets fingerprints', /Recorded the fingerprints/],
  [NEWEST_RELEASE, 'stays as it is', /No changes to/],
] as const) {
  test(`chart / one file of ${release} ${outcome}, and no Secret or object changes`, async (t) => {
    const { init, read, write, dir } = createInitFolder(t);
    const { target } = await startEnterprise(t);
    write(ACCOUNTS.alice.token, 'token');
    const { command, args } = await daemonOfRelease(release);
    const line = `init ${target} --helm acme/values.yaml --provider none --token-file token`;
    await promisify(execFile)(command, [...args, ...line.split(' ')], { cwd: dir, env: {} });
    const install = () => [render(parse(read('acme/values.yaml'))), kustomize(join(dir, 'acme/keys'))];
    const before = install();

    assert.match(await init(0, '--helm acme/values.yaml'), printed);
    assert.deepEqual(install(), before);
  });
}
