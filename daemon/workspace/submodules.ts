import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import * as z from 'zod';
import { parseJson } from '../../lib/json.ts';
import { errorMessage, hasCode } from '../../protocols/errors.ts';
import { isUnavailable } from '../../roles/policy/failure.ts';
import { Git } from './git.ts';
import { splitSafePath } from './safe-path.ts';
import { checkOut } from './shallow-clone.ts';
import type { WorkspaceBounds } from './workspace-bounds.ts';

const SubmodulesSchema = z.object({
  /** Changes with the commits that were fetched. */
  id: z.string(),
  /** Directories to overlay on the working tree. */
  folders: z.array(z.string()),
  lacking: z.array(z.string()),
  problems: z.array(z.string()),
});
export type Submodules = z.infer<typeof SubmodulesSchema>;

export interface Superproject {
  /** Directory of the workspace. */
  readonly dir: string;
  readonly git: Git;
  readonly url: string;
  readonly repository: string;
  readonly sha: string;
  readonly bounds: WorkspaceBounds;
}

export const MAX_SUBMODULES = 20;

/**
 * Fetches the submodules of a commit recursively, once per workspace. Only public ones on the same forge are fetched:
 * with the node's credentials, anyone who can push to one repository could read all the others.
 */
export async function fetchSubmodules(root: Superproject, signal: AbortSignal): Promise<Submodules> {
  const dir = join(root.dir, 'submodules');
  const record = join(dir, 'state.json');
  const known = SubmodulesSchema.safeParse(parseJson(await readFile(record, 'utf8').catch(() => ''))).data;
  if (known !== undefined) return known;
  const queue = await listSubmodules(root, '');
  const result: Submodules = { id: '', folders: [], lacking: [], problems: [] };
  if (queue.length === 0) return result;
  await rm(dir, { recursive: true, force: true });
  await mkdir(join(dir, 'files'), { recursive: true, mode: 0o700 });
  const forge = root.url.slice(0, -`${root.repository}.git`.length);
  const leaveOut = (path: string, why: string) => result.problems.push(`The submodule ${path} was skipped: ${why}`);
  for (const [index, { path, sha, address, parent }] of queue.entries()) {
    const repository = resolveRepository(address, parent, forge);
    if (index >= MAX_SUBMODULES) leaveOut(path, `at most ${MAX_SUBMODULES} submodules are fetched.`);
    else if (repository === undefined) leaveOut(path, `it is not hosted on ${new URL(forge).host}.`);
    else {
      try {
        const workTree = join(dir, 'files', ...splitSafePath(path));
        await mkdir(workTree, { recursive: true });
        const protocol = forge.startsWith('http://') ? 'http' : 'https';
        const git = new Git({ home: join(root.dir, 'home'), gitDir: join(dir, `git-${index}`), workTree, protocol });
        await git.run(['init', '--quiet'], { signal });
        await checkOut(
          { repository, url: `${forge}${repository}.git`, ref: sha, credential: undefined },
          git,
          root.bounds,
          signal,
        );
        queue.push(...(await listSubmodules({ git, sha, repository }, path)));
        Object.assign(result, { id: `${result.id} ${path} ${sha}`, folders: [join(dir, 'files')] });
      } catch (error) {
        if (
          signal.aborted ||
          isUnavailable(error) ||
          !(['git-failed', 'workspace-full', 'path-outside'] as const).some((code) => hasCode(error, code))
        )
          throw error;
        leaveOut(path, `only public submodules are fetched, and ${errorMessage(error)}`);
      }
    }
  }
  await writeFile(record, JSON.stringify(result));
  return result;
}

async function listSubmodules(
  { git, sha, repository }: Pick<Superproject, 'git' | 'sha' | 'repository'>,
  folder: string,
) {
  const { stdout } = await git.attempt(['config', '-z', '--no-includes', '--blob', `${sha}:.gitmodules`, '--list']);
  if (stdout === '') return [];
  const settings = new Map(stdout.split('\0').map((entry) => [entry.split('\n')[0] ?? '', entry.split('\n')[1] ?? '']));
  return (await git.run(['ls-tree', '-r', '-z', sha])).split('\0').flatMap((line) => {
    const [, commit, path] = /^160000 commit ([0-9a-f]+)\t(.+)$/s.exec(line) ?? [];
    if (commit === undefined || path === undefined) return [];
    const name = [...settings].find(([key, value]) => key.endsWith('.path') && value === path)?.[0] ?? '';
    const address = settings.get(name.replace(/path$/, 'url')) ?? '';
    return [{ path: folder === '' ? path : `${folder}/${path}`, sha: commit, address, parent: repository }];
  });
}

/** Returns the repository that a relative, HTTP or SSH URL names; undefined if it is not on the forge. */
function resolveRepository(address: string, parent: string, forge: string): string | undefined {
  const url = URL.parse(address.replace(/^([\w.-]+@[\w.-]+):\/?/, 'ssh://$1/'));
  const { hostname, pathname } = new URL(forge);
  const absolute = url?.hostname === hostname ? url.pathname.replace(pathname, '') : '';
  const name = (/^\.\.?\//.test(address) ? posix.join(parent, address) : absolute).replace(/^\/|(?:\.git)?\/?$/g, '');
  return /^\w[\w.-]*(?:\/(?!\.\.?(?:\/|$))[\w.-]+)+$/.test(name) ? name : undefined;
}
