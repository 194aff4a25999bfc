import type { CheckBody } from '#protocols/effects/effect-bodies.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import { isTestSuggestion } from '#protocols/work/result.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { rankFinding } from '#roles/policy/fit-answer.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import {
  formatIncompleteNotice,
  formatIncompleteReason,
  formatIncompleteTitle,
} from '../../context/markdown/incomplete.ts';
import { renderCode, renderInline } from '../../context/markdown/outgoing.ts';
import { formatAnswerBody, joinBlocks, RULES_FOOTER } from '../../context/markdown/result-comment.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import type { Intent } from '../../context/tools/tool.ts';
import { hasBlockingFinding, hasDefectAtLeast } from './output.ts';

/** An analysis with the findings that are still open from earlier ones. */
export type CumulativeAnalysis = Analysis & {
  /** Whether a finding should block a merge. Default: `hasBlockingFinding`, which considers only the newest answer. */
  readonly isBlocked?: boolean;
};

interface CheckOptions {
  readonly name: string;
  readonly redact: Redact;
  readonly isPullRequest: boolean;
  readonly isReport?: boolean;
}

/** Returns the general's check of the commit. It passes only if the review is complete. */
export function buildCheckIntent(
  analysis: CumulativeAnalysis,
  step: StepContext,
  { isReport = false } = {},
): Intent | undefined {
  const { repository, sha, redact, by, isPullRequest } = step.toolContext;
  if (sha === undefined || repository === '') return undefined;
  const body = buildCheckBody(analysis, { name: by.general, redact, isPullRequest, isReport });
  return { kind: 'check-run', target: { repository, sha }, body };
}

export function buildCheckBody(analysis: CumulativeAnalysis, options: CheckOptions): CheckBody {
  const { name, redact, isReport = false } = options;
  const { incomplete, answer } = analysis;
  const findings = answer.findings.toSorted((a, b) => rankFinding(b) - rankFinding(a));
  const isFailed = !isReport && (analysis.isBlocked ?? hasBlockingFinding(analysis));
  const isNeutral = isReport || incomplete !== undefined || hasDefectAtLeast(analysis, 'medium');
  const unfinished = incomplete?.retryAt === undefined ? 'given-up' : 'pending';
  return {
    name,
    conclusion: isFailed ? 'failure' : isNeutral ? 'neutral' : 'success',
    title: renderInline(formatCheckTitle({ ...analysis, answer: { ...answer, findings } }, isFailed), redact),
    summary: formatCheckSummary(analysis, options),
    // A metrics report is not a verdict, so no merge waits for it.
    ...(incomplete !== undefined && !isFailed && !isReport && { unfinished }),
  };
}

function formatCheckTitle({ answer, incomplete, degraded, passed }: Analysis, isFailed: boolean): string {
  if (incomplete !== undefined && !isFailed) {
    const pendingSuffix = incomplete.state === 'partial' ? ' so far' : ' yet';
    return `${formatIncompleteTitle(incomplete)}${incomplete.retryAt === undefined ? '' : pendingSuffix}: ${formatCause(incomplete)}`;
  }
  const worst = answer.findings[0];
  if (worst === undefined && passed !== undefined) return `Skipped: ${passed}`;
  if (worst === undefined) return degraded === undefined ? 'No findings' : 'No findings from fixed rules';
  if (isTestSuggestion(worst)) return 'No defects, only suggested tests';
  return worst.severity === 'info' ? 'Informational findings only' : `${worst.severity}: ${worst.title}`.slice(0, 200);
}

function formatCheckSummary(
  { answer, incomplete, degraded, skipped = [] }: Analysis,
  { redact, isPullRequest }: CheckOptions,
): string {
  const hasFindings = answer.findings.length > 0;
  return joinBlocks([
    incomplete === undefined
      ? ''
      : (isPullRequest ? formatIncompleteNotice : formatIncompleteReason)(incomplete, redact),
    hasFindings ? formatAnswerBody(answer, redact) : '',
    hasFindings && degraded !== undefined ? RULES_FOOTER : '',
    skipped.length === 0 ? '' : formatSkippedFiles(skipped, redact),
  ]);
}

export function formatSkippedFiles(paths: readonly string[], redact: CheckOptions['redact']): string {
  return `Skipped generated, vendored or binary files: ${paths.map((path) => renderCode(path, redact)).join(', ')}`;
}
