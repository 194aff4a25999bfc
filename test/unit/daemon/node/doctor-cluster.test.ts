import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ProbeReport } from '../../../../daemon/adapters/kube/probe-manifest.ts';
import { suggestPolicyEnforcement } from '../../../../daemon/adapters/sandbox/shared/policy-fix.ts';
import { checkNetworkPolicies } from '../../../../daemon/node/api/doctor-jobs.ts';
import { checkStoreVolume } from '../../../../daemon/node/api/doctor-volumes.ts';
import { errorMessage } from '../../../../protocols/errors.ts';

const TARGETS = { gatewayUrl: undefined, pod: { host: '127.0.0.1', allowed: 8091, denied: 8090 } };

const reports: readonly (readonly [id: string, report: ProbeReport, verdict: RegExp])[] = [
  ['a plugin that rejects', { allowed: 'ok', denied: 'ECONNREFUSED' }, /^enforced/],
  ['a plugin that rejects, and no gateway', { allowed: 'ECONNREFUSED', denied: 'ECONNREFUSED' }, /^not tested/],
  ['a broken network', { allowed: 'timeout', denied: 'timeout' }, /^not tested/],
  ['a lost packet', { allowed: 'ok', denied: 'ok' }, /^not enforced/],
];

for (const [id, report, verdict] of reports) {
  test(`doctor / NetworkPolicies / ${id}`, async () => {
    const check = checkNetworkPolicies(Promise.resolve({ state: 'done', report }), TARGETS, {
      image: 'a',
      namespace: 'b',
    });
    assert.match(await check.catch(errorMessage), verdict);
  });
}

for (const [kernel, advice] of [
  ['6.12.57-talos', /kubeNetworkPoliciesEnabled/],
  ['5.15.167.4-microsoft-standard-WSL2', /^(?!.*Talos).*WSL 2.*Calico/],
  ['6.8.0-1021-aws', /^(?!.*Talos).*at your provider/],
] as const) {
  test(`doctor / NetworkPolicies / the advice fits the kernel ${kernel}`, () =>
    assert.match(suggestPolicyEnforcement(kernel), advice));
}

test('doctor / volumes / the innermost mount of the data directory counts', () => {
  const volumeMounts = [
    { name: 'claim', mountPath: '/data/' },
    { name: 'scratch', mountPath: '/data/tmp' },
  ];
  const volumes = [
    { name: 'claim', persistentVolumeClaim: { claimName: 'data-0' } },
    { name: 'scratch', emptyDir: {} },
  ];
  const pod = { spec: { containers: [{}, { volumeMounts }], volumes } };
  assert.match(checkStoreVolume(pod, '/data/tmp2'), /PersistentVolumeClaim data-0/);
  assert.throws(() => checkStoreVolume(pod, '/data/tmp/node'), /emptyDir/);
  assert.throws(() => checkStoreVolume(pod, '/database'), /not on a volume/);
});
