import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { readLogTail } from '../../daemon/commands/dev/child.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { daemonOfRelease } from '../../scripts/rigs/surface/daemon-of-release.ts';
import type { Release } from '../../scripts/rigs/surface/releases.ts';
import { type TestMeshOptions, testMesh } from '../e2e/mesh.ts';

/** Starts the build in the variable MINDMESH_BUILD. */
const LAUNCHER = {
  command: process.execPath,
  args: [resolve(import.meta.dirname, '../surface/either-build.js')],
};
/** Both daemons may have to be built first. */
export const PATIENT = { timeout: 500_000 };
/** Tells this build from the release in `mindmesh status`. */
export const COMMIT = '1a2b3c4';

/** `old` is the release, and `new` is this build. */
export type Build = 'old' | 'new';
export type TwoBuilds = Awaited<ReturnType<typeof prepareTwoBuilds>>;

/**
 * Prepares a mesh whose nodes can each run a release or this build. Only the newest release works beside this build.
 * By default, the mesh requires no credentials.
 */
export async function prepareTwoBuilds(release: Release, options: TestMeshOptions) {
  const [[old = ''], [current = '']] = [(await daemonOfRelease(release)).args, (await releasedDaemon(COMMIT)).args];
  const { mesh, dir, end } = await testMesh({ withoutCredentials: true, ...options, launcher: LAUNCHER });
  const start = (name: string, build: Build) => mesh.start(name, { MINDMESH_BUILD: build === 'old' ? old : current });
  const stop = async (name: string) => {
    const child = mesh.child(name);
    child?.signal('SIGTERM');
    assert.equal(await child?.exited, 0, await readLogTail(nodeFilePaths(mesh.node(name).dir).log));
  };
  return {
    mesh,
    dir,
    end,
    start,
    stop,

    /** Starts the named nodes with the release and the others with this build, and waits until all are ready. */
    async startAll(...oldNodes: readonly string[]): Promise<void> {
      for (const { name } of mesh.nodes) start(name, oldNodes.includes(name) ? 'old' : 'new');
      await mesh.waitUntilReady();
    },

    /** Restarts a node with another build, and with the same configuration and data. */
    async replace(name: string, build: Build): Promise<void> {
      await stop(name);
      start(name, build);
      await mesh.waitUntilReady();
    },

    /** Runs a command of this build in `dir`. */
    run(...args: readonly string[]): Promise<{ code: unknown; stdout: string; stderr: string }> {
      return new Promise((done) =>
        execFile(process.execPath, [current, ...args], { cwd: dir }, (error, stdout, stderr) =>
          done({ code: error === null ? 0 : (error.code ?? error.signal), stdout, stderr }),
        ),
      );
    },
  };
}
