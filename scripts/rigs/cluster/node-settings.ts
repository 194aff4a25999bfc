import { join } from 'node:path';
import { BUSYBOX_IMAGE } from './base-images.ts';
import { type Cluster, DNS_ADDRESS } from './cluster.ts';

/** Returns the configuration files of containerd, its network plugins and kubelet, by path in the cluster's directory. */
export function nodeSettings(cluster: Cluster, packages: string): Record<string, string> {
  return {
    'containerd.toml': containerdSettings(cluster, packages),
    'cni/10-pods.conflist': JSON.stringify(networkSettings(cluster)),
    'kubelet.yaml': JSON.stringify(kubeletSettings(cluster)),
  };
}

/**
 * `restrict_oom_score_adj`: without it and without CAP_SYS_RESOURCE, runc fails with "can't get final child's PID from
 * pipe".
 */
function containerdSettings({ dir, runtime }: Cluster, packages: string): string {
  return `version = 2
root = "${dir}/containerd/root"
state = "${dir}/containerd/state"
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.tracing.processor.v1.otlp"]
[grpc]
  address = "${runtime}"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${BUSYBOX_IMAGE}"
  restrict_oom_score_adj = true
  stream_server_address = "127.0.0.1"
[plugins."io.containerd.grpc.v1.cri".registry]
  config_path = "${dir}/certs.d"
[plugins."io.containerd.grpc.v1.cri".cni]
  bin_dir = "${packages}/usr/lib/cni"
  conf_dir = "${dir}/cni"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
  BinaryName = "${packages}/usr/sbin/runc"
`;
}

/** Pods share no bridge, so that all traffic between them is forwarded and thus subject to the network policies. */
function networkSettings({ dir, podNetwork }: Cluster): unknown {
  const ipam = {
    type: 'host-local',
    dataDir: join(dir, 'cni/addresses'),
    ranges: [[{ subnet: podNetwork }]],
    routes: [{ dst: '0.0.0.0/0' }],
  };
  return { cniVersion: '0.4.0', name: 'pods', plugins: [{ type: 'ptp', ipMasq: false, ipam }] };
}

function kubeletSettings({ name, dir, runtime, nodeAddress }: Cluster): unknown {
  const pki = join(dir, 'pki');
  return {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    containerRuntimeEndpoint: `unix://${runtime}`,
    cgroupDriver: 'cgroupfs',
    cgroupRoot: `/${name}`,
    // Since 1.35 kubelet otherwise rejects machines with cgroup v1.
    failCgroupV1: false,
    failSwapOn: false,
    // Enough for two hundred runs and the pods that serve them.
    maxPods: 400,
    // Any other value requires CAP_SYS_RESOURCE.
    oomScoreAdj: 0,
    makeIPTablesUtilChains: false,
    resolvConf: '',
    clusterDomain: 'cluster.local',
    clusterDNS: [DNS_ADDRESS],
    volumePluginDir: join(dir, 'kubelet/plugins'),
    address: nodeAddress,
    readOnlyPort: 0,
    healthzPort: 0,
    tlsCertFile: join(pki, 'kubelet.crt'),
    tlsPrivateKeyFile: join(pki, 'kubelet.key'),
    authentication: {
      anonymous: { enabled: false },
      webhook: { enabled: true },
      x509: { clientCAFile: join(pki, 'ca.crt') },
    },
    authorization: { mode: 'Webhook' },
    // The disk is shared with the rest of the machine, and loaded images cannot be pulled again.
    evictionHard: { 'memory.available': '100Mi', 'nodefs.available': '1%', 'imagefs.available': '1%' },
    imageGCHighThresholdPercent: 100,
    imageMinimumGCAge: '240h',
    nodeStatusUpdateFrequency: '5s',
    syncFrequency: '5s',
  };
}
