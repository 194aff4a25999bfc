import { gradeProof, type ProofGrade } from '#protocols/display/proof-text.ts';
import type { RemarkOutcome, RemarkOutcomes } from '#protocols/records/outcome-records.ts';
import { timestamp } from '#protocols/time.ts';
import type { ReviewThread } from '#roles/ports/forge/review-threads.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { appendOutcomeItems } from '#roles/replica/retention/append-outcome-items.ts';
import { detectLanguage } from '#roles/text/diff/language.ts';
import type { RemarkAtForge } from '../publishing/plan.ts';
import { hasId, type Remark, type Review } from '../remarks/remarks.ts';
import { loadRemarkOutcomes } from '../tables/outcomes.ts';

export interface OutcomeParts extends EventHistoryParts {
  readonly runtime: Pick<Runtime, 'wall'>;
}

/** What the publisher knows about a pull request. */
export interface PullFacts {
  readonly subject: string;
  readonly repository: string;
  readonly remarks: readonly RemarkAtForge[];
  readonly reviews: readonly Review[];
  readonly threads: readonly ReviewThread[];
}

type Outcome = RemarkOutcome | ProofGrade;

/** Only an objection leads to a withdrawal. */
const WITHDRAWAL = ['objected', 'withdrawn'] as const;

/**
 * Records the outcomes of remarks that are not counted yet.
 * @param written remarks that this node has just posted
 */
export async function countOutcomes(facts: PullFacts, written: readonly Remark[], parts: OutcomeParts): Promise<void> {
  const { remarks } = facts;
  if (remarks.length === 0) return;
  const now = timestamp(parts.runtime);
  const counted = await loadRemarkOutcomes(facts.subject, parts.tables);
  const changed = remarks.flatMap((remark) => {
    const thread = facts.threads.find((each) => hasId(remark, each.remark));
    const known = counted.find(({ id }) => hasId(remark, id)) ?? describeRemark(remark, thread, facts, now);
    const isPosted =
      known.outcomes.includes('posted') || remark.posted !== undefined || written.some(({ id }) => id === remark.id);
    const united = addOutcomes(known, isPosted ? listPostedOutcomes(remark, thread) : listUnpostedOutcomes(remark));
    return united.outcomes.length > known.outcomes.length ? [united] : [];
  });
  await appendOutcomeItems('remarks', changed, now, parts.journal);
}

/**
 * Records an objection to a posted remark. The publisher cannot do this: only the answering general knows what a reply
 * means, and nothing is published on an abandoned pull request.
 */
export async function countObjection(
  {
    subject,
    remark,
    isWithdrawn,
  }: { readonly subject: string; readonly remark: string; readonly isWithdrawn: boolean },
  parts: OutcomeParts,
): Promise<void> {
  const known = (await loadRemarkOutcomes(subject, parts.tables)).find(({ id }) => id === remark);
  if (known === undefined) return;
  const united = addOutcomes(known, isWithdrawn ? WITHDRAWAL : ['objected']);
  if (united.outcomes.length > known.outcomes.length)
    await appendOutcomeItems('remarks', [united], timestamp(parts.runtime), parts.journal);
}

export function addOutcomes(known: RemarkOutcomes, outcomes: readonly Outcome[]): RemarkOutcomes {
  return { ...known, outcomes: [...new Set([...known.outcomes, ...outcomes])] };
}

/** Returns what people did in the thread of a remark. */
export function listFeedback(thread: ReviewThread | undefined): readonly RemarkOutcome[] {
  return [
    ...(thread?.resolvedBy !== undefined ? (['resolved'] as const) : []),
    ...(thread?.hasThumbsUp ? (['thumbsUp'] as const) : []),
    ...(thread?.hasThumbsDown ? (['thumbsDown'] as const) : []),
  ];
}

function listPostedOutcomes(remark: RemarkAtForge, thread: ReviewThread | undefined): readonly Outcome[] {
  return [
    'posted',
    ...(remark.isSettled ? (['fixed'] as const) : []),
    ...(remark.dismissal?.how === 'withdrawn' ? WITHDRAWAL : []),
    ...(remark.dismissal?.how === 'override' ? (['resolved'] as const) : []),
    ...listFeedback(thread),
    ...(remark.proof === undefined ? [] : [remark.proof.result, gradeProof(remark.proof)]),
  ];
}

function listUnpostedOutcomes({ isRejected }: Remark): readonly RemarkOutcome[] {
  return isRejected ? ['rejected'] : [];
}

function describeRemark(
  { id, by: [general = ''], head, path, isByRules }: Remark,
  thread: ReviewThread | undefined,
  { subject, repository, reviews }: PullFacts,
  now: number,
): RemarkOutcomes {
  const review = reviews.find(
    (each) => each.general === general && each.note.head === head && (each.model ?? each.endpoint),
  );
  const service = review?.endpoint && `service ${review.endpoint}`;
  return {
    subject,
    // Once the reviews have expired, the remark is known by the id in its thread.
    id: thread?.remark ?? id,
    since: now,
    general,
    model: isByRules ? 'offline-rules' : (review?.model ?? service ?? ''),
    language: (path && detectLanguage(path)) ?? '',
    repository,
    outcomes: [],
  };
}
