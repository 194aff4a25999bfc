import type { Severity } from '#protocols/events/event.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import type { RemarkAtForge } from '../publishing/plan.ts';
import { isFact, isFoundIn, isSeriousRemark, type Review } from '../remarks/remarks.ts';

export interface CheckCandidates {
  /** Neither published nor checked yet. */
  readonly remarks: readonly RemarkAtForge[];
  /** All other remarks of the pull request. */
  readonly others: readonly RemarkAtForge[];
  readonly reviews: readonly Review[];
  /** A defect of this severity fails the caller, even if it is not serious. */
  readonly failOn?: Severity;
}

/** How far from its earlier remark a reviewer may report the same problem in other words. */
const MAX_REPEAT_DISTANCE = 3;

/**
 * Whether a check is worth its call. After one reviewer, it is if it may unblock a merge or find a duplicate. After all
 * reviewers, every defect is checked.
 */
export function isWorthChecking({ remarks, others, reviews, failOn }: CheckCandidates): boolean {
  const defects = remarks.filter(({ isWish }) => !isWish);
  const finders = reviews.filter((review) => defects.some((each) => isFoundIn(review, each)));
  return (
    finders.some(({ note }) => note.oneReviewer !== true) ||
    defects.some((each) => isSeriousRemark(each) || (failOn !== undefined && isAtLeast(each.severity, failOn))) ||
    new Set(defects.flatMap(({ by }) => by)).size > 1 ||
    defects.some((each) => others.some((other) => mayRepeat(each, other)))
  );
}

/** Code recognises a repeat only by its line and its wording. */
function mayRepeat(defect: RemarkAtForge, earlier: RemarkAtForge): boolean {
  if (earlier.isSettled || earlier.isWish || isFact(earlier) || earlier.path !== defect.path) return false;
  const [line, earlierLine] = [defect.lineNow ?? defect.line, earlier.lineNow ?? earlier.line];
  const isNear = line === undefined || earlierLine === undefined || Math.abs(line - earlierLine) <= MAX_REPEAT_DISTANCE;
  return isNear || defect.by.some((general) => !earlier.by.includes(general));
}
