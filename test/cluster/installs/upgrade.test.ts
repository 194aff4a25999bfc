// Installs of the newest release, made with its own chart and image, get this chart and keep their values.
import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { parse } from 'yaml';
import { deriveNamespaces, SHIPPED_LAYOUT } from '../../../daemon/commands/cli/commands/org/layout.ts';
import { GENERALS } from '../../../protocols/generals.ts';
import { DAEMON_IMAGE } from '../../../scripts/build/images/daemon-image.ts';
import { writeChart } from '../../../scripts/build/packages/kubernetes.ts';
import { installHelm } from '../../../scripts/build/packages/programs.ts';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { daemonOfRelease } from '../../../scripts/rigs/surface/daemon-of-release.ts';
import { imageOf, releasedInstall } from '../../../scripts/rigs/surface/released-install.ts';
import { NEWEST_RELEASE } from '../../../scripts/rigs/surface/releases.ts';
import { readExamples } from '../../journeys/manual.ts';
import { startForge } from '../clusters/forge.ts';
import { giveDaemonImage } from '../daemon-pods.ts';
import { kubectl } from '../kubectl.ts';
import { giveImage } from '../own-images.ts';
import { MODEL_KEY, startKeyedModel } from './keyed-model.ts';
import { awaitImage, manual, ROOT, shell, whileWebhooksArrive } from './operator.ts';
import { RELEASED_UPGRADE } from './released-guide.ts';

const SECRET = 'what GitHub signs with';
const dir = mkdtempSync(join(tmpdir(), 'mindmesh-upgrade-'));
const model = await startKeyedModel();

const type = (commands: string) => shell(`mindmesh() { node ${ROOT}/daemon/main.ts "$@"; }\n${commands}`, dir);
const writeValues = (values: object) => writeFileSync(join(dir, 'values.yaml'), JSON.stringify(values));

/** Returns the objects of the install. One that was deleted and created again has another uid. */
async function listObjects(): Promise<string[]> {
  const kinds = 'namespaces,deployments,statefulsets,services,persistentvolumeclaims,configmaps,secrets';
  const columns = 'KIND:.kind,NAMESPACE:.metadata.namespace,NAME:.metadata.name,UID:.metadata.uid';
  const table = await kubectl(['get', kinds, '--all-namespaces', `--output=custom-columns=${columns}`]);
  return table
    .replaceAll(/ +/g, ' ')
    .split('\n')
    .filter((line) => !line.includes('sh.helm.release'));
}

async function assertUpgrades(namespace: string, upgrade: string): Promise<void> {
  await awaitImage(imageOf(NEWEST_RELEASE));
  const objects = await listObjects();
  await whileWebhooksArrive(namespace, SECRET, async () => {
    await type(upgrade);
    await awaitImage(DAEMON_IMAGE);
  });
  assert.deepEqual(await listObjects(), objects);
}

before(async () => {
  process.env.PATH = `${dirname(await installHelm())}:${process.env.PATH}`;
  const release = await releasedInstall(NEWEST_RELEASE);
  copyFileSync(join(release, 'chart.tgz'), join(dir, 'released.tgz'));
  giveImage(join(release, 'image.tar'));
  writeChart(join(dir, 'mindmesh-chart-0.7.0.tgz'), '0.7.0', DAEMON_IMAGE);
  await giveDaemonImage();
  writeFileSync(join(dir, 'webhook-secret'), `${SECRET}\n`);
  writeFileSync(join(dir, 'anthropic'), `${MODEL_KEY}\n`);
  await type('mindmesh org init acme --dir acme-keys');
});

after(async () => {
  await model.stop();
  rmSync(dir, { recursive: true });
});

describe(`cluster / installs / upgrade from ${NEWEST_RELEASE}`, { timeout: 1_800_000 }, () => {
  const keys = '--set-file org.issuer=acme-keys/issuer.json --set-file keys.github-webhook-secret=webhook-secret';
  const agents = { model: { provider: 'anthropic', baseUrl: model.url, apiKey: { file: 'keys/anthropic' } } };
  const values = `--values values.yaml ${keys} --set-file keys.anthropic=anthropic`;
  const home = {
    expose: { address: NODE_ADDRESS, type: 'NodePort' },
    settings: { ops: { org: { requireCredentials: true } }, agents },
  };

  test('a Helm release keeps its objects, its keys and its events', async () => {
    writeValues(home);
    await type(`helm install mindmesh released.tgz ${values} --wait`);
    await assertUpgrades('mindmesh', RELEASED_UPGRADE);
  });

  test('it then moves from values to existing Secrets, and keeps its events', async () => {
    await type(manual('> mesh-secret', 'kubernetes'));
    await type(`for namespace in mindmesh mindmesh-agents; do
        kubectl create secret generic acme-nodes -n $namespace --from-file=mesh-secret --from-file=anthropic
      done
      kubectl create secret generic acme-webhooks -n mindmesh --from-file=webhook-secret
      kubectl create secret generic acme-issuer -n mindmesh --from-file=acme-keys/issuer.json`);
    const guide = readExamples('docs/kubernetes.md', '## Existing Secrets');
    const { org, existingSecrets } = parse(guide.yaml[0] ?? '');
    const [publicKey] = JSON.parse(await type('cat acme-keys/issuer.json')).keys;
    writeValues({ ...home, org: { ...org, publicKeys: [publicKey] }, existingSecrets });
    let answers = 0;
    await whileWebhooksArrive('mindmesh', SECRET, async () => {
      await type(RELEASED_UPGRADE);
      answers = model.countAnswers();
    });
    assert.ok(model.countAnswers() > answers);
    const secrets = await kubectl(['get', 'secrets', '-A', '--field-selector=type=Opaque', '-oname']);
    assert.deepEqual(secrets.match(/(?<=secret\/)(?!acme-).*/g), ['mindmesh-kept-values']);
    const kept = await kubectl(['get', 'secret/mindmesh-kept-values', '-ojsonpath={.data.values}']);
    assert.doesNotMatch(atob(kept), new RegExp(`${SECRET}|${MODEL_KEY}|PRIVATE KEY`));
  });

  test('an install by its init keeps its namespaces, its keys and its events', async (t) => {
    const forge = await startForge();
    t.after(forge.stop);
    await forge.create('shop', { 'README.md': '# Shop\n' });
    writeFileSync(join(dir, 'forge-token'), forge.keys['gitea-token']);
    const { command, args } = await daemonOfRelease(NEWEST_RELEASE);
    const upgrade = 'helm upgrade --install mindmesh mindmesh-chart-0.7.0.tgz --wait -n team --values acme/values.yaml';
    const released = `${command} ${args.join(' ')}`;
    await type(`helm uninstall mindmesh --wait
      mkdir -p -m 700 acme/keys && cp webhook-secret acme/keys/github-webhook-secret
      ${released} init ${forge.url}/acme/shop --helm acme/values.yaml --token-file forge-token \\
        --provider anthropic --model-url ${model.url} --model-key-file anthropic
      sed -i 's/^namespaces: .*/namespaces: ${JSON.stringify(deriveNamespaces('team'))}/' acme/values.yaml
      ${released} init --helm acme/values.yaml
      kubectl apply -k acme/keys
      ${upgrade.replace('mindmesh-chart-0.7.0.tgz', 'released.tgz')}`);
    await assertUpgrades(
      'team',
      `mindmesh init --helm acme/values.yaml
      kubectl apply -k acme/keys
      ${upgrade}`,
    );
  });

  test('an install by helm template and kubectl apply keeps its objects and its events', async () => {
    await type('helm uninstall mindmesh --namespace team --wait');
    // The twenty Pods of the full profile do not fit on a small machine.
    const generals = Object.fromEntries(GENERALS.map(({ name }) => [name, 0]));
    writeValues({
      profile: 'full',
      volumes: { enabled: false },
      namespaces: SHIPPED_LAYOUT.namespaces,
      secret: 'the secret of the mesh, which is long enough',
      replicas: { ...generals, 'general-purpose-general': 1, 'mindos-orchestrator': 1, 'gitlens-aggregator': 1 },
      settings: { agents },
    });
    const apply = (chart: string) => `set -o pipefail; helm template mindmesh ${chart} ${values} | kubectl apply -f -`;
    await type(apply('released.tgz'));
    await assertUpgrades('ops', apply('mindmesh-chart-0.7.0.tgz'));
  });
});
