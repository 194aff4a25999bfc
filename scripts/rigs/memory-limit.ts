import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Launcher } from '../../daemon/commands/dev/child.ts';

/** The smallest memory limit of a Pod in the chart, for every role. */
export const SMALLEST_POD_MIB = 512;

export interface MemoryLimit {
  /** Returns a launcher whose processes, with their children, share the limit. */
  apply(launcher: Launcher): Launcher;
  resize(mib: number): void;
  /** Counts the processes that the kernel has killed because of the limit. */
  countKills(): number;
  /** Call this after the processes have ended. */
  remove(): void;
}

/**
 * Creates a cgroup with a memory limit and no swap, as the kubelet does for a container. Node sizes its heap by that
 * limit, so a process without one says little about a Pod. Requires root.
 */
export function createMemoryLimit(mib = SMALLEST_POD_MIB): MemoryLimit {
  const ownGroupV1 = /^\d+:memory:(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  // In version 2, a group that has processes cannot limit groups below it.
  const { parent, limit, swap, events } =
    ownGroupV1 === undefined
      ? { parent: '', limit: 'memory.max', swap: 'memory.swap.max', events: 'memory.events' }
      : {
          parent: join('memory', ownGroupV1),
          limit: 'memory.limit_in_bytes',
          swap: 'memory.swappiness',
          events: 'memory.oom_control',
        };
  const group = join('/sys/fs/cgroup', parent, `mindmesh-${randomUUID()}`);
  mkdirSync(group);
  const resize = (size: number) => writeFileSync(join(group, limit), String(size * 2 ** 20));
  resize(mib);
  writeFileSync(join(group, swap), '0');
  return {
    resize,
    apply: ({ command, args }) => ({
      command: '/bin/sh',
      args: ['-c', 'echo $$ > "$0" && exec "$@"', join(group, 'cgroup.procs'), command, ...args],
    }),
    countKills: () => Number(/^oom_kill (\d+)$/m.exec(readFileSync(join(group, events), 'utf8'))?.[1]),
    remove: () => rmdirSync(group),
  };
}
