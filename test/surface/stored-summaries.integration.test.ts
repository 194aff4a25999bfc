import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { goldenOf, RELEASES } from '../../scripts/rigs/surface/releases.ts';
import { openQuietly, startReplica } from '../support/replica-store.ts';
import { assertStoredSummaries, fillSummaries, openSummaries } from '../support/summaries.ts';

for (const release of RELEASES) {
  test(`surface / summaries / after an upgrade from ${release}, they are stored as the logs give them`, async () => {
    using dir = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-old-data-'));
    execFileSync('tar', ['xzf', join(goldenOf(release), 'data-dir.tar.gz'), '-C', dir.path]);
    const boot = async (work: (replica: Awaited<ReturnType<typeof startReplica>>) => Promise<void>) => {
      const store = await openQuietly(join(dir.path, 'data', 'store'));
      const replica = await startReplica(store);
      try {
        await work(replica);
      } finally {
        await replica.stop();
        await store.close();
      }
    };
    await boot((replica) => fillSummaries(openSummaries(replica).summaries));
    await boot(async (replica) => {
      const summaries = await assertStoredSummaries(replica);
      assert.ok(summaries.some(({ tasks }) => tasks.some(({ state }) => state === 'done')));
    });
  });
}
