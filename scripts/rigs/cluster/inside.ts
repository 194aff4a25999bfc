import { join } from 'node:path';
import { runProgram } from '../../shared/run-program.ts';
import type { Cluster } from './cluster.ts';
import { GO_GC_ENV } from './processes.ts';
import type { Toolbox } from './toolbox.ts';

/**
 * Returns the variables that the tests below test/cluster use on any cluster, for a program inside the network of this
 * one.
 */
export function environmentOf(cluster: Cluster, toolbox: Toolbox): Record<string, string> {
  return {
    ...GO_GC_ENV,
    KUBECONFIG: cluster.kubeconfig,
    PATH: `${toolbox.programs}:${process.env.PATH}`,
    CLUSTER_LOAD_IMAGE: loadCommandOf(cluster, toolbox),
    CLUSTER_TEST_ADDRESS: cluster.nodeAddress,
  };
}

/** Returns the command for `loadImage`. */
export function loadCommandOf({ runtime }: Cluster, { packages }: Toolbox): string {
  const containerd = `${join(packages, 'usr/bin/ctr')} --address ${runtime} --namespace k8s.io`;
  return `${containerd} images import --digests=false`;
}

/** Enters only the network namespace: `ip netns exec` would hide the control groups. */
export function commandInside({ network }: Pick<Cluster, 'network'>, command: readonly string[]): string[] {
  return ['nsenter', `--net=${network}`, '--', ...command];
}

export function kubectl(cluster: Cluster, { programs }: Toolbox, args: readonly string[]): string {
  const [nsenter = '', ...rest] = commandInside(cluster, [join(programs, 'kubectl'), ...args]);
  return runProgram(nsenter, rest, { env: { ...process.env, KUBECONFIG: cluster.kubeconfig } });
}
