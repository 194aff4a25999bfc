import * as z from 'zod';
import { ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { decodeInput, toEffectRef, toPullParameters } from '../../shared/rest.ts';
import type { GitHub } from '../client.ts';
import { fetchOne } from '../fetch-one.ts';
import { mutate } from '../graphql.ts';

const PullSchema = z.object({
  node_id: z.string(),
  state: z.string(),
  draft: z.boolean().default(false),
  html_url: z.string().optional(),
});
const GET = 'GET /repos/{owner}/{repo}/pulls/{pull_number}';

/**
 * Marks a draft as ready for review (E1), which REST cannot do.
 * https://docs.github.com/graphql/reference/mutations#markpullrequestreadyforreview
 */
export async function markReady(github: GitHub, { target, signal }: Creation): Promise<CreationOutcome> {
  const pull = toPullParameters(decodeInput('ready-for-review', ThreadTargetSchema, target));
  const { pull_number: number, ...repoRef } = pull;
  const { node_id, state, draft, html_url } = await fetchOne(github, GET, pull, PullSchema, signal);
  const ref = toEffectRef({ id: number, html_url });
  if (!draft) return { outcome: 'exists', ref };
  if (state !== 'open') return { outcome: 'conflict', problem: `#${number} is closed` };
  await mutate(github, repoRef, 'markPullRequestReadyForReview', { pullRequestId: node_id }, signal);
  return { outcome: 'created', ref };
}
