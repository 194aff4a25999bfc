import { asMeshError } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import type { PeerId } from '../../protocols/ids.ts';
import { assembleEffects } from '../../roles/effects/assemble.ts';
import { withMasking } from '../../roles/effects/masking-adapters.ts';
import type { HandlerParts } from '../../roles/general/handlers.ts';
import { deriveReviewKey } from '../../roles/general/review/posted-comments.ts';
import { publishReview } from '../../roles/general/review/publish-review.ts';
import type { PullRecords } from '../../roles/general/review/pull-records.ts';
import type { ForgePullRequest } from '../../roles/ports/forge/forge.ts';
import type { ReviewDestination } from './target.ts';

interface PostOptions {
  readonly self: PeerId;
  readonly pull: ForgePullRequest;
  readonly destination: ReviewDestination;
  /** Reviews may ask for changes. */
  readonly verdicts: boolean;
  readonly signal: AbortSignal;
}

/** Returns why the review was not posted. A review that was paid for is shown even then. */
export function tryPostReview(...args: Parameters<typeof postReview>): Promise<string | undefined> {
  return postReview(...args).then(
    (isPosted) =>
      isPosted ? undefined : 'the pull request was updated or closed during the review. Run the command again.',
    (error: unknown) => `${asMeshError(error).message}. ${asMeshError(error).fix}`,
  );
}

/**
 * Publishes as a node does, under the same keys.
 * @returns false if the pull request was closed, locked or updated since it was read
 */
async function postReview(
  recorded: PullRecords & { readonly event: MeshEvent },
  { self, pull, destination, verdicts, signal }: PostOptions,
  parts: HandlerParts,
): Promise<boolean> {
  const { forge, threads, adapters } = destination;
  const { event } = recorded;
  const at = { repository: pull.repository, number: pull.number };
  const current = await forge.pullRequest(at, signal);
  if (current.state !== 'open' || current.locked === true || current.head.sha !== pull.head.sha) return false;
  // A node would know from its records that this commit is already reviewed, and add later remarks to the summary.
  const key = deriveReviewKey(event.subject, pull.head.sha, event);
  const earlier = (await adapters.review?.list(at, key, signal)) ?? [];
  const written = earlier.map((ref) => ({ kind: 'review', key, at: 0, ref, says: '' }));
  const { service, stop } = assembleEffects({ self }, { ...parts, adapters: withMasking(adapters, parts.redact) });
  try {
    const publishing = { ...parts, service, forge, threads };
    await publishReview(event.subject, { ...recorded, written }, { verdicts, isStandalone: true }, publishing, signal);
  } finally {
    await stop();
  }
  return true;
}
