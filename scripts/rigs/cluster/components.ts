import { join } from 'node:path';
import { API_PORT, type Cluster, NODE, SERVICE_NETWORK } from './cluster.ts';

/** Also named in system.yaml. */
const STORAGE_CLASS = 'local';
const ETCD = 'http://127.0.0.1:2379';

/** Returns the arguments of each program of a cluster. All of them listen only in the cluster's network. */
export function componentsOf({ dir, nodeAddress, podNetwork }: Cluster) {
  const pki = (file: string) => join(dir, 'pki', file);
  /** Flags for a program's identity, and for checking who may read its metrics. */
  const as = (user: string) =>
    ['kubeconfig', 'authentication-kubeconfig', 'authorization-kubeconfig'].map(
      (flag) => `--${flag}=${pki(`${user}.kubeconfig`)}`,
    );
  return {
    // The data are discarded with the cluster, so writes need not reach the disk.
    etcd: [
      `--data-dir=${join(dir, 'etcd')}`,
      `--listen-client-urls=${ETCD}`,
      `--advertise-client-urls=${ETCD}`,
      '--listen-peer-urls=http://127.0.0.1:2380',
      '--unsafe-no-fsync',
      '--log-level=warn',
    ],
    'kube-apiserver': [
      `--etcd-servers=${ETCD}`,
      `--advertise-address=${nodeAddress}`,
      `--secure-port=${API_PORT}`,
      `--tls-cert-file=${pki('apiserver.crt')}`,
      `--tls-private-key-file=${pki('apiserver.key')}`,
      `--client-ca-file=${pki('ca.crt')}`,
      // No client has this name, but the other programs keep complaining if no authority for it is set.
      `--requestheader-client-ca-file=${pki('ca.crt')}`,
      '--requestheader-allowed-names=front-proxy',
      '--authorization-mode=Node,RBAC',
      '--enable-admission-plugins=NodeRestriction',
      '--allow-privileged=true',
      '--service-account-issuer=https://kubernetes.default.svc.cluster.local',
      `--service-account-key-file=${pki('tokens.pub')}`,
      `--service-account-signing-key-file=${pki('tokens.key')}`,
      `--service-cluster-ip-range=${SERVICE_NETWORK}`,
      // Credentials for calling the kubelet, for logs and exec.
      `--kubelet-client-certificate=${pki('admin.crt')}`,
      `--kubelet-client-key=${pki('admin.key')}`,
      '--kubelet-preferred-address-types=InternalIP',
    ],
    'kube-controller-manager': [
      ...as('controller-manager'),
      '--bind-address=127.0.0.1',
      '--leader-elect=false',
      '--use-service-account-credentials=true',
      `--service-account-private-key-file=${pki('tokens.key')}`,
      `--root-ca-file=${pki('ca.crt')}`,
      `--cluster-signing-cert-file=${pki('ca.crt')}`,
      `--cluster-signing-key-file=${pki('ca.key')}`,
      `--flex-volume-plugin-dir=${join(dir, 'flex')}`,
    ],
    'kube-scheduler': [...as('scheduler'), '--bind-address=127.0.0.1', '--leader-elect=false'],
    containerd: [`--config=${join(dir, 'containerd.toml')}`],
    kubelet: [
      `--config=${join(dir, 'kubelet.yaml')}`,
      `--kubeconfig=${pki('kubelet.kubeconfig')}`,
      `--root-dir=${join(dir, 'kubelet')}`,
      `--hostname-override=${NODE}`,
      `--node-ip=${nodeAddress}`,
    ],
    'kube-proxy': [
      `--kubeconfig=${pki('proxy.kubeconfig')}`,
      '--proxy-mode=nftables',
      `--hostname-override=${NODE}`,
      `--cluster-cidr=${podNetwork}`,
      // These limits would apply to the whole machine.
      ...['max-per-core', 'min', 'tcp-timeout-established', 'tcp-timeout-close-wait'].map(
        (name) => `--conntrack-${name}=0`,
      ),
    ],
    policies: [`--kubeconfig=${pki('admin.kubeconfig')}`, `--node=${NODE}`, `--pod-network=${podNetwork}`],
    volumes: [
      `--kubeconfig=${pki('admin.kubeconfig')}`,
      `--class=${STORAGE_CLASS}`,
      `--node=${NODE}`,
      `--folder=${join(dir, 'volumes')}`,
    ],
  } as const satisfies Record<string, readonly string[]>;
}

export type Component = keyof ReturnType<typeof componentsOf>;
