import { existsSync } from 'node:fs';
import { PINNED_NODES, type PinnedNode } from './pinned-node.js';

/** A kind of machine for which there are packages. */
export interface Platform {
  /** As in the names of the files. */
  readonly name: string;
  readonly node: PinnedNode;
  /** Directory of classic-level's addon in app/prebuilds/. */
  readonly addon: string;
  /** Removes symbols from programs of this platform, which makes Node a fifth smaller. */
  readonly strip?: string;
  /** Debian's name of the architecture. */
  readonly debian?: string;
}

const PLATFORMS: readonly Platform[] = [
  {
    name: 'linux-x64',
    node: PINNED_NODES['linux-x64'],
    addon: 'linux-x64',
    strip: 'x86_64-linux-gnu-strip',
    debian: 'amd64',
  },
  {
    name: 'linux-arm64',
    node: PINNED_NODES['linux-arm64'],
    addon: 'linux-arm64',
    strip: 'aarch64-linux-gnu-strip',
    debian: 'arm64',
  },
  { name: 'darwin-x64', node: PINNED_NODES['darwin-x64'], addon: 'darwin-x64+arm64' },
  { name: 'darwin-arm64', node: PINNED_NODES['darwin-arm64'], addon: 'darwin-x64+arm64' },
];

/** @throws Error that lists the supported platforms */
export function platformOf(name: string): Platform {
  const platform = PLATFORMS.find((each) => each.name === name);
  if (platform === undefined) {
    throw new Error(
      `there is no package for ${name}; supported platforms: ${PLATFORMS.map((each) => each.name).join(', ')}`,
    );
  }
  return platform;
}

/** The platform of this machine. */
export const CURRENT_PLATFORM = `${process.platform}-${process.arch}`;

/** @throws Error that names the Debian package to install */
export function stripOf({ strip, name }: Platform): string | undefined {
  if (strip === undefined || existsSync(`/usr/bin/${strip}`)) return strip;
  throw new Error(
    `packages for ${name} need ${strip}: install binutils-${strip.replace('-strip', '').replace('_', '-')}`,
  );
}
