import { chmodSync, cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ALLOCATOR } from '../../../daemon/commands/dev/child.ts';
import packageJson from '../../../package.json' with { type: 'json' };
import { sha256Of } from '../../shared/hash-file.ts';
import { findImageNode } from '../packages/node-program.ts';
import { releasedDaemon } from '../released-daemon.ts';
import { cachedImage } from './cached-image.ts';
import { gatherCertificates } from './certificates.ts';
import { gatherPackage } from './gather-package.ts';
import { gatherProgram } from './gather-program.ts';
import { listPackageVersions, writeInventory } from './inventory.ts';

/** Same name as in deploy/talos. */
export const DAEMON_IMAGE = `mindmesh:${packageJson.version}`;

const APP = '/opt/mindmesh';
const DATA = '/var/lib/mindmesh';
/**
 * Generals need git to read repositories. The rest is for git and the daemon themselves, for the helper of a sandbox,
 * and for debugging in a Pod.
 */
const PACKAGES = ['dash', 'coreutils', 'findutils', 'grep', 'sed', 'tar', 'git'];

/**
 * Builds the image of the daemon from this machine's Debian packages and the pinned Node, without a container engine,
 * and returns its docker archive.
 */
export async function daemonImage(name = DAEMON_IMAGE, commit?: string): Promise<string> {
  const [entry = ''] = (await releasedDaemon(commit)).args;
  const node = await findImageNode();
  const image = {
    name,
    entrypoint: ['/usr/local/bin/node', `${APP}/mindmesh.js`],
    healthCheck: ['/usr/local/bin/mindmesh', 'status'],
    startCheck: ['/usr/local/bin/mindmesh', 'version'],
    env: { ...ALLOCATOR, MINDMESH_DATA_DIR: DATA },
  };
  const fill = (root: string) => {
    cpSync(dirname(entry), join(root, APP), { recursive: true });
    for (const each of PACKAGES) gatherPackage(root, each);
    gatherProgram(root, node, '/usr/local/bin/node');
    gatherCertificates(root);
    const command = join(root, 'usr/local/bin/mindmesh');
    writeFileSync(command, `#!/bin/sh\nexec /usr/local/bin/node ${APP}/mindmesh.js "$@"\n`);
    chmodSync(command, 0o755);
    // A new volume gets the mode of this directory. The archive has no owners, so everybody may write here, as in /tmp.
    mkdirSync(join(root, DATA), { recursive: true });
    chmodSync(join(root, DATA), 0o1777);
    writeInventory(root);
  };
  return cachedImage(image, [entry, await sha256Of(node), listPackageVersions(), ...PACKAGES], fill, 'mesh-image');
}
