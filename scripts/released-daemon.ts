import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { cached, keepNewest } from './cached.ts';
import { runProgram } from './run-program.ts';

const ROOT = join(import.meta.dirname, '..');
/** Everything that determines the contents of the bundle; packages are determined by the lockfile. */
const SOURCES = ['daemon', 'deploy', 'protocols', 'roles', 'scripts', 'templates', 'package.json', 'package-lock.json'];
/**
 * Number of bundles to keep, 38 MB each. With more, a mesh that runs for days still finds its files after further
 * changes of the sources.
 */
const KEPT = 20;

/**
 * Returns the daemon as released, for `npm start`, tests and benchmarks. It is bundled once per state of the sources,
 * which takes some seconds. The folder must not be written to.
 */
export async function releasedDaemon(): Promise<{ readonly command: string; readonly args: readonly string[] }> {
  const folder = await cached('daemon', bundleInputs(), (part) => {
    // Apart, because the bundler would keep half a gigabyte beside the mesh that `npm start` runs.
    runProgram(process.execPath, [join(ROOT, 'scripts/build.ts'), part]);
    keepNewest('daemon', KEPT);
  });
  return { command: process.execPath, args: [join(folder, 'mindmesh.js')] };
}

/** Returns the names and contents of the files that a bundle is made of. @param more further folders */
export function bundleInputs(...more: readonly string[]): readonly string[] {
  return [...SOURCES, ...more].flatMap(filesOf).flatMap((file) => [file, readFileSync(join(ROOT, file), 'utf8')]);
}

function filesOf(path: string): string[] {
  if (statSync(join(ROOT, path)).isFile()) return [path];
  return readdirSync(join(ROOT, path), { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(ROOT.length + 1))
    .filter((file) => !file.includes('node_modules'))
    .sort();
}
