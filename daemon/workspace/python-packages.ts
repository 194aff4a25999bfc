import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import type { BaseFile } from '../../roles/ports/workspace.ts';
import { estimateTmpfsBytes } from '../sandbox/sandbox-paths.ts';
import { exists, installOnce, MAX_PACKAGE_BYTES, readTexts, runInstaller } from './install.ts';
import type { InstallContext, InstallResult } from './install-context.ts';
import { collectRequirements, parsePackageName } from './requirements.ts';
import { PACKAGES_DIR, WORK_DIR } from './sandbox-args.ts';

const MANIFEST = /(?:^|\/)(?:pyproject\.toml|tox\.ini|requirements[^/]*\.txt|requirements\/[^/]+\.txt)$/;
const PROJECT = /(?:^|\/)(?:pyproject\.toml|setup\.py|setup\.cfg)$/;
const IGNORED_DIRS = /(?:^|\/)(?:\.[^/]+|node_modules|vendor|docs?|examples?)\//;
/** Variables that say how an organisation reaches its index. https://pip.pypa.io/en/stable/topics/configuration/ */
const PASSTHROUGH_ENV = ['PIP_INDEX_URL', 'PIP_EXTRA_INDEX_URL', 'PIP_FIND_LINKS', 'PIP_CERT', 'PIP_TRUSTED_HOST'];
/** Only wheels are allowed, because installing one just unpacks it: a source package would run its own code. */
const PIP_FLAGS = [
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
const UNREACHABLE_MESSAGE = /Retrying \(|connection (?:broken|error)|timed out/i;
const VENV_DIR = 'python';
const SANDBOX_VENV_PATH = `${PACKAGES_DIR}/${VENV_DIR}`;

/**
 * Creates a virtual environment with the packages that the base names and those of the machine. The repository's
 * projects can be imported as if they were installed; installing them would run their code.
 */
export async function installPythonPackages(
  base: readonly BaseFile[],
  context: InstallContext,
): Promise<InstallResult> {
  const relevant = base.filter(({ path }) => !IGNORED_DIRS.test(path));
  const { wanted, elsewhere } = collectRequirements(
    await readTexts(relevant.filter(({ path }) => MANIFEST.test(path))),
  );
  const projects = relevant.filter(({ path }) => PROJECT.test(path)).map(({ path }) => posix.dirname(path));
  if (wanted.length + projects.length === 0) return { lacking: elsewhere };
  const dir = join(context.dir, VENV_DIR);
  const create = () => createVenv(dir, { wanted, sources: findSourceRoots(projects, relevant) }, context);
  const lacking = await installOnce(`${dir}.json`, context.signal, create);
  const result = { lacking: [...elsewhere, ...lacking] };
  return (await exists(dir)) ? { ...result, packages: [dir], env: { PATH: `${SANDBOX_VENV_PATH}/bin` } } : result;
}

/** @returns names of missing packages */
async function createVenv(
  dir: string,
  { wanted, sources }: { readonly wanted: readonly string[]; readonly sources: readonly string[] },
  { path, signal, dir: cwd }: InstallContext,
): Promise<readonly string[]> {
  await rm(dir, { recursive: true, force: true });
  const home = join(cwd, 'pip');
  const call = { cwd, home, path, passed: PASSTHROUGH_ENV, signal };
  const created = await runInstaller('python3', ['-m', 'venv', '--system-site-packages', '--without-pip', dir], call);
  const all = wanted.flatMap((each) => parsePackageName(each) ?? []);
  if (!created.ok) return all;
  try {
    const lacking = await installAll(wanted, join(dir, 'bin/python3'), call);
    if ((await estimateTmpfsBytes(dir)) > MAX_PACKAGE_BYTES) {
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
  const [program, ...args] = await resolvePip(python, call);
  let remaining = [...wanted];
  let flags = PIP_FLAGS;
  const lacking: string[] = [];
  while (remaining.length > 0) {
    const { ok, output } = await runInstaller(program, [...args, 'install', ...flags, ...remaining], call);
    if (ok) return lacking;
    if (UNREACHABLE_MESSAGE.test(output)) flags = [...PIP_FLAGS, '--no-index'];
    const name = parsePackageName(/No matching distribution found for (.+)/.exec(output)?.[1] ?? '');
    const others = remaining.filter((each) => parsePackageName(each) !== name);
    if (name !== undefined) lacking.push(name);
    // Leaving out a package does not help: an indirect dependency is missing, versions conflict, or there is no pip.
    if (others.length === remaining.length || lacking.length >= MAX_MISSING) break;
    remaining = others;
  }
  return [...new Set([...lacking, ...remaining.flatMap((each) => parsePackageName(each) ?? [])])];
}

/**
 * Returns the machine's pip, which needs no installation. Versions before 22.3 cannot install into another environment,
 * so pip is then installed in the environment itself.
 */
async function resolvePip(
  python: string,
  call: Parameters<typeof runInstaller>[2],
): Promise<readonly [string, ...string[]]> {
  const systemPip = ['python3', '-m', 'pip', '--python', python] as const;
  const { ok } = await runInstaller('python3', ['-m', 'pip', '--python', python, '--version'], call);
  if (ok) return systemPip;
  await runInstaller(python, ['-m', 'ensurepip'], call);
  return [python, '-m', 'pip'];
}

/** Returns the folders from which the projects are imported: `src`, if a project has it. */
function findSourceRoots(projects: readonly string[], files: readonly BaseFile[]): string[] {
  return [...new Set(projects)].map((folder) => {
    const src = posix.join(folder, 'src');
    return posix.join(WORK_DIR, files.some(({ path }) => path.startsWith(`${src}/`)) ? src : folder);
  });
}

/** Adapts the environment to its path in the sandbox, because its programs contain the path where it was created. */
async function relocate(dir: string, sources: readonly string[]): Promise<void> {
  const bin = join(dir, 'bin');
  for (const entry of await readdir(bin, { withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = join(bin, entry.name);
    const text = await readFile(file, 'latin1');
    if (text.includes(dir)) await writeFile(file, text.replaceAll(dir, SANDBOX_VENV_PATH), 'latin1');
  }
  const [version = ''] = await readdir(join(dir, 'lib'));
  await writeFile(join(dir, 'lib', version, 'site-packages/repository.pth'), `${sources.join('\n')}\n`);
}
