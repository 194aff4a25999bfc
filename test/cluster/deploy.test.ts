import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createFolder, upgradeFolder } from '../../daemon/commands/cli/commands/org/folder.ts';
import { SHIPPED_LAYOUT } from '../../daemon/commands/cli/commands/org/layout.ts';
import { gatewayKinds } from '../../scripts/rigs/cluster/gateway-kinds.ts';
import { openDeployment } from './deployment.ts';
import { awaitCrds, kubectl } from './kubectl.ts';

/** Returns what the API server says of each object. */
async function accepted(folder: string, kind = 'deployment'): Promise<readonly string[]> {
  const deployment = await openDeployment(folder);
  try {
    const check = ['apply', '--dry-run=server', '--validate=strict', '--filename', '-'];
    const taken = (await kubectl(check, { input: deployment.manifests })).trim().split('\n');
    assert.ok(taken.every((line) => line.endsWith('(server dry run)')));
    assert.ok(taken.includes(`${kind}.apps/code-review-general created (server dry run)`));
    return taken;
  } finally {
    await deployment.remove();
  }
}

for (const folder of ['talos', 'orgs', 'tailnet']) {
  test(`cluster / deploy / ${folder}: the API server accepts every object and knows every field`, async () => {
    await accepted(folder);
  });
}

test('cluster / deploy / gateway: webhooks come in by a route instead of an Ingress', async () => {
  await kubectl(['apply', '--server-side', '--filename', await gatewayKinds()]);
  await awaitCrds(await gatewayKinds());
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-gateway-'));
  try {
    await createFolder(dir, 'acme');
    await upgradeFolder(dir, SHIPPED_LAYOUT);
    const environment = join(dir, 'kubernetes/staging');
    const file = join(environment, 'kustomization.yaml');
    await writeFile(file, (await readFile(file, 'utf8')).replace('components: [', 'components: [../shipped/gateway, '));
    const taken = await accepted(environment);
    assert.ok(taken.includes('httproute.gateway.networking.k8s.io/gitlens-aggregator created (server dry run)'));
    assert.deepEqual(
      taken.filter((line) => line.startsWith('ingress')),
      [],
    );
  } finally {
    await rm(dir, { recursive: true });
  }
});

test("cluster / deploy / the same for the manifests in an organisation's folder", async () => {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-deploy-'));
  try {
    await createFolder(dir, 'acme');
    await upgradeFolder(dir, SHIPPED_LAYOUT);
    for (const environment of ['staging', 'production']) await accepted(join(dir, 'kubernetes', environment));
    await upgradeFolder(dir, { ...SHIPPED_LAYOUT, volumes: true });
    await accepted(join(dir, 'kubernetes/production'), 'statefulset');
  } finally {
    await rm(dir, { recursive: true });
  }
});
