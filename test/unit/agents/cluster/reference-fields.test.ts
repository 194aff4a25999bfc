import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../lib/json.ts';
import { buildObject, createCluster } from '../../../support/node-tools/cluster.ts';

function describe(spec: JsonObject, kind = 'widgets.example.org'): Promise<string> {
  const { call } = createCluster({ [kind]: [buildObject('a', { spec })] });
  return call('kube_describe', { kind, namespace: 'shop', name: 'a' });
}

test('node tools / values / an unknown kind shows the names in its references', async () => {
  const text = await describe({
    secretName: 'shop-tls',
    issuerRef: { name: 'letsencrypt', kind: 'ClusterIssuer', group: 'example.org' },
    targets: [{ parentRefs: [{ name: 'edge', namespace: 'infra' }], passwordSecretRef: 'login' }],
  });
  assert.match(
    text,
    /secretName: shop-tls.*issuerRef: \{name: letsencrypt, kind: ClusterIssuer, group: example\.org\}/s,
  );
  assert.match(text, /name: edge, namespace: infra.*passwordSecretRef: login/s);
  assert.match(await describe({ storeRef: { name: 'vault' } }, 'syncedsecrets.example.org'), /name: vault/);
});

test('node tools / values / a field that only resembles a reference stays withheld', async () => {
  const marker = 'marmalade';
  const text = await describe({
    name: marker,
    userName: marker,
    passwordRef: marker,
    sourceRef: `https://${marker}@example.org`,
    storeRef: { name: 'vault', key: marker, token: marker, inline: { name: marker } },
    stringData: { secretName: marker },
    env: [{ name: 'upstreamRef', value: marker }],
    args: [`--secretName=${marker}`],
  });
  assert.match(text, /name: vault/);
  assert.doesNotMatch(text, /marmalade/);
});
