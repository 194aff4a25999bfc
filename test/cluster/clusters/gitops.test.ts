// A platform team installs two clusters from its private registry, as the manual's sections on Argo CD and Flux say:
// the first with Flux, and the second with `helm template | kubectl apply` and Secrets of its own.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { stringify } from 'yaml';
import type { DiagnosisView } from '../../../protocols/api/diagnosis.ts';
import type { StatusView } from '../../../protocols/api/operator.ts';
import { NODE, NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { blocksOf, fillIn, readSection } from '../../journeys/manual.ts';
import { postWebhook } from '../../support/github.ts';
import { waitFor } from '../../support/wait-for.ts';
import { MODEL_KEY, startKeyedModel } from '../installs/keyed-model.ts';
import { ingestUrl, manual, whileWebhooksArrive } from '../installs/operator.ts';
import { startFlux } from './flux.ts';
import { startForge } from './forge.ts';
import { WAIT_MS } from './incident.ts';
import { openPair } from './pair.ts';
import { type PublishedRelease, publishRelease } from './published-release.ts';
import type { Site } from './site.ts';

const GUIDES = {
  home: readSection('docs/kubernetes.md', '## Install with Argo CD or Flux'),
  eu: readSection('docs/clusters.md', '## Join with Argo CD or Flux'),
};
const PULL_SECRET = 'acme-registry';
const PLACEMENT = {
  nodeSelector: { pool: 'agents' },
  tolerations: [{ key: 'dedicated', value: 'agents', effect: 'NoSchedule' }],
  priorityClassName: 'platform',
  commonLabels: { team: 'platform' },
};

const { home, eu, write } = await openPair(import.meta.filename, { hasIncident: false, hasRelease: false });
const models = { home: await startKeyedModel(), eu: await startKeyedModel() };
const forge = await startForge();
let release: PublishedRelease;
let stopFlux: (() => Promise<void>) | undefined;

/** Returns the block of a guide that contains the text, with the addresses of this test. */
function block(guide: keyof typeof GUIDES, part: string): string {
  const blocks = ['sh', 'yaml'].flatMap((language) => blocksOf(GUIDES[guide], language));
  const found = blocks.find((each) => each.includes(part)) ?? assert.fail(`the guide has no block with ${part}`);
  return found.replaceAll('registry.example.org', release.location).replaceAll('mesh.example.org', NODE_ADDRESS);
}

/** Returns the guide's `helm template`, without the pipe. */
function renderCommand(guide: keyof typeof GUIDES): string {
  return block(guide, 'grep').split('|')[0] ?? '';
}

/**
 * Does what Flux's kustomize controller does after a commit, and waits for that revision of the release. None of the
 * states on the way is a fault, so `diagnose` must find no strong lead in them.
 */
async function commit(revision: number): Promise<void> {
  await home.type('kubectl apply -k acme');
  const blamed = new Set<string>();
  const isReleased = async () => {
    const { leads, examined }: DiagnosisView = JSON.parse((await home.attempt('mindmesh diagnose -A -o json')).stdout);
    for (const { isStrong, title } of leads) if (isStrong) blamed.add(title);
    assert.ok(examined.kinds.includes('helmreleases.helm.toolkit.fluxcd.io'));
    const { status } = JSON.parse(await home.type('kubectl get helmrelease/mindmesh -n mindmesh -ojson'));
    assert.partialDeepStrictEqual(
      status.history?.[0],
      { version: revision, status: 'deployed' },
      JSON.stringify(status),
    );
    return true;
  };
  await waitFor(`revision ${revision}`, isReleased, WAIT_MS);
  assert.deepEqual([...blamed], []);
}

async function createPullSecret(site: Site, namespace: string): Promise<void> {
  await site.type(`kubectl create secret docker-registry ${PULL_SECRET} -n ${namespace} \
    --from-file=.dockerconfigjson=${release.authFile}`);
}

async function assertPulled(site: Site): Promise<void> {
  assert.match(
    await site.readPod('.status.containerStatuses[0].imageID'),
    new RegExp(`^${release.location}/mindmesh@`),
  );
}

/** Returns what changes when a workload is updated, a Pod replaced or a container restarted. */
function listRunning(site: Site): Promise<string> {
  const columns = 'NAME:.metadata.name,UID:.metadata.uid,GENERATION:.metadata.generation,RESTARTS:..restartCount';
  return site.type(
    `kubectl get statefulsets,pods -A -l app.kubernetes.io/part-of=mindmesh -o custom-columns=${columns}`,
  );
}

describe('cluster / clusters / GitOps', { timeout: 1_800_000 }, () => {
  before(async () => {
    release = await publishRelease([home.cluster, eu.cluster]);
    stopFlux = await startFlux();
  });

  after(() => Promise.all([stopFlux?.(), forge.stop(), release?.stop(), models.home.stop(), models.eu.stop()]));

  test('Flux installs the values of init, and the image gets the tag of the chart', async () => {
    await forge.create('shop', { 'README.md': '# Shop\n' });
    write('forge-token', forge.keys['gitea-token']);
    for (const file of ['model-key', 'anthropic']) write(file, `${MODEL_KEY}\n`);
    await home.type(`mkdir -p -m 700 acme/keys && cp ${release.authFile} acme/keys/registry-auth
      openssl rand -hex 32 | tee webhook-secret > acme/keys/github-webhook-secret`);
    const server = { 'https://git.example.org': forge.url, anthropic: `anthropic --model-url ${models.home.url}` };
    await home.type(fillIn(manual('--helm acme/values.yaml \\'), server));
    const [expose] = blocksOf(readSection('docs/clusters.md', '## Expose the home cluster'), 'yaml');
    const added = `image: ${release.location}/mindmesh\n${fillIn(expose, { 'mesh.example.org': NODE_ADDRESS })}`;
    await home.type('cat >> acme/values.yaml', added);
    await home.type('kubectl apply -k acme/keys');
    assert.doesNotMatch(await home.type(block('home', 'grep')), /WARNING/);
    const login = { '  ref: {': '  secretRef: { name: mindmesh-key-registry }\n  ref: {' };
    write('acme/flux.yaml', fillIn(block('home', 'HelmRelease'), login));
    write('acme/kustomization.yaml', block('home', 'configMapGenerator'));
    await commit(1);
    await assertPulled(home);
  });

  test('Flux adds a general without a restart', async () => {
    const running = await listRunning(home);
    const [generals] = blocksOf(readSection('docs/kubernetes.md', '### Change the install'), 'yaml');
    await home.type('cat >> acme/values.yaml', generals);
    await commit(2);
    await waitFor(
      'the general',
      async () => /^billing /m.test(await home.type(home.inPod('mindmesh generals'))),
      WAIT_MS,
    );
    assert.equal(await listRunning(home), running);
  });

  test("it stores only webhooks with the Secret's signature, and calls the model with the Secret's key", async () => {
    const forged = await postWebhook(await ingestUrl('mindmesh'), 'another secret', { event: 'ping', payload: {} });
    assert.equal(forged.status, 403);
    const answers = models.home.countAnswers();
    await whileWebhooksArrive('mindmesh', (await home.type('cat webhook-secret')).trim());
    assert.ok(models.home.countAnswers() > answers);
  });

  test('the Pod of the second cluster waits for a machine of its pool', async () => {
    await home.type(block('eu', 'org invite'));
    await eu.type(block('eu', 'create secret'));
    await createPullSecret(eu, 'mindmesh-agents');
    await eu.type('kubectl create priorityclass platform --value=1000');
    const values = fillIn(block('eu', 'existingSecrets'), {
      'provider: anthropic': `provider: anthropic, baseUrl: '${models.eu.url}'`,
    });
    write('eu.yaml', values + stringify({ ...PLACEMENT, imagePullSecrets: [{ name: PULL_SECRET }] }));
    await eu.type(`kubectl taint node ${NODE} dedicated=agents:NoSchedule`);
    assert.doesNotMatch(await eu.type(block('eu', 'grep')), /WARNING/);
    await eu.type(`set -o pipefail; ${renderCommand('eu')} | kubectl apply -f -`);
    const readReason = () => eu.readPod('.status.conditions[?(@.type=="PodScheduled")].message');
    // The scheduler checks taints first, so this message also shows that the Pod tolerates them.
    await waitFor('the selector to exclude the machine', async () => /selector/.test(await readReason()), WAIT_MS);
    assert.equal(await eu.readPod('.spec.priority'), '1000');
    assert.equal(await eu.readPod('.metadata.labels.team'), 'platform');
  });

  test('on that machine it joins with the invite of a Secret, and answers', async () => {
    await eu.type(`kubectl label node ${NODE} pool=agents`);
    assert.match(await eu.type(block('eu', 'kubectl apply')), /1 of 1 answered/);
    assert.ok(models.eu.countAnswers() > 0);
    await assertPulled(eu);
  });

  for (const [guide, site, file] of [
    ['home', home, 'acme/values.yaml'],
    ['eu', eu, 'eu.yaml'],
  ] as const) {
    test(`${guide}: the output is the same twice, and neither it nor the values hold a secret`, async () => {
      const output = await site.type(renderCommand(guide));
      assert.equal(await site.type(renderCommand(guide)), output);
      assert.doesNotMatch(output, /^kind: Secret$/m);
      const inGit = output + (await site.type(`cat ${file}`));
      const secrets = (await site.type('cat acme/keys/{mesh-secret,admin-token} webhook-secret anthropic invite'))
        .trim()
        .split('\n');
      for (const secret of secrets) assert.ok(!inGit.includes(secret), secret);
      assert.doesNotMatch(inGit, /PRIVATE KEY/);
    });
  }

  test('applying the second cluster again changes and restarts nothing', async () => {
    const running = await listRunning(eu);
    for (const verb of ['diff', 'apply'])
      await eu.type(`set -o pipefail; ${renderCommand('eu')} | kubectl ${verb} -f -`);
    assert.equal(await listRunning(eu), running);
  });

  test('the joined Pod restarts with its used invite, and without its Secret', async () => {
    const { peer } = await eu.mindmesh<StatusView>('status');
    await eu.replacePod();
    await eu.type('kubectl delete secret acme-invite -n mindmesh-agents');
    await eu.replacePod();
    assert.equal((await eu.mindmesh<StatusView>('status')).peer, peer);
    assert.match(await eu.type(eu.inPod('mindmesh org verify')), /1 of 1 answered/);
  });
});
