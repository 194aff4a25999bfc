import { setTimeout as delay } from 'node:timers/promises';
import { cpuSeconds } from './process-cpu.ts';

const SAMPLE_MS = 500;
/** A node pauses for 3 s between two passes over its summaries. */
const QUIET_MS = 4_000;
/** Far above a node at rest, and below one that works on a busy machine. */
const BUSY_SHARE = 0.08;

/**
 * Resolves when nodes have finished their background work, such as summaries. Watches their processor time, so that it
 * works with every release. Without /proc it only waits.
 */
export async function untilQuiet(pids: readonly number[]): Promise<void> {
  for (let quietMs = 0; quietMs < QUIET_MS;) {
    const before = cpuSeconds(pids) ?? 0;
    await delay(SAMPLE_MS);
    const share = (((cpuSeconds(pids) ?? 0) - before) * 1_000) / SAMPLE_MS;
    quietMs = share > BUSY_SHARE ? 0 : quietMs + SAMPLE_MS;
  }
}
