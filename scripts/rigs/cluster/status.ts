import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from './cluster.ts';
import { componentsOf } from './components.ts';
import { processesOf } from './processes.ts';

/** Returns each program of the cluster with its process, if any. */
export function statusOf(cluster: Cluster): { readonly name: string; readonly pid: number | undefined }[] {
  const processes = processesOf(cluster);
  return Object.keys(componentsOf(cluster)).map((name) => ({
    name,
    pid: processes.find(({ program }) => program === name)?.pid,
  }));
}

export function isUp(cluster: Cluster): boolean {
  return existsSync(readyFile(cluster)) && statusOf(cluster).every(({ pid }) => pid !== undefined);
}

/** Marks the cluster as completely started: all its processes may run before that. */
export function markReady(cluster: Cluster): void {
  writeFileSync(readyFile(cluster), '');
}

function readyFile({ dir }: Cluster): string {
  return join(dir, 'ready');
}
