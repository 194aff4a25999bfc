import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isBlockingPod } from '../../../../../daemon/adapters/kube/blocking-pod.ts';
import { KubePodSchema } from '../../../../../daemon/adapters/kube/object-schemas.ts';
import { jobOrder } from './kube-orders.ts';

const now = Date.parse('2026-01-31T10:00:00Z');
const { run: OWN } = jobOrder();
const order = jobOrder({ name: `${OWN}-2`, attempt: 2 });
const OTHER = 'mm-ffffffffffffffffffff';

interface Case {
  readonly id: string;
  readonly run?: string;
  readonly attempt?: number;
  readonly claim?: string;
  readonly phase?: string;
  /** `deletionTimestamp` of the Pod. */
  readonly until?: string;
  readonly is: boolean;
}

const cases: readonly Case[] = [
  { id: 'an earlier attempt that is saving its work', until: '2026-01-31T10:00:20Z', is: true },
  { id: 'an earlier attempt whose Job was just deleted by hand', is: true },
  { id: 'an earlier attempt that has ended', phase: 'Failed', is: false },
  { id: 'a Pod on an unresponsive machine', until: '2026-01-31T09:59:00Z', is: false },
  { id: 'itself', attempt: 2, is: false },
  { id: 'another run in its workspace', run: OTHER, claim: 'trader-task-7-0a1b2c3d', is: true },
  { id: 'another run elsewhere', run: OTHER, claim: 'trader-task-8-0a1b2c3d', is: false },
];

for (const { id, run = OWN, attempt = 1, claim, phase = 'Running', until, is } of cases) {
  test(`kube / pod in way / ${id}: ${is}`, () => {
    const pod = KubePodSchema.parse({
      metadata: {
        name: 'p',
        resourceVersion: '1',
        uid: 'u',
        creationTimestamp: '2026-01-31T09:00:00Z',
        labels: { 'mindmesh.dev/run': run, 'mindmesh.dev/attempt': String(attempt) },
        ...(until !== undefined && { deletionTimestamp: until }),
      },
      spec: { volumes: [{ name: 'tmp' }, ...(claim ? [{ persistentVolumeClaim: { claimName: claim } }] : [])] },
      status: { phase },
    });
    assert.equal(isBlockingPod(pod, order, now), is);
  });
}
