import { join } from 'node:path';
import { bundle } from '../../scripts/bundle/bundle.ts';
import { cached, keepNewest } from '../../scripts/cached.ts';
import { bundleInputs } from '../../scripts/released-daemon.ts';

const KEPT = 3;

let built: Promise<string> | undefined;

/** Returns the entry of a node that answers messages of the bench, bundled like the released daemon. */
export function benchDaemon(): Promise<string> {
  built ??= cached('bench-daemon', bundleInputs('bench'), async (outdir) => {
    const entry = join(import.meta.dirname, 'node-main.ts');
    await bundle({
      root: join(import.meta.dirname, '../..'),
      entry,
      threads: ['daemon/node/reader-thread.ts'],
      outdir,
    });
    keepNewest('bench-daemon', KEPT);
  }).then((folder) => join(folder, 'mindmesh.js'));
  return built;
}
