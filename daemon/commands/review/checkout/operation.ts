import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import type { Checkout } from './checkout.ts';
import { commitEmptyTree, commitTree } from './snapshot.ts';

/** A git command that has applied existing commits to the checkout, and stopped before it committed the result. */
export interface Operation {
  readonly name: 'merge' | 'rebase' | 'cherry-pick' | 'revert';
  /** A commit with the files that git produces by itself, including conflict markers. */
  readonly result: string;
}

/** Repeats the operation in progress, if any, in the scratch repository. @throws MeshError `git-failed` */
export async function replayOperation(checkout: Checkout, head: string): Promise<Operation | undefined> {
  const has = (name: string) => existsSync(join(checkout.gitDir, name));
  if (has('MERGE_HEAD')) {
    let result = head;
    for (const other of readFileSync(join(checkout.gitDir, 'MERGE_HEAD'), 'utf8').match(/^[0-9a-f]+$/gm) ?? [])
      result = await commitTree(checkout, await mergeTrees(checkout, result, other), [result, other]);
    return { name: 'merge', result };
  }
  // Each of these commands prepares the message. REBASE_HEAD also exists after its commit has been made.
  if (!has('MERGE_MSG')) return undefined;
  const refs = [
    ['cherry-pick', 'CHERRY_PICK_HEAD'],
    ['revert', 'REVERT_HEAD'],
    ...(has('rebase-merge') ? [['rebase', 'REBASE_HEAD'] as const] : []),
  ] as const;
  for (const [name, ref] of refs) {
    const commit = await checkout.findCommit(ref);
    if (commit === undefined) continue;
    const parent = (await checkout.findCommit(`${commit}^`)) ?? (await commitEmptyTree(checkout));
    const [from, to] = name === 'revert' ? [commit, parent] : [parent, commit];
    // Two children of `from` have it as their merge base. `merge-tree --merge-base` requires git 2.40.
    const toChild = (sha: string) => commitTree(checkout, `${sha}^{tree}`, [from]);
    const tree = await mergeTrees(checkout, await toChild(head), await toChild(to));
    return { name, result: await commitTree(checkout, tree, [head]) };
  }
  return undefined;
}

async function mergeTrees(checkout: Checkout, ours: string, theirs: string): Promise<string> {
  const options = ['--write-tree', '--allow-unrelated-histories'];
  // Conflicts make git exit with 1, but it still prints the tree.
  const { stdout, problem } = await checkout.attempt(['merge-tree', ...options, ours, theirs]);
  const tree = /^[0-9a-f]{40,64}(?=\n)/.exec(stdout.toString())?.[0];
  if (tree !== undefined) return tree;
  const fix =
    'A review during a merge, rebase, cherry-pick or revert requires git 2.38 or later. Upgrade git, or finish the operation first.';
  throw new MeshError('git-failed', { what: 'merge-tree', problem }, { fix });
}
