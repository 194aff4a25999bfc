import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { openQuietly, startReplica } from './replica-store.ts';

/** Returns a log with its tables in LevelDB, which end with the test. */
export async function openTemporaryReplica(t: TestContext) {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-replica-'));
  const store = await openQuietly(dir);
  const journal = await startReplica(store);
  t.after(async () => {
    await journal.stop();
    await store.close();
    await rm(dir, { recursive: true });
  });
  const append = (...records: MeshRecord[]) => Promise.all(records.map((record) => journal.append(record)));
  return { journal, tables: journal.tables, append };
}
