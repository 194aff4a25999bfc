import { open } from 'node:fs/promises';
import { type Repeater, repeatWork } from '#roles/background/work-queue.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { StallWatch } from '#roles/replica/stall-watch.ts';

export const PROBE_INTERVAL_MS = 30_000;

/** Writes to the disk of an idle node now and then, so that a stall is found before a webhook waits for it (L12). */
export function createDiskProbe(dir: string, stalls: StallWatch, runtime: Runtime): Repeater {
  return repeatWork('cannot probe the disk', PROBE_INTERVAL_MS, runtime, async () => {
    // An error is a response too. Some file systems cannot sync a directory, and a real write reports its own failure.
    if (!stalls.isWriting) await stalls.track(touch(dir).catch(() => {}));
  });
}

/** Changes only metadata: that needs no free space, and leaves the files of the store unchanged. */
async function touch(dir: string): Promise<void> {
  await using handle = await open(dir);
  const now = new Date();
  await handle.utimes(now, now);
  await handle.sync();
}
