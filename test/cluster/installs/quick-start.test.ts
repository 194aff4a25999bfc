// Types the quick start of docs/kubernetes.md. test/host/dockerfile.test.ts covers the build of its image.
import assert from 'node:assert/strict';
import { cpSync, mkdtempDisposableSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { CHECK_INTERVAL_MS } from '../../../operator/health/report.ts';
import type { StatusView } from '../../../protocols/api/operator.ts';
import { DAEMON_IMAGE } from '../../../scripts/build/images/daemon-image.ts';
import { installHelm } from '../../../scripts/build/packages/programs.ts';
import { blocksOf, fillIn } from '../../journeys/manual.ts';
import { waitFor } from '../../support/wait-for.ts';
import { giveDaemonImage } from '../daemon-pods.ts';
import { mindmesh, QUICK_START, ROOT, shell } from './operator.ts';

test('cluster / quick start / leads from a clone to a mesh with credentials, without a registry', async () => {
  using clone = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-clone-'));
  cpSync(join(ROOT, 'package.json'), join(clone.path, 'package.json'));
  for (const path of ['scripts', 'node_modules']) symlinkSync(join(ROOT, path), join(clone.path, path));
  process.env.PATH = `${dirname(await installHelm())}:${process.env.PATH}`;
  await giveDaemonImage();

  // Docker and kind need an engine, so this cluster and the loaded image replace their results.
  const commands = fillIn(blocksOf(QUICK_START, 'sh').join(''), {
    [`docker build --tag ${DAEMON_IMAGE} .\n`]: '',
    [`kind load docker-image ${DAEMON_IMAGE} --name mindmesh\n`]: '',
    'kind create cluster --name mindmesh\n': `
      kubectl config view --raw --flatten > kubeconfig
      export KUBECONFIG=$PWD/kubeconfig
      kubectl config rename-context "$(kubectl config current-context)" kind-mindmesh
    `,
  });
  assert.doesNotMatch(await shell(commands, clone.path), /WARNING/);

  const hasGenerals = async () => /^generals-0 .*online/m.test(await mindmesh('mindmesh', 'peers'));
  await waitFor('the generals to join', hasGenerals, 120_000);
  assert.match(await mindmesh('mindmesh', 'config', 'view'), /^org\.requireCredentials .* true$/m);
  // A node's health is up to one interval old, so it may still describe the time before it had a credential.
  const hasOnlySetupWarnings = async () => {
    const { concerns }: StatusView = JSON.parse(await mindmesh('mindmesh', 'status', '--output=json'));
    assert.deepEqual(
      concerns.map(({ level, about }) => `${level} ${about}`),
      ['warning github', 'warning ingest', 'warning model'],
      JSON.stringify(concerns),
    );
    return true;
  };
  await waitFor('the next health report', hasOnlySetupWarnings, 3 * CHECK_INTERVAL_MS);
});
