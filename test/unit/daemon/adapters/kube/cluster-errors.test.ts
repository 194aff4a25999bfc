import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findRemedy, toClusterError } from '../../../../../daemon/adapters/kube/cluster-errors.ts';

const status = (message: string) => JSON.stringify({ kind: 'Status', status: 'Failure', message });

const cases: readonly {
  readonly id: string;
  readonly answer: readonly [status: number, body: string];
  readonly code: string;
  readonly fix: RegExp;
}[] = [
  {
    id: 'an account without the permission',
    answer: [
      403,
      status(
        'jobs.batch is forbidden: User "system:serviceaccount:ops:orchestrator" cannot create resource "jobs" in API group "batch" in the namespace "x"',
      ),
    ],
    code: 'cluster-refused',
    fix: /role `mindmesh-launcher`/,
  },
  {
    id: 'a quota',
    answer: [403, status('jobs.batch "a" is forbidden: exceeded quota: runs, requested: count/jobs.batch=1')],
    code: 'cluster-refused',
    fix: /raise the ResourceQuota/,
  },
  {
    id: 'a missing namespace',
    answer: [404, status('namespaces "claude-jobs" not found')],
    code: 'cluster-refused',
    fix: /KUBERNETES_NAMESPACE/,
  },
  {
    id: 'a missing resource definition',
    answer: [404, 'the server could not find the requested resource\n'],
    code: 'cluster-refused',
    fix: /deploy\/talos\/crds\//,
  },
  { id: 'expired credentials', answer: [401, status('Unauthorized')], code: 'cluster-refused', fix: /Renew/ },
  { id: 'a restarting server', answer: [503, ''], code: 'cluster-unavailable', fix: /retried/ },
  {
    id: 'a busy server',
    answer: [429, status('too many requests')],
    code: 'cluster-unavailable',
    fix: /retried/,
  },
];

for (const { id, answer, code, fix } of cases) {
  test(`kube / refusals / ${id}`, () => {
    const error = toClusterError('POST jobs', ...answer);
    assert.equal(error.code, code);
    assert.match(error.fix, fix);
  });
}

const unscheduled: readonly (readonly [reason: string, fix: RegExp])[] = [
  ['pod has unbound immediate PersistentVolumeClaims', /jobs\.storageClass/],
  ["1 node(s) didn't find available persistent volumes to bind", /jobs\.storageClass/],
  ['1 node(s) did not have enough free storage', /jobs\.workspaceSize/],
  ['1 node(s) had volume node affinity conflict', /Kubernetes node.*workspace/],
  ["1 node(s) didn't match PersistentVolume's node affinity", /Kubernetes node.*workspace/],
  ['1 node(s) were unschedulable', /uncordon/],
  ['1 node(s) had untolerated taint(s)', /jobs\.tolerations/],
  ["1 node(s) didn't match Pod's node affinity/selector", /jobs\.nodeSelector/],
  ['1 Insufficient memory, 1 node(s) had untolerated taint(s)', /jobs\.memoryRequest/],
];

for (const [reason, fix] of unscheduled) {
  test(`kube / refusals / the scheduler says: ${reason}`, () => {
    assert.match(findRemedy(`0/2 nodes are available: ${reason}.`, ''), fix);
  });
}
