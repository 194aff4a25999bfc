import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import { gitTimeoutError } from '#roles/policy/failure.ts';
import type { Clone } from '#roles/ports/forge/clones.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { Git, type GitCredential, REMOTE_COMMANDS } from '../git.ts';
import { measureBytes } from '../measure-bytes.ts';
import { readBlobs } from '../reader/blobs.ts';
import type { TreeFile } from '../shallow-clone.ts';
import { withWatchdog } from '../watchdog.ts';

export interface ScratchCloneOptions {
  /** Directory of the clone. Existing content is deleted. */
  readonly dir: string;
  readonly repository: string;
  readonly url: string;
  readonly credential: GitCredential | undefined;
  readonly diskBytes: number;
  readonly timeMs: number;
}

/** A partial clone without files and index, so that no `.gitattributes` of the repository is ever in effect. */
export interface ScratchClone extends Clone {
  /** Returns the contents of fetched files by path. */
  read(files: readonly TreeFile[]): Promise<ReadonlyMap<string, Buffer>>;
}

/** A small pack can hold a huge file; git exits rather than unpack it. */
const ENV = { GIT_ALLOC_LIMIT: '256m' };

/**
 * Runs work in a temporary clone, which is deleted afterwards.
 * @throws MeshError `git-failed`, also at the time limit, or `workspace-full` at the disk limit
 */
export async function withScratchClone<T>(
  options: ScratchCloneOptions,
  clock: Pick<Runtime, 'after'>,
  callerSignal: AbortSignal,
  work: (clone: ScratchClone) => Promise<T>,
): Promise<T> {
  const { dir, url, credential, diskBytes, timeMs } = options;
  const clear = () => rm(dir, { recursive: true, force: true, maxRetries: 3 });
  const [home, workTree, gitDir] = [join(dir, 'home'), join(dir, 'tree'), join(dir, 'git')];
  const git = new Git({ home, gitDir, workTree, protocol: url.startsWith('http://') ? 'http' : 'https' });
  const checkSize = async () => {
    if ((await measureBytes(join(gitDir, 'objects'))) > diskBytes) throw tooLargeError(options);
  };
  let lastCommand = 'init';
  const limits = { timeMs, late: () => timeoutError(lastCommand, timeMs), checkSize };
  return withWatchdog(limits, clock, callerSignal, async (signal) => {
    // Any command may fetch missing objects, so each gets the credential.
    const run: ScratchClone['run'] = (args, input = '') => {
      [lastCommand] = args;
      return git.run(args, { credential, signal, input, env: ENV });
    };
    const attempt: ScratchClone['attempt'] = (args) => {
      [lastCommand] = args;
      return git.attempt(args, { credential, signal, env: ENV });
    };
    const fetch: ScratchClone['fetch'] = async (ids, ...extraArgs) => {
      const baseArgs = ['--quiet', '--no-tags', '--no-write-fetch-head', '--no-recurse-submodules'];
      await run(['fetch', ...baseArgs, ...extraArgs, '--stdin', 'origin'], ids.map((id) => `${id}\n`).join(''));
      await checkSize();
    };
    await clear();
    for (const each of [home, workTree]) await mkdir(each, { recursive: true, mode: 0o700 });
    await run(['init', '--quiet', '--template=']);
    await run(['config', 'remote.origin.url', url]);
    // Otherwise the server omits the files of commits that we already have, although we fetched them without files.
    await run(['config', 'fetch.negotiationAlgorithm', 'noop']);
    return work({ run, attempt, fetch, read: (files) => readBlobs(git, files, signal) });
  }).finally(clear);
}

function tooLargeError({ repository, diskBytes }: ScratchCloneOptions): MeshError {
  const problem = `computing the diff needs more than ${diskBytes} bytes`;
  const fix = 'Split the change into smaller ones. This limit is not configurable.';
  return new MeshError('workspace-full', { repository, problem }, { fix });
}

/** A slow local command is no outage: it counts as an attempt, so that one change cannot pause all other reviews. */
function timeoutError(what: string, timeMs: number): MeshError {
  if (REMOTE_COMMANDS.includes(what)) return gitTimeoutError(what, timeMs);
  const fix = 'The command is retried. If this persists, check the load of this node, or split the change.';
  return new MeshError('git-failed', { what, problem: `timed out after ${timeMs / 1_000} s` }, { fix });
}
