import type { MeshEvent } from '#protocols/events/event.ts';
import { isNewHead } from '#roles/policy/forges/forges.ts';
import type { IssueRef } from '#roles/ports/forge/forge.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { isAuthorExcluded, type ReviewSettings, UNKNOWN_PUSHER } from './review-scope.ts';

interface PushersQuery {
  readonly forge?: Pick<SealedForge, 'pushers' | 'commits'>;
  readonly signal: AbortSignal;
  /** A webhook may arrive before the forge lists its push. */
  readonly event?: MeshEvent;
}

/** Returns who has pushed to a pull request, if `reviews.authors` excludes its author: another's push ends that. */
export async function loadPushers(
  reviews: ReviewSettings,
  { repository, number, author }: IssueRef & { readonly author: string },
  { forge, signal, event }: PushersQuery,
): Promise<string[]> {
  if (!isAuthorExcluded(reviews, author)) return [];
  const ref = { repository, number };
  const recorded = await unlessRefused(forge?.pushers?.(ref, signal), signal);
  const commits = recorded?.cut === false ? undefined : await unlessRefused(forge?.commits(ref, signal), signal);
  if (forge !== undefined && recorded?.cut !== false && commits?.cut !== false) return [UNKNOWN_PUSHER];
  // Only a fallback: a commit can name anybody, and a bot's commits often do not name its account.
  const [first, ...later] = commits?.items.map((commit) => commit.author) ?? [];
  const sender = event !== undefined && isNewHead(event) ? event.actor : '';
  return [...new Set([...(recorded?.items ?? []), ...later.filter((name) => name !== first), sender])].filter(Boolean);
}
