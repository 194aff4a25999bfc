import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cached } from '../shared/cached.ts';
import { runProgram } from '../shared/run-program.ts';

/**
 * Unpacks Debian packages of this system, once, without their dependencies. Nothing is installed, so no service starts.
 * @returns a directory that represents `/`
 */
export function unpackedPackages(kind: string, packages: readonly string[]): Promise<string> {
  const system = `${readFileSync('/etc/os-release', 'utf8')} ${process.arch}`;
  return cached(kind, [...packages, system], (folder) => unpack(packages, folder));
}

function unpack(packages: readonly string[], folder: string): void {
  console.error(`fetching Debian packages: ${packages.join(' ')}`);
  const archives = mkdtempSync(join(folder, 'archives-'));
  const download = () =>
    runProgram('apt-get', ['-o', 'APT::Sandbox::User=root', 'download', ...packages], { cwd: archives });
  try {
    download();
  } catch {
    // A new machine has no package lists, and those of an old one may name packages that no longer exist.
    runProgram('apt-get', ['update']);
    download();
  }
  for (const file of readdirSync(archives)) runProgram('dpkg-deb', ['-x', join(archives, file), folder]);
  rmSync(archives, { recursive: true });
}
