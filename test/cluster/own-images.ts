import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cachedImage } from '../../scripts/build/images/cached-image.ts';
import { gatherProgram } from '../../scripts/build/images/gather-program.ts';
import { loadImage } from '../../scripts/rigs/cluster/load-image.ts';

/** Contains only this Node; its entry point is `node`. */
export const NODE_IMAGE = 'mindmesh.test/node:1';
/** The minimum for a job. */
export const BASH_IMAGE = 'mindmesh.test/bash:2';

/** Loads a docker archive onto the nodes of the cluster. */
export function giveImage(archive: string): void {
  const command = process.env.CLUSTER_LOAD_IMAGE;
  assert.ok(command, 'CLUSTER_LOAD_IMAGE must say how a docker archive gets into this cluster: see docs/testing.md');
  // Written by the first test file of a run that loads it: a second load would read and hash all of it again.
  const marks = process.env.CLUSTER_LOADED_IMAGES;
  const mark = marks && join(marks, hash('sha256', `${command} ${archive}`));
  if (mark && existsSync(mark)) return;
  loadImage(command, archive);
  if (mark) writeFileSync(mark, '');
}

/** Loads an image that is built once per machine; each test file that uses it must call this. */
export async function loadNodeImage(): Promise<void> {
  const image = { name: NODE_IMAGE, entrypoint: ['/bin/node'] };
  giveImage(await cachedImage(image, [process.version], (root) => gatherProgram(root, process.execPath, '/bin/node')));
}

export async function loadBashImage(): Promise<void> {
  const image = { name: BASH_IMAGE, entrypoint: ['/bin/bash'] };
  const archive = await cachedImage(image, [], (root) => {
    for (const program of ['/bin/bash', '/bin/sleep']) gatherProgram(root, program);
  });
  giveImage(archive);
}

export async function giveTailscaleImage(programs: string): Promise<void> {
  giveImage(await tailscaleImage(programs));
}

/** Returns the archive of the image that deploy/tailnet names, made of the same programs as the published one. */
export function tailscaleImage(programs: string, env?: Readonly<Record<string, string>>): Promise<string> {
  const manifest = readFileSync(join(import.meta.dirname, '../../deploy/tailnet/machine.yaml'), 'utf8');
  const name = /image: (\S+tailscale\S+)/.exec(manifest)?.[1];
  assert.ok(name);
  const image = { name, entrypoint: ['/usr/local/bin/containerboot'], env };
  return cachedImage(image, [programs], (root) => {
    for (const program of ['containerboot', 'tailscale', 'tailscaled'])
      gatherProgram(root, join(programs, program), `/usr/local/bin/${program}`);
  });
}
