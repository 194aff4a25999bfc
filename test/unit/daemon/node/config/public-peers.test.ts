import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFAULT_NETWORKS } from '../../../../../daemon/adapters/mesh/networks.ts';
import { resolvePublicPeers } from '../../../../../daemon/node/config/public-peers.ts';
import { settingsOf } from './loading.ts';

const secret = { file: 'mesh-secret' };
const org = { requireCredentials: true };
const expose = 'mesh.example.org';
const networks = ['203.0.113.0/24'];
const JOINED = { '/etc/mm/.mindmesh/org/joined.yaml': JSON.stringify({ mesh: { secret, join: [`${expose}:30946`] } }) };

for (const [id, mesh, texts, expected] of [
  ['a node with its own mesh.join', { secret, join: [expose] }, {}, []],
  ['an exposed issuer', { secret, expose }, {}, ['accepts']],
  ['a node that joined one', {}, JOINED, ['dials']],
  ['an exposed issuer that joined one', { expose }, JOINED, ['accepts', 'dials']],
  ['a node with mesh.networks', { expose, networks }, JOINED, []],
] as const) {
  test(`config / public peers / ${id} ${expected.join(' and ') || 'allows no'} public addresses`, async () => {
    const loaded = await settingsOf({ yaml: JSON.stringify({ mesh, org }), texts });
    const allowed = Object.entries(resolvePublicPeers(loaded)).flatMap(([name, isOn]) => (isOn ? [name] : []));
    assert.deepEqual(allowed, expected);
  });
}

test('config / public peers / exposing an issuer does not widen mesh.networks, the default of border.networks', async () => {
  const { settings } = await settingsOf({ yaml: JSON.stringify({ mesh: { secret, expose }, org }) });
  assert.deepEqual(new Set(settings.mesh.networks), new Set(DEFAULT_NETWORKS));
});
