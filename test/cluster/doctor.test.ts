import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { parseAllDocuments } from 'yaml';
import type { CheckView } from '../../protocols/api/doctor.ts';
import { cachedImage } from '../../scripts/build/images/cached-image.ts';
import { gatherProgram } from '../../scripts/build/images/gather-program.ts';
import { waitFor } from '../support/wait-for.ts';
import { giveDaemonImage, ORCHESTRATOR, SECRET } from './daemon-pods.ts';
import { type Deployment, type NamespaceName, openDeployment } from './deployment.ts';
import { kubectl } from './kubectl.ts';
import { giveImage } from './own-images.ts';

/** What the probe needs of an agent's image. */
const IMAGE = 'mindmesh.test/bash-node:1';
const LONG_MS = 900_000;
const PATIENCE_MS = 180_000;
const POD = 'orchestrator';
/** Nothing listens there: the gateway only needs a model to be configured. */
const MODEL = { baseUrl: 'http://127.0.0.1:1/v1' };
const STARTING = /^warning: still starting: the probe Job \S+/;
const LEFT_OUT = ['Namespace', 'Deployment', 'StatefulSet', 'ConfigMap', 'PodDisruptionBudget'];

/** `state: about → fix` of each check, by name. */
type Findings = Readonly<Record<'Jobs' | 'NetworkPolicies' | 'volumes' | 'metrics', string>>;

let deployment: Deployment;

function at(namespace: NamespaceName, ...args: string[]): Promise<string> {
  return kubectl(['--namespace', deployment.own(namespace), ...args]);
}

function shipped() {
  return parseAllDocuments(deployment.manifests).map((document) => document.toJS());
}

async function apply(items: readonly object[]): Promise<void> {
  await kubectl(['apply', '--filename', '-'], { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
}

/** Starts the shipped orchestrator as a single Pod, in place of the previous one. @param data the store's volume */
async function startOrchestrator(
  config: { readonly jobs: object; readonly model?: object },
  data: object,
): Promise<void> {
  await at('ops', 'delete', 'pod', POD, '--ignore-not-found');
  const namespace = deployment.own('ops');
  const objects = shipped();
  const { metadata, spec } = objects.find((each) => each.metadata.name === ORCHESTRATOR.name && each.spec?.template)
    .spec.template;
  spec.volumes = [...spec.volumes.filter(({ name }: { name: string }) => name !== 'data'), { name: 'data', ...data }];
  Object.assign(spec.containers[0].readinessProbe, { initialDelaySeconds: 0, periodSeconds: 1, timeoutSeconds: 10 });
  const priorityClass = objects.find(({ kind }) => kind === 'PriorityClass').metadata.name.replace(/[a-z]+$/, '*');
  const settings = JSON.stringify({ ...config, jobs: { priorityClass, ...config.jobs } });
  await apply([
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'mindmesh', namespace },
      data: { 'mindmesh.yaml': settings },
    },
    { apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata, name: POD, namespace }, spec },
  ]);
  await at('ops', 'wait', '--for=condition=Ready', `pod/${POD}`, `--timeout=${PATIENCE_MS}ms`);
}

async function doctor(): Promise<Findings> {
  // The check of the model fails.
  const checks: CheckView[] = JSON.parse(
    await at('ops', 'exec', POD, '--', 'sh', '-c', 'mindmesh doctor --output json || true'),
  );
  const line = (wanted: string): string => {
    const rows = checks.filter(({ name }) => name === wanted);
    return rows.map(({ state, about, fix }) => `${state}: ${about} → ${fix}`).join('\n') || 'absent';
  };
  return {
    Jobs: line('Jobs'),
    NetworkPolicies: line('NetworkPolicies'),
    volumes: line('volumes'),
    metrics: line('metrics'),
  };
}

/** Polls as a script does, and checks that no Job is left. */
async function settledDoctor(): Promise<Findings> {
  const look = async () => {
    const found = await doctor();
    return STARTING.test(found.Jobs) ? undefined : found;
  };
  const findings = await waitFor('the result of the Job', look, PATIENCE_MS);
  assert.equal(await at('claude-jobs', 'get', 'jobs,coderuns,docsruns', '--output=name'), '');
  return findings;
}

describe('doctor in a Pod', { timeout: LONG_MS }, () => {
  before(async () => {
    await giveDaemonImage();
    const archive = await cachedImage({ name: IMAGE, entrypoint: ['/bin/bash'] }, [process.version], (root) => {
      gatherProgram(root, '/bin/bash');
      gatherProgram(root, process.execPath, '/bin/node');
    });
    giveImage(archive);
    deployment = await openDeployment();
    await at(
      'claude-jobs',
      'label',
      'namespace',
      deployment.own('claude-jobs'),
      'pod-security.kubernetes.io/enforce=restricted',
    );
    await at('ops', 'create', 'secret', 'generic', 'mindmesh', `--from-literal=secret=${SECRET}`);
    await apply(shipped().filter(({ kind }) => !LEFT_OUT.includes(kind)));
  });
  after(() => deployment?.remove());

  it('cluster / doctor / names a missing image, an emptyDir, a missing StorageClass and missing metrics', async () => {
    await startOrchestrator({ jobs: { image: '127.0.0.1:1/gone:1', storageClass: 'gone' } }, { emptyDir: {} });
    const found = await settledDoctor();
    assert.match(found.Jobs, /^warning: .*gone:1 cannot be pulled.* → .*npm run image -- --push.*jobs\.host: off/s);
    assert.match(found.NetworkPolicies, /^warning: not tested: the probe Job did not run/);
    assert.match(
      found.volumes,
      /^warning: .*emptyDir.* → .*#move-to-volumes.*\nwarning: .*no StorageClass gone.* → .*jobs\.storageClass/,
    );
    assert.match(found.metrics, /^warning: .*mindos-orchestrator-hpa cannot scale → .*metrics-server/);
  });

  it('cluster / doctor / measures policies without a model, too', async () => {
    await startOrchestrator({ jobs: { image: IMAGE } }, { emptyDir: {} });
    const found = await settledDoctor();
    assert.match(found.Jobs, /^warning: a Job .* ran .*no model is configured/);
    assert.match(found.NetworkPolicies, /^ok: enforced/);
  });

  it('cluster / doctor / a sound install passes', async () => {
    const metadata = { name: 'store', namespace: deployment.own('ops') };
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    await apply([{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec }]);
    await at('ops', 'delete', 'hpa', '--all');
    await startOrchestrator(
      { model: MODEL, jobs: { image: IMAGE } },
      { persistentVolumeClaim: { claimName: 'store' } },
    );
    const found = await settledDoctor();
    assert.match(found.Jobs, /^ok: .*reached the model gateway at http:\/\/mindos-orchestrator\./);
    assert.match(found.NetworkPolicies, /^ok: enforced: .*8091.*but not port 8090/);
    assert.match(found.volumes, /^ok: .*PersistentVolumeClaim store; code runs use the StorageClass/);
    assert.match(found.metrics, /^ok: .*no autoscaler/);
  });

  it('cluster / doctor / the next call continues with a slow Job, which finds the policy and the Service gone', async () => {
    await at('claude-jobs', 'delete', 'networkpolicy', 'runs');
    await at('ops', 'delete', 'service', ORCHESTRATOR.name);
    // The Job retries both connections, for longer than doctor waits.
    const first = await doctor();
    assert.match(first.Jobs, STARTING);
    assert.match(first.NetworkPolicies, /^warning: not tested: .*still starting/);
    const limits = '--output=jsonpath={.items[*].spec.activeDeadlineSeconds} {.items[*].spec.ttlSecondsAfterFinished}';
    assert.equal(await at('claude-jobs', 'get', 'jobs', limits), '900 300');
    const found = await settledDoctor();
    assert.match(found.Jobs, /^warning: .*did not reach the model gateway.* → .*jobs\.gateway\.url/);
    assert.match(found.NetworkPolicies, /^warning: not enforced: .* → Enforce NetworkPolicies: .*`runs` exists/);
  });

  it('cluster / doctor / names a full quota, and the rights that an older role lacks', async () => {
    const role = shipped().find(({ kind, metadata }) => kind === 'ClusterRole' && metadata.name.endsWith('discovery'));
    const rules = role.rules.filter(({ apiGroups }: { apiGroups: string[] }) => apiGroups.includes(''));
    await apply([{ ...role, rules }]);
    await at('claude-jobs', 'create', 'quota', 'full', '--hard=pods=0');
    await at('claude-jobs', 'wait', 'quota/full', '--for=jsonpath={.status.hard.pods}=0');
    const found = await settledDoctor();
    assert.match(found.Jobs, /^warning: .*exceeded quota.* → .*ResourceQuota/);
    assert.match(found.volumes, /^warning: .*cannot list.* → .*rbac\.yaml/);
    assert.match(found.metrics, /^warning: .*unknown whether autoscalers need it.* → .*rbac\.yaml/);
  });
});
