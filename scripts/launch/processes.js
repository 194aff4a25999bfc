import { spawn } from 'node:child_process';

/** An expected failure, whose message includes the fix. */
export class LaunchError extends Error {}

const controller = new AbortController();
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(name, () => controller.abort(name));

/** Aborted with the name of a signal, so that partial files are removed before the process ends. */
export const interruption = controller.signal;

/** The variables that a program needs to start, and none of the caller's secrets. */
export const BARE_ENV = { PATH: process.env.PATH, LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH };

/**
 * Standard output belongs to the result.
 * @param {string} message
 */
export function log(message) {
  process.stderr.write(`mindmesh: ${message}\n`);
}

/**
 * @typedef {object} Outcome
 * @property {number | null} status
 * @property {boolean} isMissing whether the program is not installed
 * @property {string} stdout
 * @property {string} stderr
 */

/**
 * Runs a program to its end.
 * @param {string} command
 * @param {string[]} args
 * @param {{ cwd?: string, env?: NodeJS.ProcessEnv, input?: string | Buffer }} [options]
 * @returns {Promise<Outcome>}
 * @throws if this process was interrupted
 */
export async function run(command, args, { input, ...options } = {}) {
  interruption.throwIfAborted();
  const child = spawn(command, args, { ...options, signal: interruption });
  const outcome = { isMissing: false, stdout: '', stderr: '' };
  child.on('error', (/** @type {NodeJS.ErrnoException} */ error) => {
    outcome.isMissing = error.code === 'ENOENT';
    outcome.stderr += error.message;
  });
  for (const name of /** @type {const} */ (['stdout', 'stderr'])) {
    child[name].setEncoding('utf8').on('data', (text) => {
      outcome[name] += text;
    });
  }
  // A program that ends without reading its input reports the reason itself.
  child.stdin.on('error', () => {}).end(input);
  const status = await new Promise((resolve) => child.once('close', resolve));
  interruption.throwIfAborted();
  return { ...outcome, status };
}

/**
 * @param {Buffer} archive
 * @param {string} directory
 * @param {string[]} [options] of tar
 */
export async function unpack(archive, directory, options = []) {
  const args = ['-x', '--no-same-owner', ...options, '-f', '-', '-C', directory];
  const { status, stderr } = await run('tar', args, { input: archive });
  if (status === 0) return;
  throw new LaunchError(`cannot unpack to ${directory}, which requires tar, gzip and 200 MB: ${stderr.trim()}`);
}
