import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { maskSecrets } from '#roles/text/secrets/redact.ts';
import { createLog } from '../adapters/runtime/log.ts';
import type { Settings } from './config/config.ts';
import { STORE_DIR } from './core.ts';

const POLL_MS = 1_000;
const FIX = 'Run `mindmesh restore FILE` beside this process. To start without a backup, remove node.awaitRestore.';

/**
 * Waits until the data directory has a store, which a restore moves there last, or until `node.awaitRestore` is removed.
 * Writes nothing, because a restore requires an empty directory.
 * @returns false if the process is shut down first
 */
export async function awaitRestore(
  loadSettings: () => Promise<Pick<Settings, 'node' | 'log'>>,
  shutdown: Promise<unknown>,
): Promise<boolean> {
  const stopped = new AbortController();
  void shutdown.then(() => stopped.abort());
  for (let isFirst = true; !stopped.signal.aborted; isFirst = false) {
    const { node, log } = await loadSettings();
    if (!node.awaitRestore || existsSync(join(node.dataDir, STORE_DIR))) return true;
    if (isFirst) createLog(log, { redact: maskSecrets }).warn({ fix: FIX }, 'waiting for a backup to be restored');
    await delay(POLL_MS);
  }
  return false;
}
