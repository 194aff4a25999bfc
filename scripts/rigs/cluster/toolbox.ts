import { join } from 'node:path';
import { condaPrograms } from '../conda.ts';
import { type GoModule, goPrograms } from '../go-programs.ts';
import { unpackedPackages } from '../unpack-packages.ts';
import { buildBaseImages } from './base-images.ts';

const KUBERNETES = {
  'kubernetes-server': '1.34.3',
  'kubernetes-node': '1.34.3',
  'kubernetes-client': '1.34.3',
  etcd: '3.4.16',
  coredns: '1.8.4',
};

/**
 * The container runtime and its network plugins, a shell for images, and nft with libraries that may not be installed.
 */
const PACKAGES = [
  ...['containerd', 'runc', 'containernetworking-plugins', 'busybox-static'],
  ...['nftables', 'libnftables1', 'libnftnl11', 'libjansson4', 'libedit2', 'libbsd0', 'libmd0', 'libgmp10'],
];

const ADD_ONS: GoModule = {
  folder: join(import.meta.dirname, 'programs'),
  about: 'the network policies and volumes of the cluster: a minute or two on two processors',
  // Both mostly wait, so optimising them would only slow the build.
  compilerFlags: ['-N', '-l'],
};

/** What all clusters on this machine share. */
export interface Toolbox {
  /** Directory with kube-apiserver, kubectl, … */
  readonly programs: string;
  /** Directory with `policies` and `volumes`. */
  readonly addOns: string;
  /** Debian packages, unpacked as if this directory were `/`: containerd, runc, CNI plugins, nft, busybox. */
  readonly packages: string;
  /** Archives of the images that every cluster has. */
  readonly images: readonly string[];
}

export async function openToolbox(): Promise<Toolbox> {
  const [addOns, programs, packages] = await Promise.all([
    goPrograms('cluster-add-ons', ADD_ONS),
    condaPrograms('kubernetes', KUBERNETES),
    unpackedPackages('cluster-packages', PACKAGES),
  ]);
  return { programs, addOns, packages, images: await buildBaseImages(programs, packages) };
}
