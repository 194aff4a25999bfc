import type { CheckBody } from '../../../protocols/effect-bodies.ts';
import { formatCause } from '../../../protocols/incomplete.ts';
import type { StepContext } from '../context/step-context.ts';
import { formatIncompleteNotice, formatIncompleteReason, formatIncompleteTitle } from '../markdown/incomplete.ts';
import { renderCode, renderInline } from '../markdown/outgoing.ts';
import { formatAnswerBody, joinBlocks, RULES_FOOTER } from '../markdown/result-comment.ts';
import type { Intent } from '../tools/tool.ts';
import type { Analysis } from '../workflow/analysis.ts';
import { hasBlockingFinding, hasFindingAtLeast } from './output.ts';

/** An analysis with the findings that are still open from earlier ones. */
export type CumulativeAnalysis = Analysis & {
  /** Whether a finding should block a merge. Default: `hasBlockingFinding`, which considers only the newest answer. */
  readonly isBlocked?: boolean;
};

/** Returns the general's check of the commit. It passes only if the review is complete. */
export function buildCheckIntent(
  analysis: CumulativeAnalysis,
  step: StepContext,
  { isReport = false } = {},
): Intent | undefined {
  const { repository, sha, redact, by } = step.toolContext;
  if (sha === undefined || repository === '') return undefined;
  const { incomplete } = analysis;
  const isFailed = !isReport && (analysis.isBlocked ?? hasBlockingFinding(analysis));
  const isNeutral = isReport || incomplete !== undefined || hasFindingAtLeast(analysis, 'medium');
  const unfinished = incomplete?.retryAt === undefined ? 'given-up' : 'pending';
  const body: CheckBody = {
    name: by.general,
    conclusion: isFailed ? 'failure' : isNeutral ? 'neutral' : 'success',
    title: renderInline(formatCheckTitle(analysis, isFailed), redact),
    summary: formatCheckSummary(analysis, step),
    // A metrics report is not a verdict, so no merge waits for it.
    ...(incomplete !== undefined && !isFailed && !isReport && { unfinished }),
  };
  return { kind: 'check-run', target: { repository, sha }, body };
}

function formatCheckTitle({ answer, incomplete, degraded }: Analysis, isFailed: boolean): string {
  if (incomplete !== undefined && !isFailed) {
    const pendingSuffix = incomplete.state === 'partial' ? ' so far' : ' yet';
    return `${formatIncompleteTitle(incomplete)}${incomplete.retryAt === undefined ? '' : pendingSuffix}: ${formatCause(incomplete)}`;
  }
  const worst = answer.findings[0];
  if (worst === undefined) return degraded === undefined ? 'Nothing found' : 'Nothing found by fixed rules';
  return worst.severity === 'info' ? 'For information' : `${worst.severity}: ${worst.title}`.slice(0, 200);
}

function formatCheckSummary(
  { answer, incomplete, degraded, skipped = [] }: Analysis,
  { toolContext }: StepContext,
): string {
  const { redact, isPullRequest } = toolContext;
  const hasFindings = answer.findings.length > 0;
  return joinBlocks([
    incomplete === undefined
      ? ''
      : (isPullRequest ? formatIncompleteNotice : formatIncompleteReason)(incomplete, redact),
    hasFindings ? formatAnswerBody(answer, redact) : '',
    hasFindings && degraded !== undefined ? RULES_FOOTER : '',
    skipped.length === 0
      ? ''
      : `Left out as generated, vendored or binary: ${skipped.map((path) => renderCode(path, redact)).join(', ')}`,
  ]);
}
