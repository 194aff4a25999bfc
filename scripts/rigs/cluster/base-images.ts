import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { cachedImage } from '../../build/images/cached-image.ts';
import { gatherProgram } from '../../build/images/gather-program.ts';
import { runProgram } from '../../shared/run-program.ts';

/** Keeps the namespaces of a pod open, and provides a shell for debugging a cluster. */
export const BUSYBOX_IMAGE = 'mindmesh.test/busybox:1';
/** Also named in system.yaml. */
const COREDNS_IMAGE = 'mindmesh.test/coredns:1';

/** Returns the archives of the images that every cluster has. */
export async function buildBaseImages(programs: string, packages: string): Promise<string[]> {
  const busybox = { name: BUSYBOX_IMAGE, entrypoint: ['/bin/sleep', 'infinity'] };
  const coredns = { name: COREDNS_IMAGE, entrypoint: ['/bin/coredns'] };
  return [
    await cachedImage(busybox, [packages], (root) => gatherBusybox(root, join(packages, 'bin/busybox'))),
    await cachedImage(coredns, [programs], (root) => gatherProgram(root, join(programs, 'coredns'), '/bin/coredns')),
  ];
}

function gatherBusybox(root: string, program: string): void {
  gatherProgram(root, program, '/bin/busybox');
  const names = runProgram(program, ['--list']).trim().split('\n');
  for (const name of names) if (name !== 'busybox') symlinkSync('busybox', join(root, 'bin', name));
}
