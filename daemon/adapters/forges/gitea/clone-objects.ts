import { hasCode, MeshError } from '#protocols/errors.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import type { Clone } from '#roles/ports/forge/clones.ts';
import type { GitObjects, ListedCommit, NewCommit, TreeEntry } from '../shared/branches/git-objects.ts';

/** How many commits below a tip are searched for an earlier commit. */
const MAX_DEPTH = 1_000;
const NO_OBJECT = '0'.repeat(40);
const PUSH_REFUSED = /failed to push some refs|returned error: 403/;

/** Builds commits in a blobless clone, and pushes them. */
export class CloneObjects implements GitObjects {
  readonly #clone: Clone;
  readonly #fetched = new Set<string>();
  /** The parents of the commits that only this clone has. */
  readonly #written = new Map<string, readonly string[]>();

  constructor(clone: Clone) {
    this.#clone = clone;
  }

  async writeTree(parent: string, entries: readonly TreeEntry[]): Promise<string> {
    await this.#fetch(parent);
    await this.#clone.run(['read-tree', parent]);
    const changes: string[] = [];
    for (const { path, mode, content, sha } of entries) {
      if (path.includes('\0')) throw invalidPathError(path);
      const id = content === undefined ? sha : await this.#writeObject('blob', content);
      changes.push(id ? `${mode} ${id}\t${path}\0` : `0 ${NO_OBJECT}\t${path}\0`);
    }
    await this.#clone.run(['update-index', '-z', '--index-info'], changes.join(''));
    const tree = (await this.#clone.run(['write-tree', '--missing-ok'])).trim();
    // Git skips a path like `.git/config` without failing.
    const files = new Set((await this.#clone.run(['ls-tree', '-r', '-z', '--name-only', tree])).split('\0'));
    const skipped = entries.find(({ path, sha }) => sha !== null && !files.has(path));
    if (skipped !== undefined) throw invalidPathError(skipped.path);
    return tree;
  }

  async writeCommit({ message, tree, parents, author }: NewCommit): ReturnType<GitObjects['writeCommit']> {
    if (author === undefined)
      throw new MeshError('effect-invalid', { kind: 'branch', problem: 'the commit has no author' });
    for (const parent of parents) await this.#fetch(parent);
    const [name, email] = [author.name, author.email].map((text) => text.replaceAll(/[<>\n\0]/g, ''));
    const identity = `${name} <${email}> ${Math.floor(Date.parse(author.date) / 1_000)} +0000`;
    const header = [
      `tree ${tree}`,
      ...parents.map((sha) => `parent ${sha}`),
      `author ${identity}`,
      `committer ${identity}`,
    ];
    const sha = await this.#writeObject('commit', `${header.join('\n')}\n\n${message.replaceAll('\0', '')}\n`);
    this.#written.set(sha, parents);
    return { sha, author };
  }

  async listCommitsSince(base: string, tip: string): Promise<readonly ListedCommit[]> {
    await this.#fetchHistory(tip);
    const log = await this.#clone.run(['log', '-z', '--reverse', '--format=%H %T %P%n%B', tip, `^${base}`]);
    return [...log.matchAll(/(\w+) (\w+) (.*)\n([^\0]*)/g)].map(
      ([, sha = '', tree = '', parents = '', message = '']) => ({
        sha,
        commit: { message, tree: { sha: tree } },
        parents: parents.split(' ').map((parent) => ({ sha: parent })),
      }),
    );
  }

  async tip(branch: string): Promise<string | undefined> {
    const ref = `refs/heads/${branch}`;
    const lines = (await this.#clone.run(['ls-remote', '--heads', 'origin', ref])).split('\n');
    return lines.find((line) => line.endsWith(`\t${ref}`))?.split('\t')[0];
  }

  async isAncestor(sha: string, tip: string): Promise<boolean> {
    const known = this.#written.get(tip) ?? [tip];
    if (known.includes(sha)) return true;
    await this.#fetchHistory(...known);
    return (await this.#clone.run(['rev-list', tip])).includes(sha);
  }

  createBranch(branch: string, sha: string): Promise<void> {
    return this.#push(branch, sha, '');
  }

  async moveBranch(branch: string, sha: string, from: string): Promise<void> {
    // The lease would allow a push that drops commits.
    if (!(await this.isAncestor(from, sha)))
      throw refusedPushError(
        branch,
        `${sha} does not descend from ${from}`,
        'Nothing was overwritten. Review the new commits on the branch.',
      );
    await this.#push(branch, sha, from);
  }

  withClone<T>(work: (clone: Clone) => Promise<T>): Promise<T> {
    return work(this.#clone);
  }

  /** @param from the tip that the branch must have; empty if it must not exist */
  async #push(branch: string, sha: string, from: string): Promise<void> {
    const ref = `refs/heads/${branch}`;
    if (!this.#written.has(sha)) await this.#fetch(sha);
    // Without negotiation, git would fetch and send back all files of a parent that is no longer a tip.
    await this.#clone.run(['config', 'push.negotiate', 'true']);
    await this.#clone.run(['config', 'fetch.negotiationAlgorithm', 'skipping']);
    try {
      const report = await this.#clone.run([
        'push',
        '--porcelain',
        '--no-thin',
        `--force-with-lease=${ref}:${from}`,
        'origin',
        `${sha}:${ref}`,
      ]);
      if (/^=\t/m.test(report))
        throw refusedPushError(
          branch,
          'another writer has pushed the same commit',
          'No action is needed: the branch already has the commit.',
        );
    } catch (error) {
      const isRefused = hasCode(error, 'git-failed') && !isUnavailable(error) && PUSH_REFUSED.test(error.message);
      throw isRefused ? refusedPushError(branch, String(error.facts.problem)) : error;
    }
  }

  async #fetch(sha: string): Promise<void> {
    if (!this.#fetched.has(sha)) await this.#clone.fetch([sha], '--depth=1', '--filter=blob:none');
    this.#fetched.add(sha);
  }

  #fetchHistory(...tips: readonly string[]): Promise<void> {
    return this.#clone.fetch(tips, `--depth=${MAX_DEPTH}`, '--filter=tree:0');
  }

  async #writeObject(type: 'blob' | 'commit', content: string): Promise<string> {
    return (await this.#clone.run(['hash-object', '-w', '-t', type, '--stdin'], content)).trim();
  }
}

function invalidPathError(path: string): MeshError {
  return new MeshError('effect-invalid', {
    kind: 'branch',
    problem: `git rejects the path ${JSON.stringify(path)}`,
  });
}

const PUSH_ACCESS_FIX =
  'Grant the account of gitea.token write access to the repository, and check the branch protection rules.';

function refusedPushError(branch: string, problem: string, fix = PUSH_ACCESS_FIX): MeshError {
  return new MeshError('gitea-forbidden', { request: `a push to ${branch}`, problem }, { fix });
}
