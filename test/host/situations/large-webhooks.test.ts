import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { testMesh } from '../../e2e/mesh.ts';
import { waitFor } from '../../support/wait-for.ts';
import { assertDone, post, signIssue } from './issues.ts';

const MIB = 1024 * 1024;
/** The smallest limit of a Pod in the chart. */
const MEMORY_LIMIT_MIB = 512;
const BURSTS = [
  { count: 12, bytes: 25 * MIB - 1_024 },
  { count: 120, bytes: 2 * MIB },
];

/** Without mapped files, which the kernel reclaims before it kills a container. */
function readMemoryMib(pid: number): number {
  return Number(/^RssAnon:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1_024;
}

for (const { count, bytes } of BURSTS) {
  test(`host / situations / ${count} webhooks of ${Math.round(bytes / MIB)} MiB at once stay within a Pod's memory`, async (t) => {
    const { mesh, end } = await testMesh({ overrides: { ingest: { ack: 'peer' } } });
    const peaks = new Map<string, number>();
    const sampler = setInterval(() => {
      for (const [name, pid] of Object.entries(mesh.pids))
        peaks.set(name, Math.max(peaks.get(name) ?? 0, Math.round(readMemoryMib(pid))));
    }, 10);
    t.after(() => {
      clearInterval(sampler);
      return end();
    });
    mesh.startAll();
    await mesh.waitUntilReady();
    const text = randomBytes(bytes / 2).toString('hex');
    const webhooks = Array.from({ length: count }, () => signIssue(mesh, text));
    // A sender repeats a delivery after a 503.
    const deliver = (webhook: (typeof webhooks)[number]) =>
      waitFor('a 2xx response', async () => [200, 202].includes((await post(webhook)) ?? 0), 300_000);
    await Promise.all(webhooks.map(deliver));
    for (const { delivery } of webhooks) await assertDone(mesh, delivery);
    t.diagnostic(`peak MiB: ${JSON.stringify(Object.fromEntries(peaks))}`);
    assert.deepEqual(
      [...peaks].filter(([, mib]) => mib >= MEMORY_LIMIT_MIB),
      [],
    );
  });
}
