import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkJob } from '../../../../../daemon/adapters/kube/job-invariants.ts';
import { buildJobManifest } from '../../../../../daemon/adapters/kube/job-manifest.ts';
import { buildProbeManifest } from '../../../../../daemon/adapters/kube/probe-manifest.ts';
import { faultOf, settingsOf } from '../../node/config/loading.ts';
import { jobOrder } from './kube-orders.ts';

const UNTIDY = `
jobs:
  nodeSelector: { example.org/agents: true, kernel: 6.10, node-role.kubernetes.io/worker: "" }
  tolerations: { key: gpus, value: 2, effect: NoSchedule }
  annotations: { sidecar.istio.io/inject: false }
`;

test('kube / placement / the Pods of a run and of the probe get the configured values as text', async () => {
  const { jobs } = (await settingsOf({ yaml: UNTIDY })).settings;
  const job = buildJobManifest(jobOrder(), jobs);
  checkJob(job, jobOrder(), jobs);
  const probe = buildProbeManifest('peer', { gatewayUrl: undefined, pod: undefined }, jobs);
  for (const { metadata, spec } of [job.spec.template, probe.spec.template]) {
    assert.deepEqual(metadata.annotations, { 'sidecar.istio.io/inject': 'false' });
    assert.deepEqual(spec.nodeSelector, {
      'example.org/agents': 'true',
      kernel: '6.10',
      'node-role.kubernetes.io/worker': '',
    });
    assert.deepEqual(spec.tolerations.slice(2), [{ key: 'gpus', value: '2', effect: 'NoSchedule' }]);
  }
});

for (const [setting, problem] of [
  ['tolerations: { effect: NoSchedule }', /requires a key/],
  ['tolerations: { key: a, operator: Exists, value: b }', /cannot have a value/],
  ['tolerations: { key: a, tolerationSeconds: 5 }', /only with `effect: NoExecute`/],
  ['nodeSelector: { pool: two words }', /is not a label value/],
  ['nodeSelector: { pool=agents: a }', /pool=agents/],
] as const) {
  test(`kube / placement / rejects ${setting}`, async () => {
    assert.match((await faultOf({ yaml: `jobs: { ${setting} }` })).message, problem);
  });
}
