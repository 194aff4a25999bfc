import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { OWNER_LABEL } from '../../../scripts/bootstrap/inventory.ts';
import { AGENT_IMAGE, agentImage } from '../../../scripts/build/images/agent-image.ts';
import { DAEMON_IMAGE } from '../../../scripts/build/images/daemon-image.ts';
import { NODE } from '../../../scripts/rigs/cluster/cluster.ts';
import { checkOut } from '../../../scripts/rigs/surface/checkout.ts';
import { imageOf, releasedInstall } from '../../../scripts/rigs/surface/released-install.ts';
import { NEWEST_RELEASE } from '../../../scripts/rigs/surface/releases.ts';
import { exampleWebhooks, postWebhook } from '../../support/github.ts';
import { waitFor } from '../../support/wait-for.ts';
import { giveDaemonImage } from '../daemon-pods.ts';
import { kubectl } from '../kubectl.ts';
import { giveImage } from '../own-images.ts';
import { startCompany } from './company.ts';
import {
  ingestUrl,
  manual,
  mindmesh,
  nodePods,
  REPOSITORY,
  ROOT,
  shell,
  tagImage,
  whileWebhooksArrive,
} from './operator.ts';

const SECRET = 'what GitHub signs with';
const SUITE = { timeout: 1_800_000 };
const UNFINISHED_RUN = `
apiVersion: mindmesh.dev/v1alpha1
kind: CodeRun
metadata: { name: app-task-7, namespace: mindmesh-jobs }
spec:
  taskId: 7
  service: app
  repositoryUrl: https://github.company.test/acme/app.git
  docsRepositoryUrl: https://github.company.test/acme/app.git
  githubUser: ada
`;
const dir = mkdtempSync(join(tmpdir(), 'mindmesh-install-'));
const folder = join(dir, 'acme');
const company = await startCompany();

/** Types commands in the checkout; only the org's folder is elsewhere. */
function type(commands: string, code = 0, checkout = ROOT) {
  return shell(
    commands.replaceAll('../acme', folder).replaceAll('org.sh acme', `org.sh acme --folder ${folder}`),
    checkout,
    code,
  );
}
const bootstrap = (options = '', code = 0) => type(`scripts/bootstrap-org.sh acme ${options}`, code);

function edit(file: string, change: (text: string) => string) {
  const before = readFileSync(join(folder, file), 'utf8');
  writeFileSync(join(folder, file), change(before));
  return () => writeFileSync(join(folder, file), before);
}

/** Everything of the kinds that an install makes. The version of an object changes with each write to it. */
async function snapshot() {
  const kinds =
    'ns,crd,clusterroles,clusterrolebindings,priorityclasses,cm,secrets,sa,svc,deploy,sts,netpol,ing,pvc,quota,hpa,pdb';
  const columns = '-ocustom-columns=K:.kind,NS:.metadata.namespace,N:.metadata.name,V:.metadata.resourceVersion';
  const lines = (await kubectl(['get', kinds, '-A', columns])).replaceAll(/ +/g, ' ').split('\n');
  return lines.filter((line) => !line.includes('kube-system'));
}

before(async () => {
  await giveDaemonImage();
  giveImage(await agentImage());
  tagImage(DAEMON_IMAGE, `${REPOSITORY}:0.7.0`);
  tagImage(AGENT_IMAGE, `${REPOSITORY}-agent:0.7.0`);
  await type(`kubectl create namespace ops
    kubectl create configmap of-another-team -n ops --from-literal=a=b
    kubectl create deployment of-another-team -n ops --image=none --replicas=0
    kubectl rollout status deployment/of-another-team -n ops
    kubectl wait --for=create serviceaccount/default configmap/kube-root-ca.crt -n ops`);
});

after(async () => {
  await company.stop();
  rmSync(dir, { recursive: true });
});

describe('cluster / installs / script / by the manual, beside a foreign ops', SUITE, () => {
  let untouched: string[];
  before(async () => {
    untouched = await snapshot();
  });

  test('without a StorageClass, or in the way of others, it does not begin', async () => {
    const setDefault = (is: boolean) =>
      type(`kubectl annotate sc/local storageclass.kubernetes.io/is-default-class=${is} --overwrite`);
    await setDefault(false);
    await type(
      'for name in github grafana; do kubectl create secret generic $name -n ops --from-literal=webhook-secret=theirs; done',
    );
    mkdirSync(join(folder, 'keys'), { recursive: true });
    writeFileSync(join(folder, 'keys/github-token'), 'ours');
    const output = await bootstrap('--namespace ops', 1);
    assert.match(output, /no default StorageClass.*--storage-class: local/);
    assert.match(output, /not created by this script: secret\/github -n ops/);
    assert.match(output, /would read objects that do not belong to mindmesh: secret\/grafana -n ops/);
    await setDefault(true);
    assert.match(
      await bootstrap('--namespace other --namespace jobs=ops', 1),
      /would also apply to deployment.apps\/of-another-team/,
    );
    await type('kubectl delete secret github grafana -n ops; rm -r ../acme');
    assert.deepEqual(await snapshot(), untouched);
  });

  test('the first call proves a webhook and a Job, and names what is missing', async () => {
    const output = await type(manual('acme --image'));
    assert.match(output, /general-purpose-general answered a signed webhook, with the fixed rules/);
    assert.match(output, /a Job with registry.example.org\/mindmesh-agent:0.7.0 ran/);
    assert.match(output, /ok +NetworkPolicies: enforced.*Generals have no model.*acme works/s);
    assert.deepEqual(Object.keys(await nodePods()).sort(), ['generals-0', 'mindos-orchestrator-0']);
    assert.equal(JSON.parse(await mindmesh('mindmesh', 'generals', '--output=json')).length, 13);
  });

  test('the second call brings keys, proxy, authority, prompts and a general to the Pods', async () => {
    for (const [name, text] of Object.entries({ ...company.keys, 'github-webhook-secret': SECRET })) {
      writeFileSync(join(folder, 'keys', name), `${text}\r\n`);
    }
    const lines = Object.entries(company.settings).map(([key, value]) => `    ${key}: ${JSON.stringify(value)}\n`);
    edit('kubernetes/base/settings.yaml', (text) => text.replaceAll('    node:', `${lines.join('')}    node:`));
    await type(
      'for name in billing general-purpose; do node daemon/main.ts generals new $name-general --dir ../acme/generals; done',
    );
    edit('generals/general-purpose-general/context.hbs', () => 'Amounts are in cents.');
    const output = await type(manual('org.sh acme\n'));
    assert.match(output, /ok +GitHub: authenticated.*ok +Jobs: .*signed webhook, with claude.*acme works/s);
    assert.match(company.prompts(), /Amounts are in cents/);
    assert.match(await mindmesh('mindmesh', 'generals'), /billing-general/);
  });

  test('a drain of the only machine loses no event', async () => {
    await whileWebhooksArrive('mindmesh', SECRET, async () => {
      await type(`kubectl drain ${NODE} --ignore-daemonsets --delete-emptydir-data --timeout=3m`);
      assert.doesNotMatch(await kubectl(['get', 'pods', '-A']), /Running/);
      await type(`kubectl uncordon ${NODE}`);
    });
  });

  test('a mistake in the folder stops no Pod, and a prompt restarts only the generals', async () => {
    const before = await nodePods();
    const revert = edit('kubernetes/base/settings.yaml', (text) => text.replace('ack: peer', 'ack: pear'));
    assert.match(await bootstrap('', 1), /would not start.*ingest\.ack/s);
    revert();
    edit('kubernetes/base/settings.yaml', (text) => text.replaceAll('\n', '\r'));
    assert.match(await bootstrap('', 1), /settings.yaml has CR line endings/);
    revert();
    assert.match(await bootstrap('--namespace elsewhere', 1), /cannot change the namespaces/);
    edit('generals/general-purpose-general/context.hbs', () => 'Amounts are in euros.');
    await bootstrap();
    assert.match(company.prompts(), /Amounts are in euros/);
    assert.equal((await nodePods())['mindos-orchestrator-0'], before['mindos-orchestrator-0']);
  });

  test('it does not say "works" if agents have no image, or the model refuses its key', async () => {
    edit('kubernetes/base/settings.yaml', (text) => text.replace('jobs: {', `jobs: { image: '127.0.0.1:1/missing:1',`));
    assert.match(await bootstrap('', 1), /coding agents cannot run.*missing/);
    edit('keys/anthropic', () => 'revoked');
    const output = await bootstrap('', 1);
    assert.match(output, /error +models of anthropic/);
    assert.doesNotMatch(output, /acme works/);
  });

  test('undo.sh spares what others added, and leaves the cluster as it was', async () => {
    await kubectl(['apply', '--filename=-'], { input: UNFINISHED_RUN });
    const hasWorkspace = () => kubectl(['get', 'pvc', '-n', 'mindmesh-jobs', '-oname']);
    await waitFor('the run to get a workspace', hasWorkspace, 120_000);
    await type('kubectl create configmap added-later -n mindmesh-agents');
    assert.match(await type(manual('undo.sh')), /mindmesh-agents was kept.*: configmap\/added-later\n/);
    await type('kubectl delete configmap added-later -n mindmesh-agents');
    await type(manual('undo.sh'));
    assert.deepEqual(await snapshot(), untouched);
  });

  test('inside that ops it works too, without relabelling or deleting it', async () => {
    rmSync(folder, { recursive: true });
    assert.match(await bootstrap('--namespace mindmesh --namespace agents=ops'), /acme works/);
    await type(manual('undo.sh'));
    assert.deepEqual(await snapshot(), untouched);
  });
});

/** Twenty Pods do not fit on a small machine. */
const ONE_GENERAL = `
  - target: { kind: Deployment, namespace: agents|border }
    patch: '[{ "op": "add", "path": "/spec/replicas", "value": 0 }]'
  - target: { kind: Deployment, name: general-purpose-general }
    patch: '[{ "op": "add", "path": "/spec/replicas", "value": 1 }]'
`;

describe(`cluster / installs / script / after that of ${NEWEST_RELEASE}`, SUITE, () => {
  before(async () => {
    rmSync(folder, { recursive: true, force: true });
    giveImage(join(await releasedInstall(NEWEST_RELEASE), 'image.tar'));
    tagImage(AGENT_IMAGE, `docker.io/library/mindmesh-agent:${NEWEST_RELEASE}`);
    const checkout = mkdtempSync(join(dir, 'release-'));
    await checkOut(NEWEST_RELEASE, checkout);
    // Its packages are a link, into which it must not install.
    appendFileSync(join(checkout, '.npmrc'), '\nignore-scripts=true\n');
    await type('node daemon/main.ts org init acme --folder ../acme', 0, checkout);
    edit('kubernetes/base/kustomization.yaml', (text) => text.replace('\n\n# Every', `${ONE_GENERAL}\n# Every`));
    writeFileSync(join(folder, 'keys/github-webhook-secret'), SECRET);
    const layout = '--environment staging --profile full --no-volumes --namespace ops=ops --namespace agents=agents';
    await type(`scripts/bootstrap-org.sh acme ${layout} --image ${imageOf(NEWEST_RELEASE)}`, 0, checkout);
    // The script must also adopt objects that were applied by hand.
    await kubectl(['label', 'configmaps,secrets,deployments', '-A', `--selector=${OWNER_LABEL}`, `${OWNER_LABEL}-`]);
  });

  test('the folder keeps its profile and namespaces, and moves to volumes without a loss', async () => {
    const issue = exampleWebhooks().find(
      ({ event, payload }) => event === 'issues' && Object(payload).action === 'opened',
    );
    const payload = Object(structuredClone(issue?.payload));
    payload.issue.body = 'Too long for a record. '.repeat(20_000);
    let waiting = '';
    await whileWebhooksArrive('ops', SECRET, async () => {
      // No Pod of its generals runs yet.
      waiting = `github:${(await postWebhook(await ingestUrl('ops'), SECRET, { event: 'issues', payload })).delivery}`;
      const output = await bootstrap(`--environment staging --image ${REPOSITORY}:0.7.0`);
      assert.match(
        output,
        /deployment\/mindos-orchestrator.*No node runs code-review-general.*acme is installed, but not fully verified/s,
      );
      const move = `${manual('acme --volumes').trim()} --environment staging --profile small`;
      // With another secret the new Pods become ready, but hear only each other.
      const revert = edit('keys/mesh-secret', () => 'x'.repeat(32));
      await type(`exec 3< <(exec ${move}); grep -m1 'is not yet connected to' <&3; kill -9 $!`);
      revert();
      await type(move);
    });
    assert.deepEqual(Object.keys(await nodePods()).sort(), ['generals-0', 'mindos-orchestrator-0']);
    assert.equal((await mindmesh('ops', 'events', 'body', waiting)).length, JSON.stringify(payload).length);
    await waitFor(
      'the event that waited',
      async () => /\ndone: /.test(await mindmesh('ops', 'explain', waiting)),
      60_000,
    );
  });

  test('undo.sh leaves only what others created', async () => {
    assert.match(await type(manual('undo.sh')), /namespace ops was kept/);
    const left = await kubectl(['get', 'deploy,sts,cm,secrets,pvc,svc,hpa', '-n', 'ops', '-oname']);
    assert.equal(left, 'deployment.apps/of-another-team\nconfigmap/kube-root-ca.crt\nconfigmap/of-another-team\n');
  });
});
