import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type JobObjects, observeJob, trackWaitReason } from '../../../../../daemon/adapters/kube/job-state.ts';
import { KubeJobSchema, type KubePod, KubePodSchema } from '../../../../../daemon/adapters/kube/object-schemas.ts';
import type { ObservedJob } from '../../../../../roles/ports/runs/jobs.ts';
import { EDITED } from './kube-orders.ts';

const NAME = 'mm-0123456789abcdef0123-2';
const BEGIN = '2026-01-31T10:00:00Z';
const now = Date.parse('2026-01-31T10:10:00Z');
const metadata = {
  name: NAME,
  resourceVersion: '7',
  uid: 'u',
  creationTimestamp: BEGIN,
  labels: { 'mindmesh.dev/run': 'mm-0123456789abcdef0123', 'mindmesh.dev/attempt': '2' },
};

const job = (status: object = {}, spec: object = {}) => KubeJobSchema.parse({ metadata, spec, status });
const failed = (reason: string, message = '') =>
  job({ conditions: [{ type: 'Failed', status: 'True', reason, message }] });
const pod = (status: object, fields: object = {}) =>
  KubePodSchema.parse({ metadata: { ...metadata, ...fields }, spec: { nodeName: 'worker-1' }, status });
const agent = (state: object, phase = 'Pending') => pod({ phase, containerStatuses: [{ state }] });
const ending = (state: object) => pod({ containerStatuses: [{ state }] }, { deletionTimestamp: BEGIN });
const ended = (exitCode: number, fields: object = {}) =>
  agent({ terminated: { exitCode, ...fields } }, exitCode === 0 ? 'Succeeded' : 'Failed');
const inImage = (copy: object, state: object = { waiting: { reason: 'PodInitializing' } }) =>
  pod({
    initContainerStatuses: [{ name: 'copy-agent', state: copy }],
    containerStatuses: [{ image: 'golang:1', state }],
  });
const COPIED = { terminated: { exitCode: 0 } };

const cases: readonly {
  readonly id: string;
  readonly objects: JobObjects;
  readonly seen: Partial<ObservedJob>;
  readonly says?: readonly [reason: NonNullable<ObservedJob['problem']>['reason'], message: RegExp];
}[] = [
  { id: 'just created', objects: { job: job() }, seen: { state: 'pending' } },
  {
    id: 'unpacking its image',
    objects: { job: job(), pod: agent({ waiting: { reason: 'ContainerCreating' } }) },
    seen: { state: 'pending' },
  },
  { id: 'running', objects: { job: job(), pod: agent({ running: {} }, 'Running') }, seen: { state: 'running' } },
  {
    id: 'its agent has ended, but its Job does not say so yet',
    objects: { job: job(), pod: ended(1) },
    seen: { state: 'running', exitCode: 1 },
  },
  {
    id: 'done, with a result',
    objects: {
      job: job({ conditions: [{ type: 'Complete', status: 'True' }] }),
      pod: ended(0, { message: '{"branch":"x"}' }),
    },
    seen: { state: 'succeeded', exitCode: 0, left: '{"branch":"x"}' },
  },
  {
    id: 'its agent failed',
    objects: { job: failed('PodFailurePolicy'), pod: ended(42) },
    seen: { state: 'failed', exitCode: 42 },
    says: ['exit', /exited with code 42: check the run's output/],
  },
  {
    id: 'its container could not be started',
    objects: {
      job: failed('PodFailurePolicy'),
      pod: ended(128, { reason: 'StartError', message: 'failed to create containerd task: context deadline exceeded' }),
    },
    seen: { state: 'failed', exitCode: 128 },
    says: ['lost', /start.*: failed to create containerd/],
  },
  {
    id: 'its image lacks the program that starts the agent',
    objects: {
      job: failed('PodFailurePolicy'),
      pod: ended(128, {
        reason: 'StartError',
        message: 'unable to start container process: exec: "bash": executable file not found in $PATH',
      }),
    },
    seen: { state: 'failed', exitCode: 128 },
    says: ['image', /jobs\.image.*"bash"/],
  },
  {
    id: 'over its memory limit',
    objects: { job: failed('PodFailurePolicy'), pod: ended(137, { reason: 'OOMKilled' }) },
    seen: { state: 'failed', exitCode: 137 },
    says: ['memory', /4Gi \(OOMKilled\): raise jobs\.memoryLimit/],
  },
  {
    id: 'over its deadline',
    objects: { job: failed('DeadlineExceeded', 'Job was active longer than specified deadline') },
    seen: { state: 'failed' },
    says: ['deadline', /jobs\.deadline/],
  },
  {
    id: 'over its quota until the deadline',
    objects: { job: failed('DeadlineExceeded'), refusal: 'pods "x" is forbidden: exceeded quota: runs' },
    seen: { state: 'failed' },
    says: ['unplaceable', /did not start.*exceeded quota.*raise the ResourceQuota/],
  },
  {
    id: 'its image is missing',
    objects: { job: job(), pod: agent({ waiting: { reason: 'ErrImagePull', message: 'not found' } }) },
    seen: { state: 'pending' },
    says: ['image', /mindmesh-agent:0\.1\.0.*JOB_IMAGE.*not found/],
  },
  {
    id: 'its image was missing until the deadline, and its Pod is gone',
    objects: { job: failed('DeadlineExceeded'), waited: { reason: 'image', message: 'no such image' } },
    seen: { state: 'failed' },
    says: ['image', /deadline.*no such image/],
  },
  {
    id: 'the image of its editor is missing',
    objects: {
      job: job(),
      pod: pod({
        initContainerStatuses: [{ state: { waiting: { reason: 'ErrImagePull', message: 'not found' } } }],
        containerStatuses: [{ state: { waiting: { reason: 'PodInitializing' } } }],
      }),
    },
    seen: { state: 'pending' },
    says: ['image', /mindmesh-editor:0\.1\.0.*jobs\.editor\.image.*not found/],
  },
  {
    id: "the repository's image is missing",
    objects: { job: job(), pod: inImage(COPIED, { waiting: { reason: 'ErrImagePull' } }) },
    seen: { state: 'pending' },
    says: ['image', /golang:1 cannot be pulled.*jobs\.images/],
  },
  {
    id: "the repository's image has no bash",
    objects: {
      job: failed('PodFailurePolicy'),
      pod: inImage(COPIED, {
        terminated: { exitCode: 128, reason: 'StartError', message: 'container process: exec: "bash"' },
      }),
    },
    seen: { state: 'failed', exitCode: 128 },
    says: ['image', /golang:1 has no bash.*jobs\.images/],
  },
  {
    id: 'the image to copy the agent from is missing',
    objects: { job: job(), pod: inImage({ waiting: { reason: 'ErrImagePull' } }) },
    seen: { state: 'pending' },
    says: ['image', /mindmesh-agent:0\.1\.0 cannot be pulled/],
  },
  {
    id: 'the agent could not be copied',
    objects: { job: failed('BackoffLimitExceeded'), pod: inImage({ terminated: { exitCode: 1, message: 'ENOSPC' } }) },
    seen: { state: 'failed' },
    says: ['image', /cannot copy its agent.*ENOSPC/],
  },
  {
    id: 'a Secret is missing',
    objects: {
      job: job(),
      pod: agent({ waiting: { reason: 'CreateContainerConfigError', message: 'secret "npm" not found' } }),
    },
    seen: { state: 'pending' },
    says: ['unplaceable', /secret "npm" not found.*Secret/],
  },
  {
    id: 'no machine has room',
    objects: {
      job: job(),
      pod: pod({
        conditions: [
          {
            type: 'PodScheduled',
            status: 'False',
            reason: 'Unschedulable',
            message: '0/1 nodes are available: 1 Insufficient memory.',
          },
        ],
      }),
    },
    seen: { state: 'pending' },
    says: ['unplaceable', /Insufficient memory.*jobs\.memoryRequest/],
  },
  {
    id: 'a quota',
    objects: { job: job(), refusal: 'pods "x" is forbidden: exceeded quota: runs' },
    seen: { state: 'pending' },
    says: ['unplaceable', /exceeded quota/],
  },
  {
    id: 'its machine was drained',
    objects: {
      job: failed('PodFailurePolicy'),
      pod: pod({
        phase: 'Failed',
        conditions: [{ type: 'DisruptionTarget', status: 'True', message: 'Eviction API: evicting' }],
        containerStatuses: [{ state: { terminated: { exitCode: 143 } } }],
      }),
    },
    seen: { state: 'failed', exitCode: 143 },
    says: ['lost', /evicting/],
  },
  {
    id: 'its machine was drained, and its Pod was gone before its Job failed',
    objects: { job: failed('PodFailurePolicy', 'Pod a/x has condition DisruptionTarget matching FailJob rule') },
    seen: { state: 'failed' },
    says: ['lost', /was evicted: Pod a\/x has condition DisruptionTarget/],
  },
  {
    id: 'its machine does not answer',
    objects: { job: job(), pod: pod({ phase: 'Running' }, { deletionTimestamp: '2026-01-31T10:09:00Z' }) },
    seen: { state: 'failed' },
    says: ['lost', /worker-1 is unreachable/],
  },
  {
    id: 'its Pod is terminating and has time left',
    objects: { job: job(), pod: pod({ phase: 'Running' }, { deletionTimestamp: '2026-01-31T10:10:10Z' }) },
    seen: { state: 'running' },
  },
  {
    id: 'its Pod was deleted',
    objects: { job: failed('BackoffLimitExceeded', 'Job has reached the specified backoff limit') },
    seen: { state: 'failed' },
    says: ['lost', /the Pod was deleted/],
  },
  {
    id: 'its Pod was deleted, and its agent exited when terminated',
    objects: {
      job: failed('PodFailurePolicy'),
      pod: pod(
        { phase: 'Failed', containerStatuses: [{ state: { terminated: { exitCode: 1 } } }] },
        { deletionTimestamp: BEGIN },
      ),
    },
    seen: { state: 'failed', exitCode: 1 },
    says: ['lost', /the Pod was deleted/],
  },
  {
    id: 'the node that created it was killed before releasing it',
    objects: { job: job({}, { suspend: true }) },
    seen: { state: 'failed' },
    says: ['lost', /never started/],
  },
];

for (const { id, objects, seen, says } of cases) {
  test(`kube / job state / ${id}: ${seen.state}`, () => {
    const { problem, ...rest } = observeJob(objects, { now, settings: EDITED }) ?? {};
    assert.deepEqual(rest, { name: NAME, run: 'mm-0123456789abcdef0123', attempt: 2, ...seen });
    assert.equal(problem?.reason, says?.[0]);
    if (says) assert.match(problem?.message ?? '', says[1]);
  });
}

const suspended = { job: job({}, { suspend: true }) };
const MAKERS = [
  { id: 'another node just now', afterMs: 3_000, isCreating: false, state: 'pending' },
  { id: 'another node that should have released it by now', afterMs: 11_000, isCreating: false, state: 'failed' },
  { id: 'this node, which may take any time', afterMs: 300_000, isCreating: true, state: 'pending' },
];
for (const { id, afterMs, isCreating, state } of MAKERS) {
  test(`kube / job state / being created by ${id}: ${state}`, () => {
    const context = { now: Date.parse(BEGIN) + afterMs, settings: EDITED, isCreating };
    assert.equal(observeJob(suspended, context)?.state, state);
  });
}

test('kube / job state / a Job with another name belongs to no run, whatever its labels say', () => {
  const other = { ...job(), metadata: { ...job().metadata, name: 'copied-by-hand' } };
  assert.equal(observeJob({ job: other }, { now, settings: EDITED }), undefined);
});

/** States of a Pod in the order in which the API server reports them. */
const LIVES: readonly { readonly id: string; readonly pods: readonly KubePod[]; readonly waits: boolean }[] = [
  {
    id: 'its image was missing until the Pod was deleted',
    pods: [
      agent({ waiting: { reason: 'ErrImagePull', message: 'not found' } }),
      ending({ waiting: { reason: 'ContainerCreating' } }),
      ending({ terminated: { exitCode: 137, reason: 'ContainerStatusUnknown' } }),
    ],
    waits: true,
  },
  {
    id: 'its image was found before the Pod was deleted',
    pods: [agent({ waiting: { reason: 'ErrImagePull' } }), agent({ running: {} }), ending({ running: {} })],
    waits: false,
  },
];

for (const { id, pods, waits } of LIVES) {
  test(`kube / job state / why a Pod waited / ${id}: ${waits ? 'remembered' : 'forgotten'}`, () => {
    let last: JobObjects['waited'];
    for (const each of pods) last = trackWaitReason(last, each, { settings: EDITED });
    assert.equal(last?.reason, waits ? 'image' : undefined);
  });
}
