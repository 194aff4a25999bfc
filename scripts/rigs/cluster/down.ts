import { existsSync, rmdirSync, rmSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { runProgram } from '../../shared/run-program.ts';
import type { Cluster } from './cluster.ts';
import { controlGroupsOf, killProcesses, podPidsOf, processesOf } from './processes.ts';

/**
 * Stops a cluster and removes everything that it wrote, even if only half of it exists. Its mounts end with its last
 * process.
 */
export async function takeDown(cluster: Cluster): Promise<void> {
  await killProcesses(() => [...processesOf(cluster).map(({ pid }) => pid), ...podPidsOf(cluster)]);
  // Inner groups first.
  for (const group of controlGroupsOf(cluster).sort().reverse()) await removeGroup(group);
  if (existsSync(cluster.network)) runProgram('ip', ['netns', 'delete', cluster.name]);
  rmSync(cluster.dir, { recursive: true, force: true });
}

/** Retries, because the kernel keeps a group for a moment after its last process has ended. */
async function removeGroup(group: string): Promise<void> {
  for (let triesLeft = 100; ; triesLeft -= 1) {
    try {
      rmdirSync(group);
      return;
    } catch (error) {
      if (triesLeft === 0) throw error;
      await delay(50);
    }
  }
}
