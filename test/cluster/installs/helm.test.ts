import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { GENERALS } from '../../../protocols/generals.ts';
import { DAEMON_IMAGE } from '../../../scripts/build/images/daemon-image.ts';
import { writeChart } from '../../../scripts/build/packages/kubernetes.ts';
import { installHelm, installHelm3 } from '../../../scripts/build/packages/programs.ts';
import { releasedInstall } from '../../../scripts/rigs/surface/released-install.ts';
import { NEWEST_RELEASE } from '../../../scripts/rigs/surface/releases.ts';
import { waitFor } from '../../support/wait-for.ts';
import { giveDaemonImage } from '../daemon-pods.ts';
import { kubectl } from '../kubectl.ts';
import { giveImage } from '../own-images.ts';
import {
  awaitImage,
  manual,
  mindmesh,
  nodePods,
  REPOSITORY,
  ROOT,
  shell,
  tagImage,
  whileWebhooksArrive,
} from './operator.ts';
import { RELEASED_INSTALL, RELEASED_UPGRADE } from './released-guide.ts';

const SECRET = 'what GitHub signs with';
const SUITE = { timeout: 1_800_000 };
const UPGRADE = 'helm upgrade mindmesh mindmesh-chart-0.7.0.tgz --wait';
const dir = mkdtempSync(join(tmpdir(), 'mindmesh-helm-'));

const type = (commands: string, code = 0) =>
  shell(`mindmesh() { node ${ROOT}/daemon/main.ts "$@"; }\n${commands}`, dir, code);
const useHelm = (program: string) => {
  process.env.PATH = `${dirname(program)}:${process.env.PATH}`;
};
const writeValues = (values: object) => writeFileSync(join(dir, 'values.yaml'), JSON.stringify(values));
const status = async (namespace: string) => JSON.parse(await mindmesh(namespace, 'status', '--output=json'));
const secrets = (namespace: string) => kubectl(['get', 'secrets', '-n', namespace, '-ojsonpath={.items[*].data}']);

/** `helm --wait` may return before an autoscaler has raised a new StatefulSet to its minimum. */
async function areScaledAndReady() {
  const list = async (kind: string) => JSON.parse(await kubectl(['get', kind, '-A', '-ojson'])).items;
  const minimums = new Map<string, number>();
  for (const { spec } of await list('hpa')) minimums.set(spec.scaleTargetRef.name, spec.minReplicas);
  for (const { metadata, spec, status } of await list('statefulsets'))
    assert.equal(status.readyReplicas ?? 0, Math.max(spec.replicas, minimums.get(metadata.name) ?? 0), metadata.name);
  return true;
}

before(async () => {
  useHelm(await installHelm());
  writeChart(join(dir, 'mindmesh-chart-0.7.0.tgz'), '0.7.0', `${REPOSITORY}:0.7.0`);
  writeFileSync(join(dir, 'webhook-secret'), `${SECRET}\n`);
  await giveDaemonImage();
  for (const tag of ['0.7.0', '0.7.1']) tagImage(DAEMON_IMAGE, `${REPOSITORY}:${tag}`);
});

after(() => rmSync(dir, { recursive: true }));

describe('cluster / installs / Helm / a new release', SUITE, () => {
  test('without its StorageClass it does not begin', async () => {
    assert.match(
      await type(`${UPGRADE} --install --set volumes.storageClass=fast`, 1),
      /no StorageClass fast.*\[local\]/,
    );
  });

  test('nor does it with an incomplete invite', async () => {
    assert.match(
      await type(`${UPGRADE} --install --set org.invite=http://mesh.example.org`, 1),
      /not a complete invite/,
    );
  });

  test('it leaves a namespace that exists as it is', async () => {
    await type('kubectl create namespace mindmesh');
    writeValues({});
    await type(RELEASED_INSTALL);
    assert.equal(
      await kubectl(['get', 'ns/mindmesh', '-ojsonpath={.metadata.labels}']),
      '{"kubernetes.io/metadata.name":"mindmesh"}',
    );
  });

  test('an image alone keeps Secrets and org; no event is lost', async () => {
    const keys = await secrets('mindmesh');
    await whileWebhooksArrive('mindmesh', SECRET, async () => {
      await type(`${UPGRADE} --set image=${REPOSITORY}:0.7.1`);
      await awaitImage(`${REPOSITORY}:0.7.1`);
    });
    assert.equal(await secrets('mindmesh'), keys);
    assert.equal((await status('mindmesh')).org, 'acme');
    assert.match(await type(`${UPGRADE} --set namespaces.ops=other`, 1), /must stay mindmesh/);
  });

  test('an unknown value is reported, and restarts nothing', async () => {
    const generations = () => kubectl(['get', 'statefulsets', '-A', '-ojsonpath={..metadata.generation}']);
    const before = await generations();
    assert.match(await type(`${UPGRADE} --reuse-values --set setings.ops.node.region=north`), /WARNING.*setings/s);
    assert.equal(await generations(), before);
  });

  test('the next upgrade replaces a Pod that cannot start', async () => {
    await type(`${UPGRADE}=false --reuse-values --set settings.agents.ingest.ack=pear`);
    const isFailing = async () =>
      /Error|CrashLoop/.test(await kubectl(['get', 'pod/generals-0', '-n', 'mindmesh-agents']));
    await waitFor('the generals to fail', isFailing, 120_000);
    await type(`${UPGRADE} --set image=${REPOSITORY}:0.7.1`);
    assert.equal(await isFailing(), false);
  });

  test('uninstall removes only the namespaces that it made', async () => {
    await type('helm uninstall mindmesh --wait');
    assert.deepEqual((await kubectl(['get', 'ns', '-oname'])).match(/mindmesh.*/g), ['mindmesh']);
  });
});

describe(`cluster / installs / Helm / a release of ${NEWEST_RELEASE} without volumes`, SUITE, () => {
  const column = () =>
    kubectl(['get', 'crd/coderuns.mindmesh.dev', '-ojsonpath={.spec.versions[0].additionalPrinterColumns[0].name}']);
  const ageCrd = () => {
    const patch = [{ op: 'replace', path: '/spec/versions/0/additionalPrinterColumns/0/name', value: 'Outdated' }];
    return kubectl(['patch', 'crd/coderuns.mindmesh.dev', '--type=json', `--patch=${JSON.stringify(patch)}`]);
  };

  before(async () => {
    useHelm(await installHelm3());
    const release = await releasedInstall(NEWEST_RELEASE);
    giveImage(join(release, 'image.tar'));
    // Twenty Pods do not fit on a small machine.
    writeValues({
      replicas: { ...Object.fromEntries(GENERALS.map(({ name }) => [name, 0])), 'general-purpose-general': 1 },
    });
    await type(`kubectl delete crd --all
      helm install mindmesh ${release}/chart.tgz --values values.yaml --wait --set=settings.{ops,agents}.node.org=acme \\
        --set profile=full,volumes.enabled=false,namespaces.ops=ops,namespaces.agents=agents \\
        --set-file keys.github-webhook-secret=webhook-secret`);
  });

  test('an upgrade with Helm 3 keeps Secrets, org, profile and namespaces, brings the CRDs, and loses no event', async () => {
    const [keys, current] = [await secrets('ops'), await column()];
    await ageCrd();
    await whileWebhooksArrive('ops', SECRET, async () => {
      assert.match(await type(`${UPGRADE} --reuse-values --dry-run=server`), /-n ops deployment\/mindos-orchestrator/);
      assert.match(await type(RELEASED_UPGRADE), /have no volumes/);
      await awaitImage(`${REPOSITORY}:0.7.0`);
    });
    assert.equal(await secrets('ops'), keys);
    assert.equal((await status('ops')).org, 'acme');
    assert.equal(await column(), current);
    assert.equal((await kubectl(['get', 'deployments', '-n', 'agents', '-oname'])).match(/-general/g)?.length, 13);
  });

  test('two upgrades with Helm 4 move it to volumes, and lose no event', async () => {
    useHelm(await installHelm());
    await whileWebhooksArrive('ops', SECRET, async () => {
      const notes = await type(manual('volumes.enabled=true'));
      assert.match(notes, /The migration is not finished.*\nNot ready .*StatefulSet\/mindos-orchestrator/);
      const seesOldPods = async () =>
        /gitlens-aggregator-\w+-\w+ .*online/.test(
          await type('kubectl exec -n ops mindos-orchestrator-0 -- mindmesh peers'),
        );
      await waitFor('the old Pods to be online', seesOldPods, 120_000);
      await waitFor('the StatefulSets to be scaled and ready', areScaledAndReady, 180_000);
      assert.doesNotMatch(await type(manual('volumes.enabled=true')), /not finished/);
      await waitFor(
        'the old Pods to end',
        async () => Object.keys(await nodePods()).every((name) => /-\d$/.test(name)),
        120_000,
      );
    });
    assert.equal((await type('helm get manifest mindmesh')).match(/^kind: CustomResourceDefinition/gm)?.length, 2);
  });
});
