import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import type { BaseFile } from '../../roles/ports/workspace.ts';
import { folderBytes } from '../sandbox/places.ts';
import { exists, installOnce, MAX_PACKAGE_BYTES, readTexts, runInstaller } from './install.ts';
import type { Installed, InstallSite } from './install-site.ts';
import { nameOf, requirementsIn } from './requirements.ts';
import { PACKAGES, WORK } from './sandbox-args.ts';

const MANIFEST = /(?:^|\/)(?:pyproject\.toml|tox\.ini|requirements[^/]*\.txt|requirements\/[^/]+\.txt)$/;
const PROJECT = /(?:^|\/)(?:pyproject\.toml|setup\.py|setup\.cfg)$/;
const FOREIGN = /(?:^|\/)(?:\.[^/]+|node_modules|vendor|docs?|examples?)\//;
/** Variables that say how an organisation reaches its index. https://pip.pypa.io/en/stable/topics/configuration/ */
const PASSED = ['PIP_INDEX_URL', 'PIP_EXTRA_INDEX_URL', 'PIP_FIND_LINKS', 'PIP_CERT', 'PIP_TRUSTED_HOST'];
/** Only wheels are allowed, because installing one just unpacks it: a source package would run its own code. */
const SETTINGS = [
  '--only-binary=:all:',
  '--no-input',
  '--no-cache-dir',
  '--disable-pip-version-check',
  '--quiet',
  '--retries=1',
  '--timeout=20',
];
/** Maximum number of packages that are left out, one after another, until the rest can be installed. */
const MAX_MISSING = 20;
/** Messages of pip about an index that does not answer. It is not contacted again. */
const UNREACHED = /Retrying \(|connection (?:broken|error)|timed out/i;
const ENV = 'python';
const INSIDE = `${PACKAGES}/${ENV}`;

/**
 * Creates a virtual environment with the packages that the base names and those of the machine. The repository's
 * projects can be imported as if they were installed; installing them would run their code.
 */
export async function pythonPackages(base: readonly BaseFile[], site: InstallSite): Promise<Installed> {
  const own = base.filter(({ path }) => !FOREIGN.test(path));
  const { wanted, elsewhere } = requirementsIn(await readTexts(own.filter(({ path }) => MANIFEST.test(path))));
  const projects = own.filter(({ path }) => PROJECT.test(path)).map(({ path }) => posix.dirname(path));
  if (wanted.length + projects.length === 0) return { lacking: elsewhere };
  const dir = join(site.dir, ENV);
  const make = () => makeEnvironment(dir, { wanted, sources: sourcesOf(projects, own) }, site);
  const lacking = await installOnce(`${dir}.json`, site.signal, make);
  const result = { lacking: [...elsewhere, ...lacking] };
  return (await exists(dir)) ? { ...result, packages: [dir], env: { PATH: `${INSIDE}/bin` } } : result;
}

/** @returns names of missing packages */
async function makeEnvironment(
  dir: string,
  { wanted, sources }: { readonly wanted: readonly string[]; readonly sources: readonly string[] },
  { path, signal, dir: cwd }: InstallSite,
): Promise<readonly string[]> {
  await rm(dir, { recursive: true, force: true });
  const home = join(cwd, 'pip');
  const call = { cwd, home, path, passed: PASSED, signal };
  const made = await runInstaller('python3', ['-m', 'venv', '--system-site-packages', '--without-pip', dir], call);
  const all = wanted.flatMap((each) => nameOf(each) ?? []);
  if (!made.ok) return all;
  try {
    const lacking = await installAll(wanted, join(dir, 'bin/python3'), call);
    if ((await folderBytes(dir)) > MAX_PACKAGE_BYTES) {
      await rm(dir, { recursive: true });
      return all;
    }
    await relocate(dir, sources);
    return lacking;
  } finally {
    await rm(home, { recursive: true, force: true });
  }
}

/** @returns names of packages that cannot be installed */
async function installAll(
  wanted: readonly string[],
  python: string,
  call: Parameters<typeof runInstaller>[2],
): Promise<readonly string[]> {
  const [program, ...args] = await pipFor(python, call);
  let left = [...wanted];
  let settings = SETTINGS;
  const lacking: string[] = [];
  while (left.length > 0) {
    const { ok, output } = await runInstaller(program, [...args, 'install', ...settings, ...left], call);
    if (ok) return lacking;
    if (UNREACHED.test(output)) settings = [...SETTINGS, '--no-index'];
    const name = nameOf(/No matching distribution found for (.+)/.exec(output)?.[1] ?? '');
    const others = left.filter((each) => nameOf(each) !== name);
    if (name !== undefined) lacking.push(name);
    // Leaving out a package does not help: an indirect dependency is missing, versions conflict, or there is no pip.
    if (others.length === left.length || lacking.length >= MAX_MISSING) break;
    left = others;
  }
  return [...new Set([...lacking, ...left.flatMap((each) => nameOf(each) ?? [])])];
}

/**
 * Returns the machine's pip, which needs no installation. Versions before 22.3 cannot install into another environment,
 * so pip is then installed in the environment itself.
 */
async function pipFor(
  python: string,
  call: Parameters<typeof runInstaller>[2],
): Promise<readonly [string, ...string[]]> {
  const own = ['python3', '-m', 'pip', '--python', python] as const;
  const { ok } = await runInstaller('python3', ['-m', 'pip', '--python', python, '--version'], call);
  if (ok) return own;
  await runInstaller(python, ['-m', 'ensurepip'], call);
  return [python, '-m', 'pip'];
}

/** Returns the folders from which the projects are imported: `src`, if a project has it. */
function sourcesOf(projects: readonly string[], files: readonly BaseFile[]): string[] {
  return [...new Set(projects)].map((folder) => {
    const src = posix.join(folder, 'src');
    return posix.join(WORK, files.some(({ path }) => path.startsWith(`${src}/`)) ? src : folder);
  });
}

/** Adapts the environment to its path in the sandbox, because its programs contain the path where it was created. */
async function relocate(dir: string, sources: readonly string[]): Promise<void> {
  const bin = join(dir, 'bin');
  for (const entry of await readdir(bin, { withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = join(bin, entry.name);
    const text = await readFile(file, 'latin1');
    if (text.includes(dir)) await writeFile(file, text.replaceAll(dir, INSIDE), 'latin1');
  }
  const [version = ''] = await readdir(join(dir, 'lib'));
  await writeFile(join(dir, 'lib', version, 'site-packages/repository.pth'), `${sources.join('\n')}\n`);
}
