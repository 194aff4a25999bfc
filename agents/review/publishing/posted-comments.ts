import { sharedKey } from '#protocols/effects/effects.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { isResumedReview, listNamedSpecialists, parseReviewRetry } from '#roles/policy/review.ts';
import type { Syntax } from '#roles/ports/code/syntax.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { ReviewThread } from '#roles/ports/forge/review-threads.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import type { PullRecords } from '../pull-records.ts';
import type { RecordedEffect } from '../queries/history.ts';
import { selectProof } from '../remarks/proofs.ts';
import { hasId, isOpenRemark, type Remark } from '../remarks/remarks.ts';
import { type ChangeLines, loadChangeLines } from './change-lines.ts';
import type { RemarkAtForge, ReviewPlan } from './plan.ts';

export interface ForgeState {
  readonly pull: ForgePullRequest;
  readonly threads: readonly ReviewThread[];
  readonly forge: SealedForge;
  readonly syntax?: Syntax;
  readonly redact: Redact;
  readonly signal: AbortSignal;
  /** Also validates the fixes that an inline comment already shows, for a caller that shows them again. */
  readonly validatesPosted?: boolean;
}

/**
 * Returns the key of the review of one head, the same for every node. A retry, a changed base and a named specialist
 * read lines for the first time, so they get a review of their own.
 */
export function deriveReviewKey(subject: string, head: string, event: MeshEvent) {
  const isFollowUp =
    parseReviewRetry(event) !== undefined ||
    isResumedReview(event) ||
    event.data.facts?.oldBase !== undefined ||
    listNamedSpecialists(event).length > 0;
  return sharedKey(subject, isFollowUp ? `review ${head} ${event.id}` : `review ${head}`);
}

/**
 * Adds the current state to remarks: whether a review contains them, where their lines are now,
 * whether their fixes apply there, and their proofs.
 */
export async function withForgeState(
  remarks: readonly Remark[],
  { written, proofs }: Pick<PullRecords, 'written' | 'proofs'>,
  { pull, threads, forge, syntax, redact, signal, validatesPosted }: ForgeState,
): Promise<readonly RemarkAtForge[]> {
  if (remarks.length === 0) return [];
  const commits = { base: pull.base.sha, head: pull.head.sha };
  // Without the diff, remarks appear in the summary alone.
  const lines = await loadChangeLines({ ...pull, commits }, { forge, syntax, redact, signal });
  const result: RemarkAtForge[] = [];
  for (const remark of remarks) {
    const thread = threads.find((each) => hasId(remark, each.remark));
    const current: RemarkAtForge = {
      ...remark,
      posted:
        findPosting(written, remark) ?? (thread && 'on its line') ?? (remark.isRestored ? 'in its text' : undefined),
      isInChange: remark.path !== undefined && lines.hasFile(remark.path),
      ...(isOpenRemark(remark) && thread?.isResolved && { isResolvedByNobody: true }),
      thread: thread?.isResolved === false ? thread.id : undefined,
      lineNow: isOpenRemark(remark) ? await lines.findCommentLine(remark) : undefined,
      proof: selectProof(remark, proofs),
    };
    const needsFix = validatesPosted || current.posted !== 'on its line';
    result.push(needsFix ? await withSuggestion(current, lines) : current);
  }
  return result;
}

async function withSuggestion(remark: RemarkAtForge, lines: ChangeLines): Promise<RemarkAtForge> {
  if (remark.fix === undefined || !isOpenRemark(remark)) return remark;
  const suggestion = await lines.validateFix(remark);
  if (suggestion === 'useless') return { ...remark, fix: undefined };
  return suggestion === 'unverified' ? remark : { ...remark, suggestion };
}

/** Encodes the remarks that a review contains: their ids, with a `+` before those in its text. */
export function encodeRemarks({ lines, blocking }: Pick<ReviewPlan, 'lines' | 'blocking'>): string {
  return [...lines.map(({ id }) => id), ...blocking.map(({ id }) => `+${id}`)].join(' ');
}

function findPosting(written: readonly RecordedEffect[], remark: Remark): RemarkAtForge['posted'] {
  const tokens = written.flatMap(({ kind, says }) => (kind === 'review' ? says.split(' ') : []));
  if (tokens.some((token) => hasId(remark, token))) return 'on its line';
  return tokens.some((token) => token.startsWith('+') && hasId(remark, token.slice(1))) ? 'in its text' : undefined;
}
