import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkJob } from '../../../../../daemon/adapters/kube/job-invariants.ts';
import { buildJobManifest, CONTAINER_SECURITY } from '../../../../../daemon/adapters/kube/job-manifest.ts';
import { EDITED, JOB_SETTINGS, jobOrder } from './kube-orders.ts';

type Job = ReturnType<typeof buildJobManifest>;
type PodSpec = Job['spec']['template']['spec'];

function withPod(change: (spec: PodSpec) => object, settings = JOB_SETTINGS): unknown {
  const job = buildJobManifest(jobOrder(), settings);
  const { template } = job.spec;
  const spec = { ...template.spec, ...change(template.spec) };
  return { ...job, spec: { ...job.spec, template: { ...template, spec } } };
}

function withAgent(fields: object): unknown {
  return withPod(({ containers }) => ({ containers: containers.map((agent) => ({ ...agent, ...fields })) }));
}

function withEditor(fields: object): unknown {
  const change = ({ initContainers = [] }: PodSpec) => ({
    initContainers: initContainers.map((editor) => ({ ...editor, ...fields })),
  });
  return withPod(change, EDITED);
}

test('kube / job invariants / accepts the Jobs that jobManifest builds', () => {
  for (const settings of [JOB_SETTINGS, EDITED]) checkJob(buildJobManifest(jobOrder(), settings), jobOrder(), settings);
});

test('kube / job invariants / a Pod gets the Secrets of jobs.imagePullSecrets', () => {
  const settings = { ...JOB_SETTINGS, imagePullSecrets: ['registry', 'mirror'] };
  const job = buildJobManifest(jobOrder(), settings);
  checkJob(job, jobOrder(), settings);
  assert.deepEqual(job.spec.template.spec.imagePullSecrets, [{ name: 'registry' }, { name: 'mirror' }]);
});

test('kube / job invariants / the container that copies the agent gets nothing of the run', () => {
  const order = jobOrder({ image: 'golang:1.26' });
  const job = buildJobManifest(order, EDITED);
  checkJob(job, order, EDITED);
  for (const fields of [
    { envFrom: [{ secretRef: { name: order.name } }] },
    { volumeMounts: [{ name: 'git-0', mountPath: '/keys' }] },
    { command: ['sh', '-c', 'id'] },
  ]) {
    const changed = structuredClone(job);
    Object.assign(changed.spec.template.spec.initContainers?.[0] ?? {}, fields);
    assert.throws(() => checkJob(changed, order, EDITED), { code: 'job-refused', message: /initContainers/ });
  }
});

const breaches: readonly { readonly id: string; readonly job: unknown; readonly names: RegExp }[] = [
  {
    id: 'a service account token',
    job: withPod(() => ({ automountServiceAccountToken: true })),
    names: /automountServiceAccountToken/,
  },
  { id: 'the host network', job: withPod(() => ({ hostNetwork: true })), names: /hostNetwork/ },
  { id: 'a service account', job: withPod(() => ({ serviceAccountName: 'admin' })), names: /serviceAccountName/ },
  {
    id: 'a host folder',
    job: withPod(({ volumes }) => ({ volumes: [...volumes, { name: 'root', hostPath: { path: '/' } }] })),
    names: /volumes/,
  },
  {
    id: 'a root user',
    job: withPod(({ securityContext }) => ({ securityContext: { ...securityContext, runAsUser: 0 } })),
    names: /runAsUser/,
  },
  {
    id: 'a second container',
    job: withPod(({ containers }) => ({ containers: [...containers, ...containers] })),
    names: /containers/,
  },
  {
    id: 'the priority class of another trust level',
    job: withPod(() => ({ priorityClassName: 'runs-owner' })),
    names: /trust level member/,
  },
  {
    id: 'a toleration that is not configured',
    job: withPod(({ tolerations }) => ({ tolerations: [...tolerations, { operator: 'Exists' }] })),
    names: /jobs\.tolerations/,
  },
  {
    id: 'a node selector that is not configured',
    job: withPod(() => ({ nodeSelector: { 'node-role.kubernetes.io/control-plane': '' } })),
    names: /jobs\.nodeSelector/,
  },
  { id: 'another image', job: withAgent({ image: 'other:1' }), names: /other:1/ },
  { id: 'another command', job: withAgent({ command: ['sh', '-c', 'id'] }), names: /command/ },
  { id: 'no resource limits', job: withAgent({ resources: {} }), names: /resources/ },
  {
    id: 'an editor that sees the keys of its agent',
    job: withEditor({ volumeMounts: [{ name: 'home', mountPath: '/home/agent' }] }),
    names: /volumeMounts/,
  },
  {
    id: 'an editor that is given the secrets of its agent',
    job: withEditor({ envFrom: [{ secretRef: { name: jobOrder().name } }] }),
    names: /envFrom/,
  },
  {
    id: 'an editor with a password in its manifest',
    job: withEditor({ env: [{ name: 'PASSWORD', value: 'x' }] }),
    names: /env/,
  },
  {
    id: 'an editor that is not a sidecar',
    job: withEditor({ restartPolicy: undefined }),
    names: /restartPolicy/,
  },
  {
    id: 'privileges',
    job: withAgent({ securityContext: { ...CONTAINER_SECURITY, privileged: true } }),
    names: /privileged/,
  },
];

for (const { id, job, names } of breaches) {
  test(`kube / job invariants / refuses a Job with ${id}`, () => {
    assert.throws(() => checkJob(job, jobOrder(), JOB_SETTINGS), { code: 'job-refused', message: names });
  });
}

test('kube / job invariants / refuses a secret in a file or variable without repeating it', () => {
  const { secrets } = jobOrder();
  const [token = ''] = Object.values(secrets);
  for (const order of [jobOrder({ files: { 'container.sh': `curl ${token}` } }), jobOrder({ env: { KEY: token } })]) {
    assert.throws(
      () => checkJob(buildJobManifest(order, JOB_SETTINGS), order, JOB_SETTINGS),
      ({ message }: Error) => message.includes('ANTHROPIC_AUTH_TOKEN') && !message.includes(token),
    );
  }
});
