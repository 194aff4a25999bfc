import { MAX_HOPS } from '#protocols/effects/marker.ts';
import type { Severity } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { OutputKind } from '#protocols/manifest.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { type Answer, type Finding, isTestSuggestion, type ReviewNote } from '#protocols/work/result.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { allowedOutput } from '#roles/policy/allowed-tools.ts';
import { rankFinding } from '#roles/policy/fit-answer.ts';
import { isOwnWork } from '#roles/replica/tables/developed-pulls.ts';
import { isNoReply } from '../context/prompts/reply.ts';
import type { StepContext } from '../context/task/step-context.ts';
import { describeOtherFiles } from '../repository/diff/other-files.ts';
import { createFileReader } from '../repository/file-reader.ts';
import type { CumulativeAnalysis } from '../runtime/outputs/check.ts';
import { hasBlockingFinding, hasFindingAtLeast } from '../runtime/outputs/output.ts';
import { findCarriedDismissals } from './dismissals/other-pulls.ts';
import { listAwaited } from './publishing/awaited-specialists.ts';
import { loadPullRecords } from './pull-records.ts';
import { type EarlierRemark, isOwnOpen, toEarlierRemarks, toFinding } from './remarks/earlier-remarks.ts';
import { collectRemarks, deriveRemarkId, isSeriousRemark } from './remarks/remarks.ts';
import { assignRemarkIds, findRepeats } from './remarks/repeats.ts';
import type { ReviewSession } from './reviewing.ts';

/** Minimum severity of a finding that is shown on a pull request, by output kind. Metrics are shown at any severity. */
const MIN_SEVERITY: Readonly<Record<OutputKind, Severity>> = {
  comment: 'low',
  review: 'low',
  'check-run': 'low',
  report: 'info',
  'release-note': 'medium',
  label: 'high',
  chat: 'info',
  issue: 'info',
  'pull-request': 'info',
};

export function minSeverityOf({ manifest }: Pick<StepContext, 'manifest'>): Severity {
  return MIN_SEVERITY[manifest.output];
}

/** Builds the recorded note of a review, from which the publishing node renders what people see. */
export async function buildReviewResult(
  analysis: Analysis,
  { head, base, paths, narrowed, progress, unmet, shown, earlier }: ReviewSession,
  step: StepContext,
): Promise<Pick<Analysis, 'answer' | 'review'>> {
  const { task, manifest, trust, toolContext, parts } = step;
  const answer = withSettled(analysis, earlier);
  if (task.event.hops + 1 > MAX_HOPS) return { answer };
  const position = { head, earlier };
  const read = createFileReader(toolContext);
  const repeats = {
    ...assignRemarkIds(answer, position),
    ...(await findRepeats(answer, position, read)),
  };
  const found = answer.findings.map((finding, i) => ({
    ...finding,
    id: repeats[i] ?? deriveRemarkId(finding, { general: task.general.name, note: { head } }),
    head,
    path: finding.where,
    isWish: isTestSuggestion(finding) || undefined,
  }));
  const stillOpen = earlier.filter((each) => isOwnOpen(each) && !answer.settled?.includes(each.id));
  const dismissals = await findCarriedDismissals([...found, ...stillOpen], read, step);
  const carried = stillOpen.filter(isSeriousRemark).map(({ id }) => id);
  const review: ReviewNote = {
    title: manifest.title,
    head,
    base,
    paths,
    ...(hasListedFiles(analysis) && (await describeOtherFiles(toolContext))),
    narrowed,
    ...(analysis.incomplete?.state === 'partial' && { progress }),
    ...(carried.length > 0 && { carried }),
    ...(dismissals.length > 0 && { dismissals }),
    awaits: listAwaited(head, analysis.requested, unmet),
    least: minSeverityOf(step),
    onLines: allowedOutput(trust, 'review') === 'review' || isOwnWork(task.event, parts.tables),
    ...(Object.keys(repeats).length > 0 && { repeats }),
    shown: answer.findings.length > 0 ? shown : undefined,
    ...(task.team && { oneReviewer: true }),
    ...(givesAdvice(analysis, step) && { advises: true }),
  };
  return { answer, review };
}

/** The list is then cached, so counting its files costs no request. */
function hasListedFiles({ incomplete, read, passed }: Analysis): boolean {
  return (incomplete === undefined || incomplete.waiting !== undefined) && (read !== 'nothing' || passed !== undefined);
}

/** Reviewers speak through their findings, and other generals may only set labels. */
function givesAdvice(analysis: Analysis, step: StepContext): boolean {
  const { name, output, approval } = step.manifest;
  // An answer without findings is not submitted for approval.
  const isApproved = approval.length === 0 || hasFindingAtLeast(analysis, minSeverityOf(step));
  const hasText = getAnswerer(analysis).judges && !isNoReply(analysis.answer);
  return hasText && isApproved && output !== 'label' && !hasTrait(name, 'reviews-commits');
}

/**
 * Adds settled remarks: those about reverted files, and those that the engine can judge. A model can settle only
 * remarks that it was shown. Rules check everything, so a remark that they no longer find is settled.
 */
function withSettled({ answer, degraded, incomplete, ...by }: Analysis, earlier: readonly EarlierRemark[]): Answer {
  const { settled: claimed = [], ...rest } = answer;
  const didRulesRun = degraded !== undefined && incomplete === undefined;
  const isFound = ({ title, path = '', pathNow = path }: EarlierRemark) =>
    answer.findings.some((finding) => finding.title === title && (finding.where ?? '') === pathNow);
  const isJudged = (each: EarlierRemark) =>
    getAnswerer(by).judges ? claimed.includes(each.id) : didRulesRun && each.isByRules && !isFound(each);
  const settled = earlier.filter((each) => isOwnOpen(each) && (each.isReverted || isJudged(each)));
  return settled.length === 0 ? rest : { ...rest, settled: settled.map(({ id }) => id) };
}

/** Adds earlier findings that are still open, for a check, which covers the whole commit. */
export function withOpenFindings(analysis: Analysis, { earlier }: ReviewSession): CumulativeAnalysis {
  const { answer } = analysis;
  const { settled = [] } = withSettled(analysis, earlier);
  // A partner's findings appear only in the summary.
  const stillOpen = earlier.filter((each) => isOwnOpen(each) && !each.isAdopted && !settled.includes(each.id));
  const isNew = ({ title }: EarlierRemark) => !answer.findings.some((finding) => finding.title === title);
  const findings = [...answer.findings, ...stillOpen.filter(isNew).map(toFinding)];
  const isBlocked = hasBlockingFinding(analysis) || stillOpen.some((each) => each.isGrave);
  return { ...analysis, answer: { ...answer, findings: findings.sort(bySeverityDesc) }, isBlocked };
}

/** For an answer after the pull request was closed: removes findings that were already remarks while it was open. */
export async function withoutRemarked(answer: Answer, { task, toolContext, parts }: StepContext): Promise<Answer> {
  const { event, general } = task;
  const head = event.data.pullRequest?.head.sha;
  if (head === undefined || answer.findings.length === 0) return answer;
  const { reviews, verdicts } = await loadPullRecords(event.subject, parts, event.id);
  const earlier = toEarlierRemarks(collectRemarks(reviews, [], verdicts), [], general.name);
  const repeats = await findRepeats(answer, { head, earlier }, createFileReader(toolContext));
  return { ...answer, findings: answer.findings.filter((_, i) => repeats[i] === undefined) };
}

function bySeverityDesc(a: Finding, b: Finding): number {
  return rankFinding(b) - rankFinding(a);
}
