import * as z from 'zod';
import type { Forge, ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { bindRepository } from '../activity.ts';
import type { RestApi } from '../rest.ts';

/** GitHub lists no more commits of a pull request. */
export const MAX_MERGED_COMMITS = 250;
/** A rebase writes its commits at once. A copy that is older than the next commit by more than this was picked. */
const REBASE_GAP_MS = 5_000;
/** Gitea omits the costly fields, and each forge ignores the other's parameters. */
const BARE = { stat: false, verification: false, files: false };

const PersonSchema = z.object({ email: z.string(), date: z.string().transform(Date.parse) }).nullish();
const CommitSchema = z
  .object({
    sha: z.string(),
    parents: z.array(z.object({ sha: z.string() })).nullish(),
    commit: z.object({ message: z.string(), author: PersonSchema, committer: PersonSchema }),
  })
  .transform(({ sha, parents, commit: { message, author, committer } }) => ({
    sha,
    parents: parents?.map((parent) => parent.sha) ?? [],
    committer,
    /** A rebase keeps these, and so does a cherry-pick. */
    identity: [author?.email, author?.date, message.split('\n', 1)[0]].join(' '),
  }));
type Commit = z.infer<typeof CommitSchema>;

/** Implements `Forge.baseBeforeMerge`. No forge reports how a pull request was merged, so its commits must show that. */
export async function findBaseBeforeMerge(
  rest: RestApi,
  forge: Pick<Forge, 'pullRequestsOf'>,
  { repository, number, base, mergeSha = '' }: ForgePullRequest,
  signal: AbortSignal,
): Promise<string | undefined> {
  const api = bindRepository(rest, repository, signal);
  const read = async (sha: string) =>
    (await api.get('/commits', { ...BARE, sha, limit: 1, per_page: 1 }, z.tuple([CommitSchema], z.unknown())))[0];
  const [merge, { items: own }] = await Promise.all([
    read(mergeSha),
    api.list('/pulls/{number}/commits', { ...BARE, number }, CommitSchema, { limit: MAX_MERGED_COMMITS }),
  ]);
  if (own.length >= MAX_MERGED_COMMITS) return undefined;
  const isOwn = (sha: string) => own.some((commit) => commit.sha === sha);
  if (isOwn(mergeSha)) {
    // A fast-forward. It starts from several commits if the base was merged into the pull request.
    const starts = new Set(own.flatMap(({ parents }) => parents).filter((sha) => !isOwn(sha)));
    return [...starts].find((sha) => starts.size === 1 || sha === base.sha);
  }
  const identities = new Set(own.map(({ identity }) => identity));
  const [before, merged, ...others] = merge.parents;
  // A merge commit. If a larger branch brought the pull request along, it also has the work of others.
  if (merged !== undefined)
    return others.length === 0 && identities.has((await read(merged)).identity) ? before : undefined;
  // A squash or a rebase. Only a rebase ends with a copy of a commit, and writes the other copies together with it.
  const isRebase = identities.has(merge.identity);
  let first = merge;
  for (let count = 1; count < own.length && first.parents[0] !== undefined; count++) {
    const previous = await read(first.parents[0]);
    const { sha, identity } = previous;
    if (!identities.has(identity)) break;
    // A stacked pull request also lists the commits of the one that was merged before it.
    if ((await forge.pullRequestsOf({ repository, sha }, signal)).items.some((pull) => pull.mergeSha === sha)) break;
    // The two signs disagree, so the copy may have been picked onto the base before the merge.
    if (isRebase !== areWrittenTogether(previous, first)) return undefined;
    if (!isRebase) break;
    first = previous;
  }
  return first.parents[0];
}

function areWrittenTogether({ committer: earlier }: Commit, { committer: later }: Commit): boolean {
  if (!earlier || !later) return false;
  return earlier.email === later.email && Math.abs(later.date - earlier.date) <= REBASE_GAP_MS;
}
