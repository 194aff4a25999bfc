import { existsSync, rmSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { Cluster } from './cluster.ts';
import type { Component } from './components.ts';
import { killProcesses, podPidsOf, processesOf } from './processes.ts';
import { startComponent } from './start-component.ts';
import type { Toolbox } from './toolbox.ts';

/** Programs that run on each node of a larger cluster; the others would run elsewhere. */
const ON_THE_NODE = ['kubelet', 'containerd', 'containerd-shim-runc-v2'];

/** Kills one program of the cluster; `startComponent` starts it again. */
export async function killComponent(cluster: Cluster, name: Component): Promise<void> {
  await killProcesses(() => pidsOf(cluster, [name]));
}

/** Kills the node and all its pods at once, without a shutdown. The disk keeps its contents. */
export async function cutPower(cluster: Cluster): Promise<void> {
  await killProcesses(() => [...pidsOf(cluster, ON_THE_NODE), ...podPidsOf(cluster)]);
  rmSync(cluster.runtime);
}

export async function restorePower(cluster: Cluster, toolbox: Toolbox): Promise<void> {
  startComponent(cluster, toolbox, 'containerd');
  while (!existsSync(cluster.runtime)) await delay(50);
  startKubelet(cluster, toolbox, KUBELET_TRIES);
}

const KUBELET_TRIES = 120;

/** kubelet exits while containerd is still recovering its containers. On a real node, systemd restarts it. */
function startKubelet(cluster: Cluster, toolbox: Toolbox, tries: number): void {
  startComponent(cluster, toolbox, 'kubelet').once('exit', (code) => {
    if (code === 1 && tries > 1) setTimeout(() => startKubelet(cluster, toolbox, tries - 1), 500).unref();
  });
}

function pidsOf(cluster: Cluster, programs: readonly string[]): number[] {
  return processesOf(cluster).flatMap(({ pid, program }) => (programs.includes(program) ? [pid] : []));
}
