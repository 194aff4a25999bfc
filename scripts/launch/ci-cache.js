// Passes a built program from one job to the next, as an archive in the directory MINDMESH_CI_CACHE. The reviewed
// repository or another job may have written to that directory, so the archive is signed with the model's key: whoever
// can forge the signature already has that secret.
import { createHmac } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { interruption, log, run, unpack } from './processes.js';

/** A shorter key is a placeholder for a local model, and can be guessed. */
const MIN_KEY_CHARS = 20;
const MAX_ARCHIVE_BYTES = 512 * 1024 * 1024;
const ARCHIVE_NAME = /^program-[0-9a-f]{64}\.tar$/;

const directory = process.env.MINDMESH_CI_CACHE;
const { OPENAI_API_KEY, AI_API_KEY, ANTHROPIC_API_KEY } = process.env;
const key = [OPENAI_API_KEY, AI_API_KEY, ANTHROPIC_API_KEY].find((each = '') => each.length >= MIN_KEY_CHARS);

/**
 * Changes with the model's key, because a CI system does not replace an entry whose signature has become invalid.
 * @param {string} build
 */
export function createCiCacheKey(build) {
  return key && createHmac('sha256', key).update(`mindmesh cache key ${build}`).digest('hex').slice(0, 32);
}

/**
 * @param {string} build
 * @param {string} work
 * @returns {Promise<string | undefined>} the program's directory
 */
export async function restoreFromCiCache(build, work) {
  if (!directory || !key) return undefined;
  const [name] = listArchives(directory);
  if (name === undefined) return undefined;
  const file = join(directory, name);
  const archive = fs.statSync(file).size > MAX_ARCHIVE_BYTES ? undefined : fs.readFileSync(file);
  if (archive === undefined || nameArchive(key, build, archive) !== name) {
    log(`ignoring the program in ${directory}: it was not signed for these sources with this model key`);
    return undefined;
  }
  const program = join(work, 'program');
  fs.mkdirSync(program);
  await unpack(archive, program);
  log("restored the program from the CI's cache");
  return program;
}

/**
 * Replaces the archive. A failure is only logged, because it does not affect this job.
 * @param {string} build
 * @param {string} program a directory beside which a temporary file may be written
 */
export async function saveToCiCache(build, program) {
  if (!directory) return;
  if (!key) return log(`not caching the program: signing requires a model key of ${MIN_KEY_CHARS} characters or more`);
  try {
    const file = join(dirname(program), 'program.tar');
    const { status, stderr } = await run('tar', ['-c', '-f', file, '-C', program, '.']);
    if (status !== 0) throw new Error(stderr.trim());
    const archive = fs.readFileSync(file);
    fs.mkdirSync(directory, { recursive: true });
    for (const name of listArchives(directory)) fs.rmSync(join(directory, name));
    // A truncated file fails verification, so no rename is needed.
    fs.writeFileSync(join(directory, nameArchive(key, build, archive)), archive, { flag: 'wx' });
  } catch (error) {
    interruption.throwIfAborted();
    log(`cannot save the program in ${directory}: ${/** @type {Error} */ (error).message}`);
  }
}

/** @param {string} path */
function listArchives(path) {
  try {
    const files = fs.readdirSync(path, { withFileTypes: true }).filter((entry) => entry.isFile());
    return files.map(({ name }) => name).filter((name) => ARCHIVE_NAME.test(name));
  } catch {
    return []; // missing, or not a directory
  }
}

/**
 * The name is the signature.
 * @param {string} secret
 * @param {string} build
 * @param {Buffer} archive
 */
function nameArchive(secret, build, archive) {
  return `program-${createHmac('sha256', secret).update(`mindmesh program ${build}\0`).update(archive).digest('hex')}.tar`;
}
