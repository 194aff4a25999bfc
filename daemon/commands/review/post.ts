import type { HandlerParts } from '#agents/handlers.ts';
import { deriveReviewKey } from '#agents/review/publishing/posted-comments.ts';
import { publishReview } from '#agents/review/publishing/publish-review.ts';
import type { PullRecords } from '#agents/review/pull-records.ts';
import { asMeshError, hasCategory, hasCode, type MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { PeerId } from '#protocols/ids.ts';
import { assembleEffects } from '#roles/effects/assemble.ts';
import { withMasking } from '#roles/effects/masking-adapters.ts';
import type { EffectKind, EffectService } from '#roles/ports/effects.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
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
  /** Whether something was written before that problem. */
  readonly isPartial?: boolean;
  /** One note for each kind of write that the forge refused without stopping the publisher. */
  readonly refusals: readonly string[];
}

interface AttemptedEffect {
  readonly kind: EffectKind;
  readonly error?: MeshError;
}

const UPDATED = 'the pull request was updated or closed during the review. Run the command again.';

const ACTION_BY_KIND: Readonly<Partial<Record<EffectKind, string>>> = {
  review: 'write the review',
  comment: 'write the summary',
  'resolved-thread': 'resolve the threads of fixed findings',
  dismissal: 'dismiss an earlier request for changes',
  'remark-note': 'add notes to findings',
};

const WRITE_FIX =
  'Grant "Pull requests: write" to the token (`pull-requests: write` in a workflow, the scope `repo` for a classic token). For a pull request from a fork, the workflow’s token is read-only: omit --post.';
const GITHUB_FIX_BY_KIND: Readonly<Partial<Record<EffectKind, string>>> = {
  'resolved-thread':
    'Resolve them manually, or grant "Contents: write" to the token (`contents: write` in a workflow).',
  dismissal:
    'Dismiss it manually, or grant "Pull requests: write" to the token, and allow its account to dismiss reviews in the rules of the base branch.',
};

/** Does not throw, because a review that was paid for is shown even if it cannot be posted. */
export async function tryPostReview(
  recorded: PullRecords & { readonly event: MeshEvent },
  options: PostOptions,
  parts: HandlerParts,
): Promise<PostOutcome> {
  const attempts: AttemptedEffect[] = [];
  let fatal: MeshError | undefined;
  const isCurrent = await postReview(recorded, options, parts, (each) => attempts.push(each)).catch(
    (error: unknown) => {
      fatal = asMeshError(error);
      return true;
    },
  );
  const failed = attempts.flatMap(({ kind, error }) => (error ? [{ kind, error }] : []));
  const isPartial = failed.length < attempts.length;
  if (!isCurrent || failed.some(({ error }) => hasCategory(error, 'head-gone')))
    return { problem: UPDATED, isPartial, refusals: [] };
  const tolerated = new Map(failed.filter(({ error }) => error !== fatal).map(({ kind, error }) => [kind, error]));
  const refusals = [...tolerated].map(([kind, error]) => `Cannot ${formatFailure(kind, error)}`);
  if (fatal === undefined) return { refusals };
  const kind = failed.find(({ error }) => error === fatal)?.kind;
  return {
    problem: kind ? `cannot ${formatFailure(kind, fatal)}` : `${fatal.message}. ${fatal.fix}`,
    isPartial,
    refusals,
  };
}

/** GitHub does not name the missing permission, and responds with 404 if a classic token has no scope for a write. */
function formatFailure(kind: EffectKind, error: MeshError): string {
  const isDenied = hasCode(error, 'github-forbidden') || hasCode(error, 'github-not-found');
  const fix = isDenied ? (GITHUB_FIX_BY_KIND[kind] ?? WRITE_FIX) : error.fix;
  return `${ACTION_BY_KIND[kind] ?? `write the ${kind}`}: ${error.message}. ${fix}`;
}

/**
 * Publishes as a node does, under the same keys.
 * @returns false if the pull request was closed, locked or updated since it was read
 */
async function postReview(
  recorded: PullRecords & { readonly event: MeshEvent },
  { self, pull, destination, verdicts, signal }: PostOptions,
  parts: HandlerParts,
  onAttempt: (attempt: AttemptedEffect) => void,
): Promise<boolean> {
  const { forge, threads, adapters } = destination;
  const { event } = recorded;
  const at = { repository: pull.repository, number: pull.number };
  const isCurrent = async () => {
    const current = await forge.pullRequest(at, signal);
    return current.state === 'open' && current.locked !== true && current.head.sha === pull.head.sha;
  };
  if (!(await isCurrent())) return false;
  // A node would know from its records that this commit is already reviewed, and add later remarks to the summary.
  const key = deriveReviewKey(event.subject, pull.head.sha, event);
  const earlier = (await adapters.review?.list(at, key, signal)) ?? [];
  const written = earlier.map((ref) => ({ kind: 'review', key, at: 0, ref, says: '' }));
  const { service, stop } = assembleEffects({ self }, { ...parts, adapters: withMasking(adapters, parts.redact) });
  let hasWritten = false;
  const observed: EffectService = {
    serves: (kind) => service.serves(kind),
    perform: async (effect, signal) => {
      const result = await service.perform(effect, signal).catch((thrown: unknown) => {
        const error = asMeshError(thrown);
        onAttempt({ kind: effect.kind, error });
        throw error;
      });
      onAttempt({ kind: effect.kind });
      hasWritten = true;
      return result;
    },
  };
  try {
    const publishing = { ...parts, service: observed, forge, threads };
    await publishReview(event.subject, { ...recorded, written }, { verdicts, isStandalone: true }, publishing, signal);
  } finally {
    await stop();
  }
  // The publisher also writes nothing if the pull request has changed in the meantime.
  return hasWritten || isCurrent();
}
