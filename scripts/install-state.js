// Plain JavaScript without packages: this runs before anything is installed, also on a Node that is too old.

/** The oldest Node that runs the source and the bundle: `engines` in package.json. */
export const OLDEST_NODE_MAJOR = 26;

const INSTALL_NODE = `install Node ${OLDEST_NODE_MAJOR} from https://nodejs.org or with your version manager, and run the command again`;

/**
 * A node listens on a Unix socket, and the installed command is a shell script. `os` in package.json repeats the advice
 * as an entry that matches no system: npm prints that field before it installs anything, and npm 12 runs no script.
 */
export const WINDOWS_MESSAGE =
  'mindmesh does not run directly on Windows. Install WSL with `wsl --install`, then install Node and mindmesh inside it: https://learn.microsoft.com/windows/wsl/install';

/**
 * One package in a lockfile of version 3.
 * @typedef {object} LockEntry
 * @property {string} [version]
 * @property {boolean} [optional]
 * @property {string | string[]} [os]
 * @property {string | string[]} [cpu]
 * @property {string | string[]} [libc]
 * @property {Record<string, string>} [dependencies]
 * @property {Record<string, string>} [devDependencies]
 * @property {Record<string, string>} [optionalDependencies]
 * @property {Record<string, string>} [peerDependencies]
 * @property {Record<string, { optional?: boolean }>} [peerDependenciesMeta]
 */

/**
 * The parts of package-lock.json and node_modules/.package-lock.json that matter here.
 * Keys of `packages` are paths such as `node_modules/zod`; the key `''` is the project itself.
 * @typedef {{ packages: Record<string, LockEntry> }} Lockfile
 */

/**
 * The platform that the packages run on. `libc` is called only for a package that specifies one, because it is slow.
 * @typedef {{ platform: string, arch: string, libc: () => string | undefined }} Host
 */

/**
 * Returns the paths of packages that the lockfile requires on this host and that are missing or have another version.
 * Ignores optional packages for other platforms, and optional ones without a platform, which npm may skip.
 * @param {Lockfile} wanted
 * @param {Lockfile | undefined} installed
 * @param {Host} host
 * @returns {string[]}
 */
export function findUnmet(wanted, installed, host) {
  return Object.entries(wanted.packages)
    .filter(([path, entry]) => path.startsWith('node_modules/') && isUnmet(entry, installed?.packages[path], host))
    .map(([path]) => path);
}

/**
 * @param {LockEntry} wanted
 * @param {LockEntry | undefined} installed
 * @param {Host} host
 */
function isUnmet(wanted, installed, host) {
  return installed === undefined ? isRequired(wanted, host) : installed.version !== wanted.version;
}

/**
 * @param {LockEntry} entry
 * @param {Host} host
 */
function isRequired(entry, host) {
  if (entry.optional !== true) return true;
  return (entry.os !== undefined || entry.cpu !== undefined) && fitsHost(entry, host);
}

/**
 * npm's rule for `os`, `cpu` and `libc`: a list of names, or of names to avoid, each with a leading `!`.
 * @param {LockEntry} entry
 * @param {Host} host
 * @returns {boolean}
 */
export function fitsHost(entry, host) {
  if (!allows(entry.os, host.platform) || !allows(entry.cpu, host.arch)) return false;
  return entry.libc === undefined || allows(entry.libc, host.libc() ?? '');
}

/**
 * @param {string | string[] | undefined} names
 * @param {string} actual
 */
function allows(names, actual) {
  const list = names === undefined ? [] : [names].flat();
  if (list.includes(`!${actual}`)) return false;
  const named = list.filter((name) => !name.startsWith('!'));
  return named.length === 0 || named.includes('any') || named.includes(actual);
}

/**
 * Returns the error message for a Node that cannot run the sources of mindmesh, or undefined if it can.
 * @param {string} version such as `24.20.0`
 * @param {boolean} hasTypeScript some distributions build Node without it
 * @returns {string | undefined}
 */
export function explainUnusableNode(version = process.versions.node, hasTypeScript = !!process.features.typescript) {
  if (Number.parseInt(version, 10) < OLDEST_NODE_MAJOR) return explainOldNode(version);
  if (hasTypeScript) return undefined;
  return `mindmesh needs a Node that runs TypeScript, and this Node ${version} does not; ${INSTALL_NODE}.`;
}

/** @param {string} version */
export function explainOldNode(version) {
  return `mindmesh needs Node ${OLDEST_NODE_MAJOR} or newer, and this is Node ${version}; ${INSTALL_NODE}.`;
}

const UNREACHABLE =
  /\b(ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ENETUNREACH|EHOSTUNREACH|ERR_SOCKET_TIMEOUT)\b/;

/** The first match wins. npm's own output is printed above the message. */
const INSTALL_FAILURES = [
  {
    sign: UNREACHABLE,
    text: 'the npm registry cannot be reached from here; connect this machine, or configure a mirror or proxy with `npm config set registry|proxy URL`, and run the command again.',
  },
  {
    sign: /\bE(40[1347]|429|5\d\d)\b/,
    text: 'the npm registry did not serve a package; check that `npm config get registry` names a working mirror of npmjs.org that accepts your token, and run the command again.',
  },
  { sign: /\bENOSPC\b/, text: 'the disk is full; free about 1 GB and run the command again.' },
  {
    sign: /\b(EACCES|EPERM|EBUSY)\b/,
    text: 'node_modules cannot be replaced; close the programs that use it, check that you own it, then run `npm ci`.',
  },
  {
    sign: /\b(EUSAGE|EINTEGRITY)\b/,
    text: 'package-lock.json does not match package.json or the registry; run `git status`, restore both files, then run `npm ci`.',
  },
];

/**
 * Explains in one sentence why `npm ci` failed and what to do.
 * @param {{ missingNpm: boolean, output: string, status: number | null }} outcome
 * @returns {string}
 */
export function explainFailedInstall({ missingNpm, output, status }) {
  if (missingNpm) return 'mindmesh: npm was not found; it comes with Node: install both from https://nodejs.org.';
  const known = INSTALL_FAILURES.find(({ sign }) => sign.test(output));
  if (known !== undefined) return `mindmesh: the packages could not be installed: ${known.text}`;
  const end = status === null ? 'was stopped' : `ended with exit code ${status}`;
  return `mindmesh: the packages could not be installed: npm ci ${end}; its output is above; correct what it reports, and run the command again.`;
}
