import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cached, keepNewest } from '../shared/cached.ts';
import { runProgram } from '../shared/run-program.ts';
import { writeCommit } from './bundle/commit.ts';
import { listFiles, SOURCES } from './bundle/sources.js';

const ROOT = join(import.meta.dirname, '../..');
/**
 * Number of bundles to keep, 20 MB each. With more, a mesh that runs for days still finds its files after further
 * changes of the sources.
 */
const KEPT = 20;

/**
 * Returns the daemon as released, for `npm start`, tests and benchmarks. It is bundled once per state of the sources,
 * which takes some seconds. The directory must not be written to.
 * @param commit for a build that people use; tests omit it, so that a new commit does not invalidate their caches
 */
export async function releasedDaemon(
  commit?: string,
): Promise<{ readonly command: string; readonly args: readonly string[] }> {
  const inputs = bundleInputs();
  const folder = await (commit === undefined ? cachedBundle(inputs) : cachedCopy(inputs, commit));
  return { command: process.execPath, args: [join(folder, 'mindmesh.js')] };
}

function cachedBundle(inputs: readonly string[]): Promise<string> {
  return cached('daemon', inputs, (part) => {
    // In a separate process, because the bundler would keep half a gigabyte of memory while the mesh runs.
    runProgram(process.execPath, [join(ROOT, 'scripts/build.ts'), part, '--no-commit']);
    keepNewest('daemon', KEPT);
  });
}

function cachedCopy(inputs: readonly string[], commit: string): Promise<string> {
  return cached('daemon', [...inputs, commit], async (part) => {
    cpSync(await cachedBundle(inputs), part, { recursive: true });
    writeCommit(part, commit);
    keepNewest('daemon', KEPT);
  });
}

/** Returns the names and contents of the files that a bundle is made of. @param more additional directories */
export function bundleInputs(...more: readonly string[]): readonly string[] {
  return listFiles(ROOT, [...SOURCES, ...more]).flatMap((file) => [file, readFileSync(join(ROOT, file), 'utf8')]);
}
