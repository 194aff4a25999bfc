import { cached } from '../cached.ts';
import { buildPrograms, readModule } from '../go-programs.ts';
import { unpackedPackages } from '../unpack-packages.ts';
import { buildBaseImages } from './base-images.ts';
import { KUBERNETES } from './kubernetes.ts';

/**
 * The container runtime and its network plugins, a shell for images, and nft with libraries that the machine may lack.
 */
const PACKAGES = [
  ...['containerd', 'runc', 'containernetworking-plugins', 'busybox-static'],
  ...['nftables', 'libnftables1', 'libnftnl11', 'libjansson4', 'libedit2', 'libbsd0', 'libmd0', 'libgmp10'],
];

/** What all clusters on this machine share. */
export interface Toolbox {
  /** Folder with kube-apiserver, kubectl, … */
  readonly programs: string;
  /** Debian packages, unpacked as if this folder were `/`: containerd, runc, CNI plugins, nft, busybox. */
  readonly packages: string;
  /** Archives of the images that every cluster has. */
  readonly images: readonly string[];
}

export async function openToolbox(): Promise<Toolbox> {
  const packages = await unpackedPackages('cluster-packages', PACKAGES);
  const programs = await cached('cluster-programs', readModule(KUBERNETES.folder), (folder) =>
    buildPrograms(KUBERNETES, folder),
  );
  return { programs, packages, images: await buildBaseImages(programs, packages) };
}
