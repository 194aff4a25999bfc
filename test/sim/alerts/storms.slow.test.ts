import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seeded, shuffled } from '../../fakes/manual-runtime.ts';
import { isInChannel, type Labels } from '../../support/alerting/transcript.ts';
import { SEED } from '../../support/seeded-data.ts';
import { assertStormIsBounded, fire, SEVERITIES } from './storm.ts';

for (const [kind, severities] of Object.entries(SEVERITIES))
  test(`alerts / a storm of 200 groups in ten seconds is bounded: ${kind}`, () => assertStormIsBounded(severities, 50));

const NODE = 'worker-3';
const EXPORTER = { job: 'kube-state-metrics', service: 'kube-state-metrics', instance: '10.0.1.7:8080' };
const KUBELET = { job: 'kubelet', service: 'kubelet', namespace: 'kube-system' };
const alert = (alertname: string, labels: Record<string, string>): Labels => ({
  alertname,
  severity: 'warning',
  service: '',
  ...labels,
});
/** What kube-prometheus fires. The alerts of workloads have no label `node`. */
const DEAD_NODE = [
  alert('KubeNodeNotReady', { ...EXPORTER, namespace: 'monitoring', node: NODE }),
  alert('KubeNodeUnreachable', { ...EXPORTER, namespace: 'monitoring', node: NODE }),
  alert('KubeletInstanceUnreachable', { ...KUBELET, node: NODE, instance: '10.0.0.3:10250' }),
  alert('TargetDown', KUBELET),
  alert('TargetDown', { job: 'node-exporter', service: 'node-exporter', namespace: 'monitoring' }),
  alert('KubeDaemonSetRolloutStuck', { ...EXPORTER, namespace: 'kube-system', daemonset: 'kube-proxy' }),
  alert('KubeDaemonSetRolloutStuck', { ...EXPORTER, namespace: 'monitoring', daemonset: 'node-exporter' }),
  alert('KubePodNotReady', { ...EXPORTER, namespace: 'shop', pod: 'cart-7c9d8b6f5d-x2k4p' }),
  alert('KubePodNotReady', { ...EXPORTER, namespace: 'data', pod: 'postgres-0' }),
  alert('KubeDeploymentReplicasMismatch', { ...EXPORTER, namespace: 'shop', deployment: 'cart' }),
  alert('KubeStatefulSetReplicasMismatch', { ...EXPORTER, namespace: 'data', statefulset: 'postgres' }),
];

for (const gapMs of [0, 3_000]) {
  test(`alerts / a dead node is one thread that names it, whichever alert is first, ${gapMs} ms apart`, async () => {
    const random = seeded(SEED + gapMs);
    const orders = DEAD_NODE.map((first) => [first, ...shuffled(DEAD_NODE, random).filter((each) => each !== first)]);
    for (const order of [DEAD_NODE.toReversed(), ...orders]) {
      const { transcript, threads } = await fire(order, gapMs);
      const isNamed = transcript.posts.filter(isInChannel).some(({ title, text }) => (title + text).includes(NODE));
      assert.ok(threads.length === 1 && isNamed, `SEED=${SEED}: ${threads.length} threads\n${transcript.format()}`);
    }
  });
}
