import assert from 'node:assert/strict';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { listExpiringTokens, readCertificateExpiry } from '../../../../daemon/node/health/expiries.ts';
import { createSelfSignedCertificate } from '../../../../daemon/web/http/self-signed.ts';
import { DAY_MS } from '../../../../protocols/time.ts';

const DAY = 86_400_000;

test('node / expiries / only named tokens that were meant to last are watched, until they have expired', () => {
  const token = (name: string, days?: number) =>
    ({ name, role: 'viewer', createdAt: 0, ...(days && { expiresAt: days * DAY }) }) as const;
  const tokens = [token('prometheus', 90), token('for a week', 7), token('for ever')];
  const namesAt = (day: number) => listExpiringTokens(tokens, day * DAY).map(({ name }) => name);
  assert.deepEqual(namesAt(1), ['the token prometheus']);
  assert.deepEqual(namesAt(90), []);
});

test('expiries / a certificate is reported, and a short-lived one only after its end', async () => {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'mindmesh-expiry-'));
  const file = join(dir.path, 'tls.crt');
  const start = 1_800_000_000_000;
  const listEnds = async (days: number, today: number) => {
    const { cert } = await createSelfSignedCertificate(new Date(start), new Date(start + days * DAY_MS));
    await writeFile(file, cert);
    return readCertificateExpiry(file, start + today * DAY_MS).map(({ expiresAt }) => (expiresAt - start) / DAY_MS);
  };
  assert.deepEqual([await listEnds(90, 80), await listEnds(6, 5), await listEnds(6, 7)], [[90], [], [6]]);
});
