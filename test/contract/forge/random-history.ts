import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BareRepository, Files } from '../../support/github-lab/bare-repository.ts';
import { git } from '../../support/github-lab/git.ts';

type Texts = Readonly<Record<string, string>>;

export interface RandomHistory {
  readonly start: Files;
  /** The commits of a pull request. The first one can be picked, because no other one touches its file. */
  readonly commits: readonly Files[];
  /** A commit after the merge. */
  readonly later: Files;
}

const LINES = 24;

/** Draws edits, additions, deletions, and renames of files and directories, all below `root`. */
export function drawHistory(root: string, random: () => number): RandomHistory {
  const below = (limit: number) => Math.floor(random() * limit);
  const createText = (name: string) => Array.from({ length: LINES }, (_, i) => `${root} ${name} ${i}\n`).join('');
  const names = ['lib/a', 'lib/b', 'lib/c', 'app/d', 'app/e', 'app/f'];
  const start: Texts = Object.fromEntries(names.map((name) => [`${root}/${name}`, createText(name)]));
  let texts = start;
  let count = 0;
  const drawCommit = (kinds: readonly ('edit' | 'add' | 'delete' | 'rename' | 'move-directory')[]): Files => {
    const entries = Object.entries(texts);
    const [path = '', text = ''] = entries[below(entries.length)] ?? [];
    const directory = path.slice(0, path.lastIndexOf('/') + 1);
    const name = `new${count++}`;
    const moves = entries
      .filter(([each]) => each.startsWith(directory))
      .map(([each, content]) => ({ [each]: null, [each.replace(directory, `${root}/${name}/`)]: content }));
    const files: Record<string, string | null> = {
      edit: { [path]: text.split('\n').with(below(LINES), name).join('\n') },
      add: { [directory + name]: createText(name) },
      delete: { [path]: null },
      rename: { [path]: null, [directory + name]: text },
      'move-directory': Object.assign({}, ...moves),
    }[kinds[below(kinds.length)] ?? 'edit'];
    const remaining = Object.entries({ ...texts, ...files }).filter(([, content]) => content !== null);
    texts = Object.fromEntries(remaining) as Texts;
    return files;
  };
  const rest = Array.from({ length: 1 + below(3) }, () => drawCommit(['edit', 'edit', 'add', 'delete', 'rename']));
  const later = drawCommit(['edit', 'edit', 'rename', 'move-directory']);
  return { start, commits: [{ [`${root}/hotfix`]: 'fixed\n' }, ...rest], later };
}

/** Returns the tree that `git revert` of `before..commit` gives on `main`, or undefined for a conflict. */
export async function revertWithGit(bare: BareRepository, before: string, commit: string): Promise<string | undefined> {
  const dir = await mkdtemp(join(tmpdir(), 'git-revert-'));
  const env = { GIT_AUTHOR_NAME: 'a', GIT_COMMITTER_NAME: 'a', EMAIL: 'a@example.test' };
  const run = async (...args: string[]) => String(await git(join(dir, '.git'), ['-C', dir, ...args], { env })).trim();
  try {
    await run('init', '--quiet');
    await run('fetch', '--quiet', bare.dir, 'main');
    await run('checkout', '--quiet', 'FETCH_HEAD');
    const change = await run('commit-tree', `${commit}^{tree}`, '-p', before, '-m', 'The change');
    const failure = await run('revert', '--no-commit', change).then(() => undefined, String);
    if (failure === undefined) return await run('write-tree');
    if (failure.includes('could not revert')) return undefined;
    throw new Error(failure);
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}
