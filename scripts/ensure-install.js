// ensure-install.js [DIRECTORY...]: installs the missing packages of the repository, and of directories with a lockfile.
// Plain JavaScript without packages, because nothing is installed yet, and the user's Node may be too old.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { explainFailedInstall, explainUnusableNode, findUnmet, WINDOWS_MESSAGE } from './install-state.js';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const LOCKFILE = 'package-lock.json';
const host = { platform: process.platform, arch: process.arch, libc: findLibc };

/** NODE_ENV=production would omit the dev dependencies, and `npm run --silent` would hide the reason for a failure. */
const CI_OPTIONS = ['--include=dev', '--include=optional', '--loglevel=error'];

let problem = host.platform === 'win32' ? WINDOWS_MESSAGE : explainUnusableNode();
for (const folder of ['', ...process.argv.slice(2)]) problem ??= ensureFolder(folder);
if (problem !== undefined) {
  // Standard output belongs to the script that follows (`npm start -- --json`).
  process.stderr.write(`${problem}\n`);
  process.exitCode = 1;
}

/**
 * @param {string} folder relative to the repository
 * @returns {string | undefined} the error message, if the next script cannot run
 */
function ensureFolder(folder) {
  const wanted = readLockfile(join(folder, LOCKFILE));
  if (wanted === undefined) return explainMissingLockfile(join(folder, LOCKFILE));
  const unmet = findUnmetOnDisk(folder, wanted);
  return unmet.length === 0 ? undefined : install(folder, unmet);
}

/** @param {string} path */
function explainMissingLockfile(path) {
  return `mindmesh: ${path} is missing or damaged; restore it with \`git checkout ${path}\`.`;
}

/**
 * @param {string} folder
 * @param {import('./install-state.js').Lockfile} wanted
 */
function findUnmetOnDisk(folder, wanted) {
  const installed = readLockfile(join(folder, 'node_modules', '.package-lock.json'));
  const unmet = findUnmet(wanted, installed, host);
  if (unmet.length > 0 || installed === undefined) return unmet;
  return Object.keys(installed.packages).filter(
    (path) => wanted.packages[path] !== undefined && !existsSync(join(root, folder, path, 'package.json')),
  );
}

/**
 * @param {string} path relative to the repository
 * @returns {import('./install-state.js').Lockfile | undefined}
 */
function readLockfile(path) {
  try {
    const lockfile = JSON.parse(readFileSync(join(root, path), 'utf8'));
    return typeof lockfile?.packages === 'object' ? lockfile : undefined;
  } catch {
    return undefined; // missing or unreadable
  }
}

/**
 * @param {string} folder
 * @param {string[]} unmet
 * @returns {string | undefined}
 */
function install(folder, unmet) {
  const fresh = !existsSync(join(root, folder, 'node_modules'));
  const why = fresh ? 'first start' : `package-lock.json changed, ${unmet.length} to install, such as ${unmet[0]}`;
  const what = folder === '' ? 'packages' : `the packages of ${folder}/`;
  process.stderr.write(`mindmesh: installing ${what} with npm ci (${why}); this takes a minute or two ...\n`);
  const { command, args } = findNpm();
  const result = spawnSync(command, [...args, 'ci', ...CI_OPTIONS], {
    cwd: join(root, folder),
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
  });
  if (result.status === 0) return undefined;
  const output = `${result.stdout ?? ''}${result.stderr ?? ''}`;
  process.stderr.write(output);
  const missingNpm = /** @type {NodeJS.ErrnoException | undefined} */ (result.error)?.code === 'ENOENT';
  return explainFailedInstall({ missingNpm, output, status: result.status });
}

/** Returns the npm that runs this script, with its Node, or the npm in PATH if the script was started directly. */
function findNpm() {
  const cli = process.env.npm_execpath;
  if (cli === undefined || !basename(cli).startsWith('npm-cli') || !existsSync(cli))
    return { command: 'npm', args: [] };
  return { command: process.env.npm_node_execpath ?? process.execPath, args: [cli] };
}

/** @returns {string | undefined} */
function findLibc() {
  if (process.platform !== 'linux') return undefined;
  const report = /** @type {{ header: { glibcVersionRuntime?: string } }} */ (process.report.getReport());
  return report.header.glibcVersionRuntime === undefined ? 'musl' : 'glibc';
}
