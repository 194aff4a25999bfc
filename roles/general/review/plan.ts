import { isAtLeast } from '../../../protocols/event-words.ts';
import type { RepositorySettings } from '../../../protocols/repository-settings.ts';
import type { Remark } from './remarks.ts';

/** A remark with its state at the forge. */
export interface RemarkAtForge extends Remark {
  /** Its line at the newest commit, where the diff shows it. */
  readonly lineNow?: number | undefined;
  /** Where a review contains it. */
  readonly posted?: 'on its line' | 'in its text' | undefined;
  /** Whether the pull request changes the file `path`. */
  readonly isInChange: boolean;
  /** Whether people resolved its thread. */
  readonly isClosed: boolean;
  /** Node id of its unresolved thread. */
  readonly thread?: string | undefined;
}

export interface PlanFacts {
  readonly remarks: readonly RemarkAtForge[];
  readonly wish: Pick<RepositorySettings['reviews'], 'severity' | 'show'>;
  /** What this node may write. */
  readonly may: {
    readonly comment: boolean;
    readonly review: boolean;
    readonly check: boolean;
    readonly verdicts: boolean;
  };
  /** Whether this head has its review already. Later remarks then appear in the summary. */
  readonly isReviewed: boolean;
  /** Whether anything was written at this pull request before. */
  readonly isBegun: boolean;
  /** Whether people must be told that a review is not whole, or were told so and must learn that it is by now. */
  readonly hasNotice?: boolean;
}

export interface Plan {
  /** Remarks on lines, in one review. */
  readonly lines: readonly RemarkAtForge[];
  /** Serious remarks without a line, which also request changes. */
  readonly grave: readonly RemarkAtForge[];
  readonly open: readonly RemarkAtForge[];
  readonly settled: readonly RemarkAtForge[];
  /** Threads of settled remarks. */
  readonly resolved: readonly RemarkAtForge[];
  /** Where the summary is written, if anywhere. */
  readonly summary: 'comment' | 'review' | 'check' | undefined;
}

/** People read no more than this. */
const MOST_LINES = 20;

/**
 * Plans what to write at a pull request, from the remarks, the repository's settings and what is written there already.
 */
export function planOf({ remarks, wish, may, isReviewed, isBegun, hasNotice = false }: PlanFacts): Plan {
  const shown = remarks.filter(({ severity }) => wish.severity === 'low' || isAtLeast(severity, wish.severity));
  const settled = shown.filter(({ isSettled }) => isSettled);
  const open = shown.filter((each) => !each.isSettled && !each.isClosed).sort(gravestFirst);
  const unsaid = may.review && !isReviewed ? open.filter(({ posted }) => posted === undefined) : [];
  const lines = unsaid.filter((each) => wish.show !== 'summary' && each.isOnLine && each.lineNow !== undefined);
  const grave = unsaid.filter((each) => may.verdicts && each.isGrave && !lines.includes(each));
  const hasNews = open.length > 0 || isBegun;
  return {
    lines: lines.slice(0, MOST_LINES),
    grave,
    open,
    settled,
    resolved: settled.filter(({ thread }) => thread !== undefined),
    summary: summaryPlace({ wish, may, hasNews, hasNotice }),
  };
}

/** A check is also written if nothing was found. */
function summaryPlace(facts: Pick<PlanFacts, 'wish' | 'may' | 'hasNotice'> & { readonly hasNews: boolean }) {
  const { wish, may, hasNews, hasNotice } = facts;
  if (may.comment || may.review) {
    if (!hasNotice && (!hasNews || (wish.show === 'lines' && may.review))) return undefined;
    return may.comment ? 'comment' : 'review';
  }
  return may.check ? 'check' : undefined;
}

const GRAVITY = ['critical', 'high', 'medium', 'low', 'info'] as const;

function gravestFirst(a: Remark, b: Remark): number {
  return GRAVITY.indexOf(a.severity) - GRAVITY.indexOf(b.severity);
}
