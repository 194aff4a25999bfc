import type { ChildProcess } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from './cluster.ts';
import { type Component, componentsOf } from './components.ts';
import { processesOf, startProcess } from './processes.ts';
import type { Toolbox } from './toolbox.ts';

/** Starts a program of a cluster that outlives this process. kubelet needs containerd to run already. */
export function startComponent(cluster: Cluster, toolbox: Toolbox, name: Component): ChildProcess {
  const { addOns, packages, programs } = toolbox;
  const args = componentsOf(cluster)[name];
  switch (name) {
    case 'containerd': {
      const view = ['unshare', '--mount', 'sh', join(import.meta.dirname, 'node-view.sh'), cluster.dir, cluster.name];
      const env = { PATH: `${packages}/usr/bin:${packages}/usr/sbin:${process.env.PATH}` };
      return startProcess(cluster, name, [...view, join(packages, 'usr/bin/containerd'), ...args], { env });
    }
    case 'kubelet': {
      const runtime = processesOf(cluster).find(({ program }) => program === 'containerd');
      if (runtime === undefined) throw new Error('kubelet needs containerd, which is not running');
      return startProcess(cluster, name, [join(programs, name), ...args], { seesFilesOf: runtime.pid });
    }
    case 'kube-proxy':
      return startProcess(cluster, name, [join(programs, name), ...args], { env: nftablesOf(packages) });
    case 'etcd':
    case 'kube-apiserver':
    case 'kube-controller-manager':
    case 'kube-scheduler':
      return startProcess(cluster, name, [join(programs, name), ...args]);
    case 'policies':
    case 'volumes':
      return startProcess(cluster, name, [join(addOns, name), ...args]);
  }
}

/** Returns the variables for calling nft, which may not be installed. */
export function nftablesOf(packages: string): Record<string, string> {
  const libraries = readdirSync(join(packages, 'usr/lib')).find((name) => name.endsWith('-linux-gnu')) ?? '';
  return {
    LD_LIBRARY_PATH: join(packages, 'usr/lib', libraries),
    PATH: `${join(packages, 'usr/sbin')}:${process.env.PATH}`,
  };
}
