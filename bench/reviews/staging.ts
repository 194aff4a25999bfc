import { execFile } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { BareRepository } from '../../test/support/github-lab/bare-repository.ts';
import { InputError } from './input-error.ts';
import type { ListedPull } from './pull-list.ts';

/** A listed pull request with the repository that has it; `base` is the merge base. */
export interface LocatedPull extends ListedPull {
  /** Position of its repository among those given. */
  readonly repoIndex: number;
  readonly objectsDir: string;
  readonly title: string;
}

/** `base` and `head` are commits of the staged repository. */
export interface StagedPull extends LocatedPull {
  readonly bareDir: string;
  /** Number of files at the head. */
  readonly files: number;
  /** Changed files that are not part of the pull request, because a partial clone lacks their contents. */
  readonly absent: readonly string[];
}

export const HEAD_BRANCH = 'change';

const IDENTITY = ['-c', 'user.name=Alice', '-c', 'user.email=alice@example.org'];

/** Finds the first of the repositories that has both commits. @throws InputError */
export async function locatePull(pull: ListedPull, repos: readonly string[]): Promise<LocatedPull> {
  for (const [repoIndex, repo] of repos.entries()) {
    const objectsDir = await gitIn(repo, 'rev-parse', '--path-format=absolute', '--git-path', 'objects');
    if (objectsDir === undefined) throw new InputError(`${repo} is no git repository: name one with --repo`);
    const commitOf = (name: string) => gitIn(repo, 'rev-parse', '--verify', '--end-of-options', `${name}^{commit}`);
    const [target, head] = [await commitOf(pull.base), await commitOf(pull.head)];
    if (target === undefined || head === undefined) continue;
    // A shallow clone may lack the history between them.
    const base = (await gitIn(repo, 'merge-base', target, head)) ?? target;
    if (base === head) throw new InputError(`${pull.name}: its base contains its head: name the base first`);
    const title = (await gitIn(repo, 'log', '-1', '--format=%s', head)) || pull.name;
    return { ...pull, base, head, repoIndex, objectsDir, title };
  }
  const fix = `fetch them, or add --repo with a clone of ${pull.origin ?? 'their repository'}`;
  throw new InputError(`${pull.name}: ${pull.base} and ${pull.head} are not both in ${repos.join(' or ')}: ${fix}`);
}

/**
 * Makes the two trees the only commits of a repository of the stand-in: the base on its default branch, the head on
 * `HEAD_BRANCH`. Objects are borrowed from the original, which is only read.
 */
export async function stagePull(pull: LocatedPull, bare: BareRepository): Promise<StagedPull> {
  await writeFile(join(bare.dir, 'objects/info/alternates'), `${pull.objectsDir}\n`);
  const trees = [`${pull.base}^{tree}`, `${pull.head}^{tree}`] as const;
  const lacking = await lackingPaths(bare, trees);
  const commit = async (tree: string, ...args: string[]) =>
    bare.text([...IDENTITY, 'commit-tree', await treeWithout(bare, tree, lacking), ...args]);
  const base = await commit(trees[0], '-m', 'Base');
  const head = await commit(trees[1], '-m', pull.title, '-p', base);
  await bare.git(['update-ref', `refs/heads/${bare.defaultBranch}`, base]);
  await bare.git(['update-ref', `refs/heads/${HEAD_BRANCH}`, head]);
  const changed = (await bare.text(['diff-tree', '-r', '--name-only', '-z', ...trees])).split('\0');
  const files = (await bare.text(['ls-tree', '-r', '--name-only', '-z', head])).split('\0').filter(Boolean).length;
  return { ...pull, base, head, bareDir: bare.dir, files, absent: changed.filter((path) => lacking.has(path)) };
}

async function lackingPaths(bare: BareRepository, trees: readonly string[]): Promise<ReadonlySet<string>> {
  const listed = await bare.text(['rev-list', '--objects', '--missing=print', '--quiet', ...trees]);
  const lacking = new Set(listed.split('\n').map((line) => line.slice(1)));
  const listings = await Promise.all(trees.map((tree) => bare.text(['ls-tree', '-r', '-z', tree])));
  const entries = listings.flatMap((listing) => [...listing.matchAll(/blob (\w+)\t([^\0]+)/g)]);
  return new Set(entries.filter(([, id = '']) => lacking.has(id)).map(([, , path = '']) => path));
}

async function treeWithout(bare: BareRepository, tree: string, paths: ReadonlySet<string>): Promise<string> {
  if (paths.size === 0) return tree;
  await bare.git(['read-tree', tree]);
  const input = [...paths].map((path) => `0 ${'0'.repeat(40)}\t${path}\0`).join('');
  await bare.git(['update-index', '-z', '--index-info'], { input });
  const rest = await bare.text(['write-tree']);
  await rm(join(bare.dir, 'index'));
  return rest;
}

/** Returns undefined if git fails. */
async function gitIn(repo: string, ...args: readonly string[]): Promise<string | undefined> {
  // A partial clone would download what it lacks.
  const env = { ...process.env, GIT_NO_LAZY_FETCH: '1' };
  return promisify(execFile)('git', ['-C', repo, ...args], { env }).then(
    ({ stdout }) => stdout.trim(),
    () => undefined,
  );
}
