import { dirname, join } from 'node:path';
import { bundle } from '../../scripts/build/bundle/bundle.ts';
import { bundleInputs } from '../../scripts/build/released-daemon.ts';
import { builtFrom } from '../../scripts/rigs/surface/daemon-of-release.ts';
import type { Release } from '../../scripts/rigs/surface/releases.ts';
import { cached, keepNewest } from '../../scripts/shared/cached.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';

/** Checkouts share the cache, and a mesh still loads files from its bundle while it runs. */
const KEPT = 10;

let built: Promise<string> | undefined;

/**
 * Returns the entry of a node that answers messages of the bench, bundled like the released daemon.
 * @param release default: the files of this checkout
 */
export async function benchDaemon(release?: Release): Promise<string> {
  return join(await (release === undefined ? bundleHere() : bundleOf(release)), 'mindmesh.js');
}

function bundleHere(): Promise<string> {
  built ??= cached('bench-daemon', bundleInputs('bench'), async (outdir) => {
    const entry = join(import.meta.dirname, 'node-main.ts');
    await bundle({
      root: join(import.meta.dirname, '../..'),
      entry,
      threads: ['daemon/node/reader-thread.ts'],
      outdir,
    });
    keepNewest('bench-daemon', KEPT);
  });
  return built;
}

/** Calls the release's own version of this module, with a cache that is removed together with its files. */
function bundleOf(release: Release): Promise<string> {
  const script = "import('./bench/nodes/bench-daemon.ts').then((it) => it.benchDaemon()).then(console.log)";
  return builtFrom(release, 'bench-release', (cwd) => {
    const env = { ...process.env, XDG_CACHE_HOME: join(cwd, '.cache') };
    return dirname(runProgram(process.execPath, ['--eval', script], { cwd, env }).trim());
  });
}
