import type { CheckBody } from '../../../protocols/effect-bodies.ts';
import { causeText } from '../../../protocols/incomplete.ts';
import type { StepContext } from '../context/step-context.ts';
import { incompleteText, incompleteTitle, lackText } from '../markdown/incomplete.ts';
import { code, oneLine } from '../markdown/outgoing.ts';
import { BY_RULES, bodyOf, joined } from '../markdown/result-comment.ts';
import type { Intent } from '../tools/tool.ts';
import type { Analysis } from '../workflow/analysis.ts';
import { isGrave, isWorthSaying } from './output.ts';

/** An analysis with the findings that are still open from earlier ones. */
export type Whole = Analysis & {
  /** Whether a finding should stop a merge. Default: `isGrave`, which knows only the newest answer. */
  readonly isBlocked?: boolean;
};

/** Returns the general's check of the commit. It passes only if the review is complete. */
export function checkIntent(whole: Whole, step: StepContext, { isReport = false } = {}): Intent | undefined {
  const { repository, sha, redact, by } = step.site;
  if (sha === undefined || repository === '') return undefined;
  const { incomplete } = whole;
  const isFailed = !isReport && (whole.isBlocked ?? isGrave(whole));
  const isRemarked = isReport || incomplete !== undefined || isWorthSaying(whole, 'medium');
  const unfinished = incomplete?.retryAt === undefined ? 'given-up' : 'pending';
  const body: CheckBody = {
    name: by.general,
    conclusion: isFailed ? 'failure' : isRemarked ? 'neutral' : 'success',
    title: oneLine(titleOf(whole, isFailed), redact),
    summary: summaryOf(whole, step),
    // Figures judge nothing, so no merge waits for them.
    ...(incomplete !== undefined && !isFailed && !isReport && { unfinished }),
  };
  return { kind: 'check-run', target: { repository, sha }, body };
}

function titleOf({ answer, incomplete, degraded }: Analysis, isFailed: boolean): string {
  if (incomplete !== undefined && !isFailed) {
    const owed = incomplete.state === 'partial' ? ' so far' : ' yet';
    return `${incompleteTitle(incomplete)}${incomplete.retryAt === undefined ? '' : owed}: ${causeText(incomplete)}`;
  }
  const worst = answer.findings[0];
  if (worst === undefined) return degraded === undefined ? 'Nothing found' : 'Nothing found by fixed rules';
  return worst.severity === 'info' ? 'For information' : `${worst.severity}: ${worst.title}`.slice(0, 200);
}

function summaryOf({ answer, incomplete, degraded, skipped = [] }: Analysis, { site }: StepContext): string {
  const { redact, isPullRequest } = site;
  const hasFindings = answer.findings.length > 0;
  return joined([
    incomplete === undefined ? '' : (isPullRequest ? incompleteText : lackText)(incomplete, redact),
    hasFindings ? bodyOf(answer, redact) : '',
    hasFindings && degraded !== undefined ? BY_RULES : '',
    skipped.length === 0
      ? ''
      : `Left out as generated, vendored or binary: ${skipped.map((path) => code(path, redact)).join(', ')}`,
  ]);
}
