import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildObject, createCluster } from '../../../support/node-tools/cluster.ts';

const CERTIFICATES = 'certificates.cert-manager.io';

test('node tools / kinds / a kind is found by any of its names, and a shared name is reported', async () => {
  const { call } = createCluster({
    [CERTIFICATES]: [buildObject('managed')],
    'gateways.networking.istio.io': [buildObject('of-istio')],
    'gateways.gateway.networking.k8s.io': [buildObject('standard')],
    'networkpolicies.crd.projectcalico.org': [buildObject('of-calico')],
    'networkpolicies.networking.k8s.io': [buildObject('built-in')],
    'services.serving.knative.dev': [buildObject('of-knative')],
    services: [buildObject('core')],
  });
  for (const kind of ['Certificate', 'certificates', CERTIFICATES, 'certificate.v1.cert-manager.io'])
    assert.match(await call('kube_list', { kind }), /shop\/managed/);
  assert.equal(
    await call('kube_list', { kind: 'gateway' }),
    'Refused: The kind is ambiguous. Specify one of gateways.networking.istio.io, gateways.gateway.networking.k8s.io.',
  );
  assert.match(await call('kube_list', { kind: 'gateways.networking.istio.io' }), /of-istio/);
  assert.match(
    await call('kube_list', { kind: 'NetworkPolicy' }),
    /also has networkpolicies\.crd\.projectc.*built-in/s,
  );
  assert.match(await call('kube_list', { kind: 'Service' }), /shop\/core/);
  assert.match(await call('kube_list', { kind: 'services.serving.knative.dev' }), /of-knative/);
});

test('node tools / kinds / an unknown kind gets what the cluster has', async () => {
  const { call } = createCluster({ [CERTIFICATES]: [], 'issuers.cert-manager.io': [] });
  assert.match(await call('kube_list', { kind: 'applications' }), /^Refused: .*no such kind.*: cert-manager\.io\.$/);
  assert.match(await call('kube_list', { kind: 'cert-manager.io' }), /has certificates\.cert-manager\.io, issuers\./);
});

test('node tools / kinds / Secrets are refused in any spelling and group, but not kinds that manage them', async () => {
  const { call } = createCluster({
    secrets: [buildObject('a')],
    'secrets.vault.example.org': [buildObject('a')],
    'externalsecrets.external-secrets.io': [buildObject('a')],
  });
  for (const kind of [
    'secrets',
    'SECRET',
    'secrets.',
    'secrets.v1',
    'secrets.vault.example.org',
    'pods/../secrets',
    ' secrets',
  ])
    assert.match(await call('kube_describe', { kind, namespace: 'shop', name: 'a' }), /^Refused: /, kind);
  assert.match(await call('kube_list', { kind: 'externalsecrets' }), /shop\/a/);
});

test('node tools / kinds / a forbidden custom resource names the setting, or else the role', async () => {
  const list = (apiGroups: string[]) =>
    createCluster({ [CERTIFICATES]: [] }, { forbidden: [CERTIFICATES], apiGroups }).call('kube_list', {
      kind: 'certificates',
    });
  await assert.rejects(list([]), {
    message: /all namespaces.*adding cert-manager\.io to tools\.kubernetes\.apiGroups$/,
  });
  await assert.rejects(list(['cert-manager.io']), { message: /update or bind the role mindmesh-cluster-reader$/ });
});
