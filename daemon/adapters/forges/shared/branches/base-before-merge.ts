import * as z from 'zod';
import type { Forge, ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { bindRepository } from '../activity.ts';
import type { RestApi } from '../rest.ts';

/** GitHub lists no more commits of a pull request. */
export const MAX_MERGED_COMMITS = 250;
/** Gitea omits the costly fields, and each forge ignores the other's parameters. */
const BARE = { stat: false, verification: false, files: false };

const CommitSchema = z
  .object({
    sha: z.string(),
    parents: z.array(z.object({ sha: z.string() })).nullish(),
    commit: z.object({ message: z.string(), author: z.object({ email: z.string(), date: z.string() }).nullish() }),
  })
  .transform(({ sha, parents, commit: { message, author } }) => ({
    sha,
    parents: parents?.map((parent) => parent.sha) ?? [],
    /** A rebase keeps these. */
    identity: [author?.email, Date.parse(author?.date ?? ''), message.split('\n', 1)[0]].join(' '),
  }));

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
  let [before, merged, ...others] = merge.parents;
  // A merge commit. If a larger branch brought the pull request along, it also has the work of others.
  if (merged !== undefined)
    return others.length === 0 && identities.has((await read(merged)).identity) ? before : undefined;
  // A squash or a rebase. A stacked pull request also lists the commits of the one that was merged before it.
  for (let count = 1; count < own.length && before !== undefined; count++) {
    const { sha, identity, parents } = await read(before);
    if (!identities.has(identity)) break;
    if ((await forge.pullRequestsOf({ repository, sha }, signal)).items.some((pull) => pull.mergeSha === sha)) break;
    [before] = parents;
  }
  return before;
}
