import type * as z from 'zod';
import type { BranchBodySchema } from '#protocols/effects/effect-bodies.ts';
import { appendTrailer, type Marker, parseEffectKey, withTrailer } from '#protocols/effects/marker.ts';
import { type GitObjects, type ListedCommit, type TreeEntry, toTreeEntry } from './git-objects.ts';
import { buildRevertEntries } from './revert-entries.ts';

export type BranchBody = z.infer<typeof BranchBodySchema>;
type CommitHeader = Omit<Extract<BranchBody, { commit: unknown }>['commit'], 'files'>;

/** The commit that a branch should point to. */
export interface NewTip {
  /** Creates the commit without updating a branch. @returns its sha */
  write(): Promise<string>;
  /** Returns the sha of the commit if an earlier attempt has put it into the history of this tip. */
  findIn(tip: string): Promise<string | undefined>;
}

export interface Signing {
  readonly marker: Marker;
  readonly isSigned: boolean;
}

export async function prepareTip(
  body: BranchBody,
  signing: Signing,
  git: GitObjects,
): Promise<NewTip | { readonly problem: string; readonly fix: string }> {
  if ('sha' in body) {
    const { sha } = body;
    return {
      write: async () => sha,
      findIn: async (tip) => (tip === sha || (await git.isAncestor(sha, tip)) ? sha : undefined),
    };
  }
  if ('commit' in body) return prepareCommit(body.commit, body.commit.files.map(toTreeEntry), signing, git);
  const reverted = await git.withClone((clone) => buildRevertEntries(clone, body.revert));
  if ('problem' in reverted) return reverted;
  const { write } = await prepareCommit(body.revert, reverted.entries, signing, git);
  // Another attempt may have reverted the same change on another tip of the base.
  const isOurs = ({ commit }: ListedCommit) => parseEffectKey(commit.message) === signing.marker.key;
  return { write, findIn: async (tip) => (await git.listCommitsSince(body.revert.parent, tip)).find(isOurs)?.sha };
}

/** A signed commit gets a different sha each time, so a commit is identified by its key, parents and tree. */
async function prepareCommit(
  { parent, merged, message, author, at, signOff }: CommitHeader,
  entries: readonly TreeEntry[],
  { marker, isSigned }: Signing,
  git: GitObjects,
): Promise<NewTip> {
  const tree = await git.writeTree(merged ?? parent, entries);
  const parents = merged === undefined ? [parent] : [parent, merged];
  const explicitAuthor = isSigned ? undefined : { ...author, date: new Date(at).toISOString() };
  const create = (text: string) =>
    git.writeCommit({ message: withTrailer(text, marker), tree, parents, author: explicitAuthor });
  const isOurs = (listed: ListedCommit) =>
    parseEffectKey(listed.commit.message) === marker.key &&
    listed.commit.tree.sha === tree &&
    listed.parents.map(({ sha }) => sha).join() === parents.join();
  return {
    write: async () => {
      if (signOff !== true) return (await create(message)).sha;
      // DCO checks compare the sign-off with the author, and only a commit reveals the email that GitHub assigns to an
      // App.
      const { name, email } = explicitAuthor ?? (await create(message)).author;
      return (await create(appendTrailer(message, `Signed-off-by: ${name} <${email}>`))).sha;
    },
    findIn: async (tip) => (await git.listCommitsSince(parent, tip)).find(isOurs)?.sha,
  };
}
