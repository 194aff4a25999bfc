import { isAtLeast, SEVERITIES } from '#protocols/events/event-constants.ts';
import type { RepositorySettings } from '#protocols/repositories/repository-settings.ts';
import type { Proof } from '#protocols/work/proof.ts';
import type { Advice } from '../remarks/advice.ts';
import { type DismissedRemark, isDismissedRemark, isOpenRemark, type Remark } from '../remarks/remarks.ts';
import type { Suggestion } from './suggestion.ts';

/** A remark with its state on the forge. */
export interface RemarkAtForge extends Remark {
  /** Its line at the newest commit, where the diff shows it. */
  readonly lineNow?: number;
  /** Its fix, if the forge can commit it. */
  readonly suggestion?: Suggestion;
  /** Where a review contains it. */
  readonly posted?: 'on its line' | 'in its text';
  /** Whether the pull request changes the file `path`. */
  readonly isInChange: boolean;
  /** Set if it is open although its thread is resolved, because nobody of the team did that. */
  readonly isResolvedByNobody?: true;
  /** Node id of its unresolved thread. */
  readonly thread?: string;
  readonly proof?: Proof;
  /** Set if its inline comment shows the proof. */
  readonly isProofOnLine?: true;
}

export interface ReviewPlanInput {
  readonly remarks: readonly RemarkAtForge[];
  readonly settings: Pick<RepositorySettings['reviews'], 'severity' | 'show'>;
  /** What this node may write. */
  readonly allowed: {
    readonly comment: boolean;
    readonly review: boolean;
    readonly check: boolean;
    readonly verdicts: boolean;
  };
  /** Whether this head already has a review. Later remarks then appear only in the summary. */
  readonly isReviewed: boolean;
  /** Whether anything was posted on this pull request before. */
  readonly hasPublished: boolean;
  /** Whether a notice is due: a review is incomplete, or was reported as incomplete and is complete now. */
  readonly hasNotice?: boolean;
  readonly advice?: readonly Advice[];
}

export interface ReviewPlan {
  /** Inline comments, posted in one review. */
  readonly lines: readonly RemarkAtForge[];
  /** Blocking remarks without a line, which also request changes. */
  readonly blocking: readonly RemarkAtForge[];
  readonly open: readonly RemarkAtForge[];
  readonly settled: readonly RemarkAtForge[];
  /** Most severe first. */
  readonly dismissed: readonly DismissedRemark<RemarkAtForge>[];
  /** Unresolved threads of remarks that are no longer open. */
  readonly resolved: readonly RemarkAtForge[];
  readonly advice: readonly Advice[];
  /** Where the summary is written, if anywhere. */
  readonly summary: 'comment' | 'review' | 'check' | undefined;
}

/** More inline comments than this would not be read. */
export const MAX_LINE_COMMENTS = 20;

/** Plans what to post on a pull request, from the remarks, the repository's settings and what is already posted. */
export function planReview({
  remarks,
  settings,
  allowed,
  isReviewed,
  hasPublished,
  hasNotice = false,
  advice = [],
}: ReviewPlanInput): ReviewPlan {
  const shown = remarks.filter(({ severity }) => settings.severity === 'low' || isAtLeast(severity, settings.severity));
  const settled = shown.filter(({ isSettled }) => isSettled);
  const open = shown.filter(isOpenRemark).sort(bySeverityDesc);
  const unposted =
    allowed.review && !isReviewed ? open.filter((each) => each.posted === undefined && !each.isWish) : [];
  const lines = unposted.filter((each) => settings.show !== 'summary' && each.isOnLine && each.lineNow !== undefined);
  const blocking = unposted.filter((each) => allowed.verdicts && each.isBlocking && !lines.includes(each));
  const hasContent = open.length > 0 || hasPublished;
  const hasObjection = advice.some(({ needsNotice }) => needsNotice);
  return {
    lines: lines.slice(0, MAX_LINE_COMMENTS),
    blocking,
    open,
    settled,
    dismissed: shown.filter(isDismissedRemark).sort(bySeverityDesc),
    resolved: shown.filter((each) => !isOpenRemark(each) && each.thread !== undefined),
    advice,
    summary: chooseSummaryTarget({ settings, allowed, hasContent, hasNotice: hasNotice || hasObjection }),
  };
}

/** If the node may write only checks, the `mindmesh` check carries the summary (`merge-check/`). */
function chooseSummaryTarget(
  facts: Pick<ReviewPlanInput, 'settings' | 'allowed' | 'hasNotice'> & { readonly hasContent: boolean },
) {
  const { settings, allowed, hasContent, hasNotice } = facts;
  if (allowed.comment || allowed.review) {
    if (!hasNotice && (!hasContent || (settings.show === 'lines' && allowed.review))) return undefined;
    return allowed.comment ? 'comment' : 'review';
  }
  return allowed.check ? 'check' : undefined;
}

/** Defects come before suggested tests. */
export function bySeverityDesc(a: Remark, b: Remark): number {
  if (a.isWish !== b.isWish) return a.isWish ? 1 : -1;
  return SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity);
}
