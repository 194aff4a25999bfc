import { mkdir, rm } from 'node:fs/promises';
import { join, posix } from 'node:path';
import * as z from 'zod';
import { errorMessage, hasCode } from '#protocols/errors.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import type { Exclusions } from '#roles/ports/code/workspace.ts';
import type { Git } from '../git.ts';
import { toFileTree } from '../reader/blobs.ts';
import { splitSafePath } from '../safe-path.ts';
import { listCommitFiles } from '../shallow-clone.ts';
import { readKeyFiles } from './key-files.ts';
import { findLfsFiles, type LfsStore } from './lfs.ts';
import type { Origin, Submodule } from './origin.ts';

export const SubmodulesSchema = z.object({
  /** Changes with the commits that were checked out. */
  id: z.string(),
  /** Directories to overlay on the working tree. */
  folders: z.array(z.string()),
  /** Name what was skipped. */
  notes: z.array(z.string()),
  /** Paths of the excluded files that were removed. */
  hidden: z.array(z.string()),
  /** The path and the text of each file with keys. */
  keyFiles: z.array(z.tuple([z.string(), z.string()]).readonly()),
});
export type Submodules = z.infer<typeof SubmodulesSchema>;

/** A commit that may have submodules. */
export interface Superproject {
  readonly git: Git;
  readonly sha: string;
  readonly origin: Origin;
}

export interface SubmodulesPlan {
  /** Its content is replaced. */
  readonly dir: string;
  readonly lfs: LfsStore;
  readonly exclusions: Exclusions | undefined;
  readonly signal: AbortSignal;
}

interface Pending {
  readonly submodule: Submodule;
  /** Relative to the root of the outermost repository. */
  readonly path: string;
  readonly parent: Origin;
}

export const MAX_SUBMODULES = 20;

/** Checks out the submodules of a commit recursively, with their LFS content and without excluded files. */
export async function checkOutSubmodules(root: Superproject, plan: SubmodulesPlan): Promise<Submodules> {
  const queue = await listSubmodules(root, '');
  const files = join(plan.dir, 'files');
  const [commits, notes]: [string[], string[]] = [[], []];
  const contents: Pick<Submodules, 'hidden' | 'keyFiles'>[] = [];
  await rm(plan.dir, { recursive: true, force: true });
  for (const [index, pending] of queue.entries()) {
    const { path, submodule } = pending;
    if (index === MAX_SUBMODULES) {
      notes.push(`The submodules from ${path} on were skipped: the limit is ${MAX_SUBMODULES} submodules.`);
      break;
    }
    const gitDir = join(plan.dir, `git-${index}`);
    const result = await checkOutSubmodule(pending, { root: root.git, files, gitDir }, plan).catch(
      (error: unknown) => ({
        skipped: explainSkip(error, plan.signal),
      }),
    );
    if ('skipped' in result) notes.push(`The submodule ${path} was skipped: ${result.skipped}`);
    else {
      commits.push(`${path} ${submodule.sha}`);
      notes.push(...result.notes);
      contents.push(result);
      queue.push(...result.nested);
    }
  }
  return {
    id: commits.join(' '),
    folders: commits.length === 0 ? [] : [files],
    notes,
    hidden: contents.flatMap(({ hidden }) => hidden),
    keyFiles: contents.flatMap(({ keyFiles }) => keyFiles),
  };
}

async function checkOutSubmodule(
  { submodule, path, parent }: Pending,
  { root, files, gitDir }: { readonly root: Git; readonly files: string; readonly gitDir: string },
  { lfs, exclusions, signal }: SubmodulesPlan,
) {
  const workTree = join(files, ...splitSafePath(path));
  await mkdir(workTree, { recursive: true });
  const git = root.at({ gitDir, workTree });
  const origin = await parent.checkOutSubmodule(submodule, { git, gitDir }, signal);
  if ('skipped' in origin) return origin;
  const { sha } = submodule;
  const all = await listCommitFiles(sha, git);
  const hidden = new Set(await exclusions?.selectHidden(toFileTree(git, all, `${path}/`)));
  for (const each of hidden) await rm(join(files, each), { force: true });
  const visible = all.filter((file) => !hidden.has(`${path}/${file.path}`));
  const pointers = (await findLfsFiles(git, visible, signal)).map((file) => ({
    ...file,
    path: `${path}/${file.path}`,
  }));
  const { notes } = await lfs.writeFiles(pointers, origin, files, signal);
  const keyFiles = await readKeyFiles(toFileTree(git, visible, `${path}/`));
  return { notes, hidden: [...hidden], keyFiles, nested: await listSubmodules({ git, sha, origin }, path) };
}

/** Rethrows an error that is not a property of the submodule. */
function explainSkip(error: unknown, signal: AbortSignal): string {
  const codes = ['git-failed', 'workspace-full', 'path-outside'] as const;
  if (signal.aborted || isUnavailable(error) || !codes.some((code) => hasCode(error, code))) throw error;
  return errorMessage(error);
}

async function listSubmodules({ git, sha, origin }: Superproject, folder: string): Promise<Pending[]> {
  const { stdout } = await git.attempt(readGitmodulesArgs(sha));
  if (stdout === '') return [];
  const urls = parseSubmoduleUrls(stdout);
  return (await git.run(['ls-tree', '-r', '-z', sha])).split('\0').flatMap((line) => {
    const [, commit, path] = /^160000 commit ([0-9a-f]+)\t(.+)$/s.exec(line) ?? [];
    if (commit === undefined || path === undefined) return [];
    const submodule = { path, sha: commit, url: urls.get(path) ?? '' };
    return [{ submodule, path: posix.join(folder, path), parent: origin }];
  });
}

export function readGitmodulesArgs(revision: string): [string, ...string[]] {
  return ['config', '-z', '--no-includes', '--blob', `${revision}:.gitmodules`, '--list'];
}

/** Returns URLs by path, from the output of `readGitmodulesArgs`. */
export function parseSubmoduleUrls(output: string): ReadonlyMap<string, string> {
  const settings = new Map(output.split('\0').map((entry) => [entry.split('\n')[0] ?? '', entry.split('\n')[1] ?? '']));
  const paths = [...settings].filter(([key]) => key.endsWith('.path'));
  return new Map(paths.map(([key, path]) => [path, settings.get(key.replace(/path$/, 'url')) ?? '']));
}
