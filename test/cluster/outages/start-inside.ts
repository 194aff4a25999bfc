import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Cluster } from '../../../scripts/rigs/cluster/cluster.ts';
import { commandInside, environmentOf } from '../../../scripts/rigs/cluster/inside.ts';
import type { Toolbox } from '../../../scripts/rigs/cluster/toolbox.ts';

export interface Inside {
  readonly child: ChildProcess;
  /** Exit code and signal. */
  readonly ended: Promise<unknown[]>;
  /** Returns the next message, or the exit code if there are no more. */
  said(): Promise<unknown>;
}

/** Starts a program of this folder in the network of a cluster, where it can reach Pods and Services. */
export function startInside(cluster: Cluster, toolbox: Toolbox, program: string, ...given: string[]): Inside {
  const file = join(import.meta.dirname, program);
  const [nsenter = '', ...args] = commandInside(cluster, [process.execPath, file, ...given]);
  const env = { ...process.env, ...environmentOf(cluster, toolbox) };
  const child = spawn(nsenter, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'], env });
  const ended = once(child, 'exit');
  return { child, ended, said: async () => (await Promise.race([once(child, 'message'), ended]))[0] };
}
