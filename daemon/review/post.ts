import { asMeshError, hasCategory, hasCode, type MeshError } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import type { PeerId } from '../../protocols/ids.ts';
import { assembleEffects } from '../../roles/effects/assemble.ts';
import { withMasking } from '../../roles/effects/masking-adapters.ts';
import type { HandlerParts } from '../../roles/general/handlers.ts';
import { deriveReviewKey } from '../../roles/general/review/posted-comments.ts';
import { publishReview } from '../../roles/general/review/publish-review.ts';
import type { PullRecords } from '../../roles/general/review/pull-records.ts';
import type { EffectKind, EffectService } from '../../roles/ports/effects.ts';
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

interface PostOutcome {
  /** Why the review was not posted. */
  readonly problem?: string;
  /** One note for each kind of write that the forge refused, although the review was posted. */
  readonly refusals: readonly string[];
}

interface FailedEffect {
  readonly kind: EffectKind;
  readonly error: MeshError;
}

const UPDATED = 'the pull request was updated or closed during the review. Run the command again.';

/** The publisher continues without these effects. */
const FAILURE_BY_KIND: Readonly<Partial<Record<EffectKind, string>>> = {
  'resolved-thread': 'Cannot resolve the threads of fixed remarks',
  dismissal: 'Cannot dismiss an earlier request for changes',
  'remark-note': 'Cannot add proofs to their remarks',
};
const RESOLVE_FIX = 'Resolve them manually, or grant "Contents: write" to the token (`contents: write` in a workflow).';

/** Does not throw, because a review that was paid for is shown even if it cannot be posted. */
export async function tryPostReview(...args: Parameters<typeof postReview>): Promise<PostOutcome> {
  try {
    const failed = await postReview(...args);
    if (failed === undefined || failed.some(({ error }) => hasCategory(error, 'head-gone')))
      return { problem: UPDATED, refusals: [] };
    return { refusals: [...new Map(failed.map((each) => [each.kind, each])).values()].map(formatRefusal) };
  } catch (error) {
    return { problem: `${asMeshError(error).message}. ${asMeshError(error).fix}`, refusals: [] };
  }
}

function formatRefusal({ kind, error }: FailedEffect): string {
  const fix = kind === 'resolved-thread' && hasCode(error, 'github-forbidden') ? RESOLVE_FIX : error.fix;
  return `${FAILURE_BY_KIND[kind] ?? `Cannot write the ${kind}`}: ${error.message}. ${fix}`;
}

/**
 * Publishes as a node does, under the same keys.
 * @returns the failures that did not stop the publisher; undefined if the pull request was closed, locked or updated
 * since it was read
 */
async function postReview(
  recorded: PullRecords & { readonly event: MeshEvent },
  { self, pull, destination, verdicts, signal }: PostOptions,
  parts: HandlerParts,
): Promise<readonly FailedEffect[] | undefined> {
  const { forge, threads, adapters } = destination;
  const { event } = recorded;
  const at = { repository: pull.repository, number: pull.number };
  const current = await forge.pullRequest(at, signal);
  if (current.state !== 'open' || current.locked === true || current.head.sha !== pull.head.sha) return undefined;
  // A node would know from its records that this commit is already reviewed, and add later remarks to the summary.
  const key = deriveReviewKey(event.subject, pull.head.sha, event);
  const earlier = (await adapters.review?.list(at, key, signal)) ?? [];
  const written = earlier.map((ref) => ({ kind: 'review', key, at: 0, ref, says: '' }));
  const { service, stop } = assembleEffects({ self }, { ...parts, adapters: withMasking(adapters, parts.redact) });
  const failed: FailedEffect[] = [];
  const observed: EffectService = {
    serves: (kind) => service.serves(kind),
    perform: (effect, signal) =>
      service.perform(effect, signal).catch((error: unknown) => {
        failed.push({ kind: effect.kind, error: asMeshError(error) });
        throw error;
      }),
  };
  try {
    const publishing = { ...parts, service: observed, forge, threads };
    await publishReview(event.subject, { ...recorded, written }, { verdicts, isStandalone: true }, publishing, signal);
  } finally {
    await stop();
  }
  return failed;
}
