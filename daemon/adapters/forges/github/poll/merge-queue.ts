import * as z from 'zod';
import type { Act, QueueQuery } from '#roles/ports/forge/feed.ts';
import { POLL_LIMITS } from '../../shared/polled-thread.ts';
import type { RepositoryReader } from './reader.ts';

/** https://docs.github.com/rest/git/refs#list-matching-references */
const QUEUE_REFS = '/git/matching-refs/heads/gh-readonly-queue';
const QUEUE_REF = /^refs\/heads\/gh-readonly-queue\/(?<base>.+)\/pr-(?<number>\d+)-[0-9a-f]+$/;
const RefSchema = z.object({ ref: z.string(), object: z.object({ sha: z.string() }) });
/** https://docs.github.com/graphql/reference/objects#mergequeueentry */
const EntrySchema = z.object({ headCommit: z.object({ oid: z.string() }).nullable() });
const EntriesSchema = z.record(z.string(), z.object({ mergeQueueEntry: EntrySchema.nullable() }));
const SENDER = { type: 'Bot', login: 'github-merge-queue[bot]' };

/**
 * Finds new branches of merge queues with a conditional request. Everybody with write permission can push a branch of
 * such a name, so a commit counts only if the pull request's entry in the queue has it.
 */
export async function listQueuedCommits(reader: RepositoryReader, { pulls, reported }: QueueQuery): Promise<Act[]> {
  const { items, now } = await reader.list(QUEUE_REFS, RefSchema, { limit: POLL_LIMITS.queueBranches });
  const branches = items.flatMap(({ ref, object: { sha } }) => {
    const { base, number } = QUEUE_REF.exec(ref)?.groups ?? {};
    const id = `queued ${ref} ${sha}`;
    return pulls.includes(Number(number)) && !reported.includes(id) ? { id, ref, sha, base, pull: Number(number) } : [];
  });
  if (branches.length === 0) return [];
  const fields = [...new Set(branches.map(({ pull }) => pull))].map(
    (pull) => `pull${pull}: pullRequest(number: ${pull}) { mergeQueueEntry { headCommit { oid } } }`,
  );
  const entries = await reader.query('mergeQueueEntry', fields.join(' '), EntriesSchema);
  return branches
    .filter(({ pull, sha }) => entries[`pull${pull}`]?.mergeQueueEntry?.headCommit?.oid === sha)
    .map(({ id, ref, sha, base }) => ({
      id,
      at: now,
      describe: async () => ({
        name: 'merge_group',
        payload: {
          action: 'checks_requested',
          merge_group: { head_sha: sha, head_ref: ref, base_ref: `refs/heads/${base}` },
          sender: SENDER,
          repository: await reader.getRepository(),
        },
      }),
    }));
}
