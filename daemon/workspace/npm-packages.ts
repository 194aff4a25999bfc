import { rename, rm } from 'node:fs/promises';
import { dirname, join, posix } from 'node:path';
import { asList, asObject } from '../../protocols/json.ts';
import type { BaseFile } from '../../roles/ports/workspace.ts';
import { estimateTmpfsBytes } from '../sandbox/sandbox-paths.ts';
import { exists, MAX_PACKAGE_BYTES, type ManifestText, readTexts, runInstaller, writeFiles } from './install.ts';
import type { InstallContext, InstallResult } from './install-context.ts';
import { convertToNpm } from './pnpm-manifests.ts';
import { parseFields, restrictToRegistry } from './registry-only.ts';

const MANIFEST = /(^|\/)package\.json$/;
const LOCK = /(^|\/)(?:package-lock|npm-shrinkwrap)\.json$/;
/** Folders whose packages the repository's own tests do not need. */
const IGNORED_DIRS = /(?:^|\/)(?:\.[^/]+|node_modules|vendor|testdata|fixtures|__fixtures__|examples?|docs?)\//;
/** Maximum number of folders that get their own packages, in a repository without an npm workspace. */
const MAX_FOLDERS = 8;
const MAX_PROBLEM_CHARS = 500;
const NOT_FETCHED_NOTE = 'These packages are missing, because packages are installed only from the registry: ';
/** Messages of npm about a package that its registry does not have. */
const NOT_IN_REGISTRY =
  /'((?:@[\w.-]+\/)?[\w.-]+)@[^']*' is not in this registry|No matching version found for ((?:@[\w.-]+\/)?[\w.-]+)@/;
/**
 * No script of a package may run. `restrictToRegistry` limits which servers npm contacts; `--git` blocks any git
 * address that it might miss.
 */
const NPM_FLAGS = [
  '--ignore-scripts',
  '--git=/usr/bin/false',
  '--no-audit',
  '--no-fund',
  '--no-update-notifier',
  '--loglevel=error',
];

/**
 * Installs the packages that the base names, once for each `dir`, and only from the registry. The base may be an
 * agent's branch, and an address in a manifest would let a manipulated agent send data to any server.
 */
export async function installNpmPackages(base: readonly BaseFile[], context: InstallContext): Promise<InstallResult> {
  const { dir } = context;
  const manifests = base.filter(({ path }) => MANIFEST.test(path) && !path.includes('node_modules/'));
  const [workspace] = await readTexts(base.filter(({ path }) => path === 'pnpm-workspace.yaml'));
  const texts = convertToNpm(await readTexts(manifests), workspace?.text);
  const folders = findInstallFolders(texts);
  if (folders.length === 0) return {};
  const isLock = ({ path }: BaseFile) => LOCK.test(path) && folders.includes(posix.dirname(path));
  const locks = await readTexts(base.filter(isLock));
  const { files, leftOut } = restrictToRegistry([...texts, ...locks], process.env.npm_config_registry);
  const packages = join(dir, 'packages');
  const problem = `${NOT_FETCHED_NOTE}${leftOut.join(', ').slice(0, MAX_PROBLEM_CHARS)}`;
  const installed = { inTree: [packages], ...(leftOut.length > 0 && { lacking: leftOut, problem }) };
  if (await exists(packages)) return installed;
  const partial = `${packages}.new`;
  const home = join(dir, 'npm');
  try {
    await writeFiles(partial, files);
    for (const folder of folders) {
      const isLocked = locks.some(({ path }) => posix.dirname(path) === folder);
      const failure = await install(join(partial, folder), home, isLocked, context);
      if (failure !== undefined) return { lacking: [...leftOut, ...parseMissingPackages(failure)], problem: failure };
    }
    const bytes = await estimateTmpfsBytes(partial);
    if (bytes > MAX_PACKAGE_BYTES) {
      const tooLarge = `The packages take ${bytes} bytes, more than ${MAX_PACKAGE_BYTES}.`;
      return { lacking: ['the packages of npm'], problem: tooLarge };
    }
    await rename(partial, packages);
    return installed;
  } finally {
    for (const each of [partial, home]) await rm(each, { recursive: true, force: true });
  }
}

/**
 * Returns where npm must run: at the root of an npm workspace, which covers its members, or in each folder that names
 * packages.
 */
function findInstallFolders(manifests: readonly ManifestText[]): readonly string[] {
  const relevant = manifests.filter(({ path, text }) => !IGNORED_DIRS.test(path) && needsPackages(text));
  const isWorkspace = relevant.some(
    ({ path, text }) => path === 'package.json' && parseFields(text).workspaces !== undefined,
  );
  return isWorkspace ? ['.'] : relevant.map(({ path }) => posix.dirname(path)).slice(0, MAX_FOLDERS);
}

function needsPackages(text: string): boolean {
  const { dependencies, devDependencies, workspaces } = parseFields(text);
  return [dependencies, devDependencies, workspaces].some(
    (each) => Object.keys(asObject(each)).length + asList(each).length > 0,
  );
}

function parseMissingPackages(problem: string): string[] {
  const [, unknown, unversioned] = NOT_IN_REGISTRY.exec(problem) ?? [];
  return [unknown ?? unversioned ?? 'the packages of npm'];
}

/**
 * Installs exactly what the lock file says. Without one, or if the manifest differs from it, installs the current
 * versions.
 */
async function install(
  cwd: string,
  home: string,
  isLocked: boolean,
  { path, signal }: InstallContext,
): Promise<string | undefined> {
  const commands = [...(isLocked ? [['ci']] : []), ['install', '--no-package-lock']];
  let problem: string | undefined;
  for (const command of commands) {
    const args = [...command, ...NPM_FLAGS, `--cache=${join(home, 'cache')}`];
    const call = { cwd, home, path: `${dirname(process.execPath)}:${path}`, passed: ['npm_config_registry'], signal };
    const { ok, output } = await runInstaller('npm', args, call);
    problem = ok ? undefined : `npm cannot fetch the packages: ${output.slice(0, MAX_PROBLEM_CHARS)}`;
    if (ok || signal.aborted) break;
  }
  return problem;
}
