import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settingsOf } from './loading.ts';

const JOINED = '/etc/mm/.mindmesh/org/joined.yaml';
const TEXT = 'node: { org: acme, cluster: eu }\nmesh: { network: ours }';

test('config / joined / what the issuer said applies below everything else', async () => {
  const { settings, sources } = await settingsOf({ yaml: 'node: { cluster: us }', texts: { [JOINED]: TEXT } });
  assert.deepEqual([settings.node.org, settings.node.cluster, settings.mesh.network], ['acme', 'us', 'ours']);
  assert.deepEqual(sources.get('node.org'), { from: 'file', file: '.mindmesh/org/joined.yaml', line: 1 });
});

test('config / joined / the file is found where the other layers say', async () => {
  const texts = { '/srv/org/joined.yaml': TEXT };
  const { settings } = await settingsOf({ yaml: 'node: { dataDir: /srv }', texts });
  assert.equal(settings.node.org, 'acme');
});

const BESIDE = '/etc/mm/.mindmesh/org/mesh-secret';
const BEFORE = '/home/old/.mindmesh/org/mesh-secret';
for (const [id, written, stored, yaml, used] of [
  ['the secret is found beside the file after its directory has moved', BEFORE, BESIDE, '', BESIDE],
  ['a secret that an operator has moved is read there', '/run/mesh-secret', '/run/mesh-secret', '', '/run/mesh-secret'],
  ['another secret in the file stays', '/run/other', BESIDE, '', '/run/other'],
  [
    'the secret of mindmesh.yaml stays',
    BEFORE,
    BESIDE,
    'mesh: { secret: { file: mesh-secret } }',
    '/etc/mm/mesh-secret',
  ],
] as const) {
  test(`config / joined / ${id}`, async () => {
    const texts = { [JOINED]: `mesh: { secret: { file: ${written} } }`, [stored]: 's'.repeat(32) };
    assert.deepEqual((await settingsOf({ yaml, texts })).settings.mesh.secret, { file: used });
  });
}
