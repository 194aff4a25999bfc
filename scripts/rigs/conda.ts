import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cached } from '../shared/cached.ts';

const MANAGERS = ['micromamba', 'conda'];

/** Exact versions, by the name of the package. */
type Packages = Readonly<Record<string, string>>;

/**
 * Installs programs of conda-forge that need nothing but the C library, once per machine.
 * @returns the directory with the programs
 */
export async function condaPrograms(kind: string, packages: Packages): Promise<string> {
  return join(await install(kind, packages, ['--no-deps']), 'bin');
}

/**
 * Installs packages of conda-forge with their dependencies, once per machine. The prefix is moved afterwards, so
 * absolute paths in its scripts are wrong.
 * @returns the prefix
 */
export function condaPrefix(kind: string, packages: Packages): Promise<string> {
  return install(kind, packages, []);
}

async function install(kind: string, packages: Packages, flags: readonly string[]): Promise<string> {
  const specs = Object.entries(packages).map(([name, version]) => `${name}==${version}`);
  const folder = await cached(kind, [...specs, ...flags, process.platform, process.arch], async (part) => {
    const manager = MANAGERS.find((name) => spawnSync(name, ['--version']).status === 0);
    if (manager === undefined) {
      const guide = 'https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html';
      throw new Error(`cannot fetch ${specs.join(', ')} from conda-forge: install micromamba or conda. See ${guide}`);
    }
    console.error(`fetching from conda-forge: ${specs.join(' ')}`);
    const create = ['create', '--yes', '--quiet', '--prefix', join(part, 'prefix')];
    const channel = ['--override-channels', '--channel', 'conda-forge'];
    await promisify(execFile)(manager, [...create, ...channel, ...flags, ...specs], { maxBuffer: 2 ** 28 });
  });
  return join(folder, 'prefix');
}
