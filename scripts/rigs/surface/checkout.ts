import { execFileSync } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { cached } from '../../shared/cached.ts';

const ROOT = resolve(import.meta.dirname, '../../..');
const PACKAGES = 'node_modules';
const LOCK = 'package-lock.json';

/**
 * Writes the files of a commit into an empty directory, with the packages that they need.
 * @throws Error if the commit is not in this clone
 */
export async function checkOut(commit: string, folder: string): Promise<void> {
  execFileSync('tar', ['x', '-C', folder], { input: archiveOf(commit) });
  symlinkSync(join(await packagesOf(folder), PACKAGES), join(folder, PACKAGES));
}

function archiveOf(commit: string): Buffer {
  // Host tests run as root, usually in a clone that belongs to another user.
  const args = ['-c', `safe.directory=${ROOT}`, 'archive', commit];
  try {
    return execFileSync('git', args, { cwd: ROOT, maxBuffer: 1e9, stdio: ['ignore', 'pipe', 'pipe'] });
  } catch (error) {
    const fix = 'in a shallow clone, run `git fetch --unshallow`';
    throw new Error(`commit ${commit} is not in this clone: ${fix}`, { cause: error });
  }
}

/** Uses the packages installed here, unless that commit needs others. */
async function packagesOf(folder: string): Promise<string> {
  const lock = readFileSync(join(folder, LOCK), 'utf8');
  if (isInstalled(lock)) return ROOT;
  return cached('packages', [lock], (part) => {
    for (const file of ['package.json', LOCK]) execFileSync('cp', [join(folder, file), part]);
    execFileSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: part, stdio: 'inherit' });
  });
}

interface Lock {
  readonly packages: Readonly<Record<string, { readonly version?: string }>>;
}

/** Additional packages do no harm. `dev` ones count too, because the bundle is made of them. */
function isInstalled(lock: string): boolean {
  const { packages: wanted } = JSON.parse(lock) as Lock;
  const { packages: here } = JSON.parse(readFileSync(join(ROOT, LOCK), 'utf8')) as Lock;
  return Object.entries(wanted).every(([path, { version }]) => path === '' || here[path]?.version === version);
}
