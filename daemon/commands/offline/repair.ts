import { chown, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import type { CheckReport } from '../../adapters/store/check.ts';
import { assertClosed } from '../../adapters/store/damage/before-open.ts';
import { salvageStore } from '../../adapters/store/damage/salvage.ts';
import { toWriteError } from '../../adapters/store/failures.ts';
import { syncDirectory } from '../../node/config/write-file.ts';
import { STORE_DIR } from '../../node/core.ts';
import { checkDataDir, createHeadVerifier } from './check.ts';

export interface RepairReport extends CheckReport {
  /** Absent if the store was undamaged, and is unchanged. */
  readonly repaired?: {
    /** Where the damaged store is now. */
    readonly movedTo: string;
    /** Readable records that are missing from the new store, because they follow a gap in their log. */
    readonly leftOut: number;
  };
}

/**
 * Replaces a damaged store by a new one with its intact contents. The old one is kept beside it.
 * @throws MeshError `not-found`, `store-locked`, `store-newer`, `disk-full`, `interrupted`
 */
export async function repairDataDir(dataDir: string, signal: AbortSignal): Promise<RepairReport> {
  const before = await checkDataDir(dataDir).catch((error: unknown) => {
    if (!hasCode(error, 'store-damaged')) throw error;
  });
  if (before?.problems.length === 0) return before;
  const from = join(dataDir, STORE_DIR);
  const [scratch, to] = [`${from}.scratch`, `${from}.part`];
  const movedTo = `${from}.damaged-${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '')}`;
  const removeTempDirs = () => Promise.all([scratch, to].map((dir) => rm(dir, { recursive: true, force: true })));
  let leftOut: number;
  try {
    // An aborted repair may have left them behind.
    await removeTempDirs();
    leftOut = await salvageStore({ from, scratch, to, verify: createHeadVerifier(), signal });
    await assertClosed(from);
    await rename(from, movedTo);
    await rename(to, from);
    await syncDirectory(dataDir);
  } catch (error) {
    if (signal.aborted) throw new MeshError('interrupted', { what: 'the repair' }, { cause: error });
    throw toRepairError(error, from);
  } finally {
    await removeTempDirs();
  }
  const after = await checkDataDir(dataDir);
  await preserveOwner(from, movedTo);
  return { ...after, repaired: { movedTo, leftOut } };
}

function toRepairError(error: unknown, dir: string): MeshError {
  const failure = toWriteError(error, dir);
  if (failure.code !== 'store-write-failed') return failure;
  const fix =
    'The store cannot be repaired. Move it aside, so that the node fetches the logs from its peers, or restore a backup.';
  return new MeshError('store-damaged', { dir, problem: errorMessage(error) }, { cause: error, fix });
}

/** A store that root has repaired must still belong to the user of the service. */
async function preserveOwner(dir: string, old: string): Promise<void> {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = await stat(old);
  for (const name of ['.', ...(await readdir(dir))]) await chown(join(dir, name), uid, gid);
}
