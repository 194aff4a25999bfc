import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { headBytes, type SignedHead } from '#protocols/records/log-chain.ts';
import { TABLES } from '#protocols/tables/tables.ts';
import type { Disk } from '#roles/ports/store/disk.ts';
import { rebuildProjections } from '#roles/replica/log/rebuild.ts';
import { Projector } from '#roles/replica/tables/projector.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';
import { createVerifier } from '../../adapters/mesh/ed25519.ts';
import { loadIdentity } from '../../adapters/mesh/identity.ts';
import { createLog } from '../../adapters/runtime/log.ts';
import { createRuntime } from '../../adapters/runtime/runtime.ts';
import type { CheckReport } from '../../adapters/store/check.ts';
import { openStore, type Store } from '../../adapters/store/level.ts';
import { PROJECTIONS } from '../../node/agents.ts';
import { STORE_DIR } from '../../node/core.ts';

const createQuietRuntime = () => createRuntime(createLog({ level: 'warn' }, { redact: maskSecrets }));

/**
 * Checks the whole store of a stopped node.
 * @throws MeshError `not-found` if there is no store, `store-locked` while its daemon runs, and errors of opening the
 * store
 */
export async function checkDataDir(dataDir: string): Promise<CheckReport> {
  return withStore(dataDir, check);
}

export interface RebuildOptions {
  readonly dataDir: string;
  /** The node's key. Some tables depend on its identity, because they hold the node's own tasks. */
  readonly keyFile: string;
  /** Called with the number of records done and their total. */
  readonly onProgress: (done: number, total: number) => void;
}

export interface RebuildReport extends CheckReport {
  /**
   * Number of records from which the tables were rebuilt. Absent if a log or a file is damaged: the tables are then
   * unchanged.
   */
  readonly rebuilt?: number;
}

/**
 * Rebuilds every table from the logs (L9), then checks the whole store.
 * @throws MeshError as `checkDataDir`, and `not-found` if the node's key is missing
 */
export async function rebuildDataDir({ dataDir, keyFile, onProgress }: RebuildOptions): Promise<RebuildReport> {
  return withStore(dataDir, async (store) => {
    const before = await check(store);
    // A table may still hold what a damaged log has lost.
    if (before.problems.some(({ log }) => !isTable(log))) return before;
    await assertExists(keyFile, 'node key', 'Pass the configuration that sets node.keyFile with --config FILE.');
    const { identity } = await loadIdentity(keyFile);
    const { log } = createQuietRuntime();
    const onFault = (fault: object) =>
      log.error(fault, 'projection failed on a record, so the tables may be incomplete; please report this bug');
    const projector = new Projector({ self: identity.peer, projections: PROJECTIONS, onFault });
    const disk = withReadProgress(store.disk, (done) => onProgress(done, before.records));
    await rebuildProjections({ disk, tables: store.tables, projector });
    return { ...(await check(store)), rebuilt: before.records };
  });
}

/** Opens the store of a stopped node for `work`. @throws MeshError as `checkDataDir` */
export async function withStore<T>(dataDir: string, work: (store: Store) => Promise<T>): Promise<T> {
  const dir = join(dataDir, STORE_DIR);
  // `openStore` would create a missing store.
  await assertExists(
    dir,
    'store in',
    'Select the data directory of an existing node with --data-dir DIR or --config FILE.',
  );
  const store = await openStore({ dir }, { runtime: createQuietRuntime() });
  try {
    return await work(store);
  } finally {
    await store.close();
  }
}

async function assertExists(path: string, what: string, fix: string): Promise<void> {
  await stat(path).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === 'EACCES') {
      const asOwner = 'Run the command as the user that the node runs as: `sudo -u mindmesh mindmesh …`.';
      throw new MeshError(
        'file-unusable',
        { file: path, problem: errorMessage(error) },
        { cause: error, fix: asOwner },
      );
    }
    throw new MeshError('not-found', { what, id: path }, { cause: error, fix });
  });
}

/** Returns a function that checks whether a head is signed by its origin. */
export function createHeadVerifier(): (head: SignedHead) => boolean {
  const verify = createVerifier();
  return (head) => verify(head.origin, headBytes(head), head.signature);
}

function check(store: Store): Promise<CheckReport> {
  return store.check(createHeadVerifier());
}

function isTable(name: string): boolean {
  return TABLES.some((table) => table === name);
}

/** Wraps a disk and reports how many records have been read. */
function withReadProgress(disk: Disk, onRead: (done: number) => void): Disk {
  let done = 0;
  const read: Disk['read'] = async (log, from, limits) => {
    const batch = await disk.read(log, from, limits);
    done += batch?.records.length ?? 0;
    onRead(done);
    return batch;
  };
  return new Proxy(disk, {
    get: (target, name) => {
      const value: unknown = Reflect.get(target, name);
      if (name === 'read') return read;
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}
