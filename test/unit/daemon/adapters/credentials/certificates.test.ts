import assert from 'node:assert/strict';
import { mkdtempDisposable, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  certifyLifetime,
  readIssuerExpiry,
  selectCertificate,
} from '../../../../../daemon/adapters/credentials/certificates.ts';
import { createOrg, extendIssuer, loadValidIssuer } from '../../../../../daemon/adapters/credentials/org-folder.ts';
import { createOrgKey } from '../../../../../daemon/adapters/credentials/org-key.ts';
import { readUnverifiedCertificate } from '../../../../../daemon/adapters/credentials/signatures.ts';

const [NOW, DAY] = [1_800_000_000, 86_400];
const ORG = { org: 'acme', network: 'mindmesh' };

for (const days of [30, 90, 91, 170, 3_650]) {
  test(`certificates / a key for ${days} days always has one that nodes accept, with days to spare`, async () => {
    const chain = await certifyLifetime(createOrgKey(), { ...ORG, key: createOrgKey() }, NOW, days * DAY);
    const end = readIssuerExpiry(chain);
    assert.equal(end, NOW + days * DAY);
    for (let now = NOW; now < end; now += Math.ceil(days / 300) * DAY) {
      const { iat, exp } = readUnverifiedCertificate(selectCertificate(chain, now)) ?? assert.fail();
      assert.ok(exp - iat <= 90 * DAY && iat <= Math.max(NOW, now - 4 * DAY) && exp >= Math.min(end, now + 4 * DAY));
    }
  });
}

test('certificates / only the root key extends an issuing key, by the lifetime that was chosen', async () => {
  await using temporary = await mkdtempDisposable(join(tmpdir(), 'mindmesh-keys-'));
  const dir = temporary.path;
  const { issuerFile, rootFile } = await createOrg(dir, { ...ORG, lifetime: 90 * DAY }, NOW);
  const issuer = await loadValidIssuer(dir, issuerFile, NOW);
  const extendOn = async (day: number, from = issuer) => {
    if ((await extendIssuer({ dir, issuerFile }, from, NOW + day * DAY)) === undefined) return undefined;
    const stored = await loadValidIssuer(dir, issuerFile, NOW + day * DAY);
    assert.equal(stored.key.id, issuer.key.id);
    return (readIssuerExpiry(stored) - NOW) / DAY;
  };
  assert.deepEqual([await extendOn(59), await extendOn(61), await extendOn(200)], [undefined, 150, 289]);
  assert.equal(await extendOn(-1_825), -1_736, 'the clock was five years ahead');
  assert.equal(await extendOn(61, { ...issuer, later: undefined, lifetime: undefined }), 3_710, 'a key of 59284aba');
  assert.equal(await extendOn(61, { ...issuer, keys: [createOrgKey().key] }), undefined);
  await rm(rootFile);
  assert.equal(await extendOn(61), undefined);
});
