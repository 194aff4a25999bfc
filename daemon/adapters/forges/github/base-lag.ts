import * as z from 'zod';
import type { BaseLag, IssueRef } from '#roles/ports/forge/forge.ts';
import { splitRepository, toPullParameters } from '../shared/rest.ts';
import type { GitHub } from './client.ts';
import { fetchOne } from './fetch-one.ts';

const PULL = 'GET /repos/{owner}/{repo}/pulls/{pull_number}';
const COMPARE = 'GET /repos/{owner}/{repo}/compare/{basehead}';

const ShaSchema = z.object({ sha: z.string() });
const PullSchema = z.object({
  /** Null while GitHub computes it. */
  mergeable: z.boolean().nullish(),
  mergeable_state: z.string().optional(),
  head: ShaSchema,
  base: z.object({ ref: z.string() }),
});
const ComparisonSchema = z.object({ base_commit: ShaSchema, merge_base_commit: ShaSchema });

/**
 * The state is `behind` only if a rule of the base branch requires an up-to-date branch.
 * https://docs.github.com/rest/guides/using-the-rest-api-to-interact-with-your-git-database#checking-mergeability-of-pull-requests
 */
export async function readBaseLag(
  github: GitHub,
  ref: IssueRef,
  signal: AbortSignal,
): Promise<BaseLag | 'unknown' | undefined> {
  const pull = await fetchOne(github, PULL, toPullParameters(ref), PullSchema, signal);
  if (pull.mergeable === null) return 'unknown';
  const isConflict = pull.mergeable === false;
  if (!isConflict && pull.mergeable_state !== 'behind') return undefined;
  // `base.sha` of a pull request does not follow its branch.
  const query = { ...splitRepository(ref.repository), basehead: `${pull.base.ref}...${pull.head.sha}`, per_page: 1 };
  const compared = await fetchOne(github, COMPARE, query, ComparisonSchema, signal);
  const [tip, mergeBase] = [compared.base_commit.sha, compared.merge_base_commit.sha];
  return tip === mergeBase ? undefined : { isConflict, tip, mergeBase };
}
