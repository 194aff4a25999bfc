import * as fs from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { dirname, isAbsolute, join, resolve, sep } from 'node:path';
import { isComplete, writeFileList } from './file-list.js';
import { LaunchError, log } from './processes.js';

/** Number of programs to keep, up to 190 MB each. */
const KEPT = 3;
/** A program or a partial directory that was touched more recently may belong to a running job. */
const IN_USE_MS = 60 * 60 * 1000;
/** Containers may share the cache, but not their process ids. */
const PART_PREFIX = `part-${hostname()}-`;

/**
 * Returns the first cache directory that neither another user nor the reviewed repository can have written to.
 * Pipelines often set XDG_CACHE_HOME to a directory of the checkout, because GitLab caches nothing else.
 */
export function openCache() {
  const { XDG_CACHE_HOME, HOME } = process.env;
  const homes = [XDG_CACHE_HOME, HOME && join(HOME, '.cache'), join(tmpdir(), `mindmesh-${process.getuid?.()}`)];
  const checkouts = findCheckouts();
  for (const home of homes) {
    if (!home || !isAbsolute(home)) continue;
    const cache = join(home, 'mindmesh/programs');
    const problem = isInside(cache, checkouts) ? 'it is inside the checkout' : createPrivately(cache);
    if (problem === undefined) return cache;
    log(`not using ${cache}: ${problem}`);
  }
  throw new LaunchError('no cache directory is usable. Set XDG_CACHE_HOME to your own directory outside the checkout.');
}

function findCheckouts() {
  const repositories = listAncestors(process.cwd()).filter((path) => fs.existsSync(join(path, '.git')));
  const workspaces = [process.env.CI_PROJECT_DIR, process.env.GITHUB_WORKSPACE];
  return [...repositories, ...workspaces].flatMap((path) => (path && fs.existsSync(path) ? fs.realpathSync(path) : []));
}

/**
 * Tests every ancestor, because a symbolic link may lead into the checkout, or out of it.
 * @param {string} path
 * @param {string[]} checkouts
 */
function isInside(path, checkouts) {
  return listAncestors(resolve(path))
    .filter((each) => fs.existsSync(each))
    .some((each) => checkouts.some((checkout) => `${fs.realpathSync(each)}${sep}`.startsWith(`${checkout}${sep}`)));
}

/**
 * @param {string} path
 * @returns {string[]} including the path itself
 */
function listAncestors(path) {
  return dirname(path) === path ? [path] : [path, ...listAncestors(dirname(path))];
}

/**
 * @param {string} cache
 * @returns {string | undefined} the reason why the directory is unusable
 */
function createPrivately(cache) {
  try {
    fs.mkdirSync(cache, { recursive: true, mode: 0o700 });
    fs.accessSync(cache, fs.constants.W_OK);
  } catch (error) {
    return /** @type {Error} */ (error).message;
  }
  const shared = listAncestors(cache).slice(0, 3).find(isShared);
  return shared && `another user can write to ${shared}`;
}

/** @param {string} path */
function isShared(path) {
  const { uid, mode } = fs.statSync(path);
  const isOwn = (/** @type {number} */ owner) => owner === 0 || owner === process.getuid?.();
  return !isOwn(uid) || !isOwn(fs.lstatSync(path).uid) || (mode & 0o002) !== 0;
}

/**
 * Returns the directory of a completely installed program, and marks it as used.
 * @param {string} cache
 * @param {string} name
 */
export function findProgram(cache, name) {
  const program = join(cache, name);
  if (!fs.existsSync(program)) return undefined;
  if (!isComplete(program)) return void log(`not using ${program}: some of its files are missing or damaged`);
  fs.utimesSync(program, new Date(), new Date());
  return program;
}

/**
 * Installs a program with one rename, so that it is complete or absent. Concurrent jobs need no lock: each does the
 * work, and the first result is kept.
 * @param {string} cache
 * @param {string} name
 * @param {(work: string) => Promise<string | undefined>} create returns a directory below `work`, if it has a program
 */
export async function installProgram(cache, name, create) {
  removeUnused(cache);
  const work = createPart(cache);
  try {
    const created = await create(work);
    if (created === undefined) return undefined;
    writeFileList(created);
    publish(created, cache, name);
    return findProgram(cache, name);
  } finally {
    fs.rmSync(work, { recursive: true, force: true, maxRetries: 3 });
  }
}

/**
 * @param {string} created
 * @param {string} cache
 * @param {string} name
 */
function publish(created, cache, name) {
  const program = join(cache, name);
  if (fs.existsSync(program) && !isComplete(program)) remove(cache, name);
  try {
    fs.renameSync(created, program);
  } catch (error) {
    // Another job may have been faster.
    if (!isComplete(program)) throw error;
  }
}

/** @param {string} cache */
function createPart(cache) {
  return fs.mkdtempSync(join(cache, `${PART_PREFIX}${process.pid}-`));
}

/**
 * Removes what killed processes left, and the least recently used programs, to leave space for one more.
 * @param {string} cache
 */
function removeUnused(cache) {
  const entries = fs
    .readdirSync(cache)
    .map((name) => ({ name, at: fs.statSync(join(cache, name), { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .sort((a, b) => b.at - a.at);
  const kept = entries.filter(({ name }) => !name.startsWith('part-')).slice(0, KEPT - 1);
  for (const entry of entries) {
    const isIdle = Date.now() - entry.at > IN_USE_MS;
    if (isAbandoned(entry.name) || (isIdle && !kept.includes(entry))) remove(cache, entry.name);
  }
}

/** @param {string} name */
function isAbandoned(name) {
  if (!name.startsWith(PART_PREFIX)) return false;
  try {
    return !process.kill(Number.parseInt(name.slice(PART_PREFIX.length), 10), 0);
  } catch (error) {
    return /** @type {NodeJS.ErrnoException} */ (error).code === 'ESRCH';
  }
}

/**
 * Renames first, so that no job finds half a program.
 * @param {string} cache
 * @param {string} name
 */
function remove(cache, name) {
  const part = createPart(cache);
  try {
    fs.renameSync(join(cache, name), part);
  } catch {
    // Another job was faster.
  }
  fs.rmSync(part, { recursive: true, force: true, maxRetries: 3 });
}
