import type { Severity } from '../../../protocols/event.ts';
import { SEVERITIES } from '../../../protocols/event-words.ts';
import type { OutputKind } from '../../../protocols/manifest.ts';
import { MAX_HOPS } from '../../../protocols/marker.ts';
import type { Answer, Finding, ReviewNote } from '../../../protocols/result.ts';
import { allowedOutput } from '../../policy/allowed-tools.ts';
import { isOwnWork } from '../../replica/tables/developed.ts';
import type { StepContext } from '../context/step-context.ts';
import { unlessRefused } from '../context/unless-refused.ts';
import { lackText } from '../markdown/incomplete.ts';
import type { Whole } from '../outputs/check.ts';
import { isGrave } from '../outputs/output.ts';
import type { Analysis } from '../workflow/analysis.ts';
import { asFinding, type Earlier, earlierOf, isOwnOpen } from './earlier.ts';
import { recordedOf } from './recorded.ts';
import { remarksOf } from './remarks.ts';
import { newIdsOf, type ReadFile, repeatsOf } from './repeats.ts';
import type { Reviewing } from './reviewing.ts';

/**
 * Least severity of a finding that a pull request shows, by the general's output. Metrics are worth showing at any
 * severity.
 */
const LEAST: Readonly<Record<OutputKind, Severity>> = {
  comment: 'low',
  review: 'low',
  'check-run': 'low',
  report: 'info',
  'release-note': 'medium',
  label: 'high',
};

export function leastOf({ manifest }: Pick<StepContext, 'manifest'>): Severity {
  return LEAST[manifest.output];
}

/** Makes the recorded note of a review, from which the node that writes at the pull request makes what people see. */
export async function reviewed(
  analysis: Analysis,
  { head, base, paths, earlier }: Reviewing,
  step: StepContext,
): Promise<Pick<Analysis, 'answer' | 'review'>> {
  const { task, manifest, trust, site, parts } = step;
  const answer = withSettled(analysis, earlier);
  if (task.event.hops + 1 > MAX_HOPS) return { answer };
  const place = { head, earlier };
  const repeats = { ...newIdsOf(answer, place), ...(await repeatsOf(answer, place, reading(site))) };
  const unread = analysis.incomplete && lackText(analysis.incomplete, site.redact);
  const review: ReviewNote = {
    title: manifest.title,
    head,
    ...(base && { base }),
    ...(paths !== undefined && { paths }),
    least: leastOf(step),
    onLines: allowedOutput(trust, 'review') === 'review' || isOwnWork(task.event, parts.tables),
    ...(Object.keys(repeats).length > 0 && { repeats }),
    ...(unread !== undefined && { unread }),
  };
  return { answer, review };
}

/**
 * Adds settled remarks: those about files that were reverted, and of the others what the engine can judge. A model can
 * settle only remarks that it was shown. Rules that ran check everything, so what they no longer find is settled.
 */
function withSettled({ answer, engine, degraded, incomplete }: Analysis, earlier: readonly Earlier[]): Answer {
  const { settled: said = [], ...rest } = answer;
  const hasRulesRun = degraded !== undefined && incomplete === undefined;
  const isFound = ({ title, path = '', pathNow = path }: Earlier) =>
    answer.findings.some((finding) => finding.title === title && (finding.where ?? '') === pathNow);
  const isJudged = (each: Earlier) =>
    engine === 'model' ? said.includes(each.id) : hasRulesRun && each.isByRules && !isFound(each);
  const settled = earlier.filter((each) => isOwnOpen(each) && (each.isReverted || isJudged(each)));
  return settled.length === 0 ? rest : { ...rest, settled: settled.map(({ id }) => id) };
}

/** Adds earlier findings that are still open, for a check, which covers the whole commit. */
export function wholeOf(analysis: Analysis, { earlier }: Reviewing): Whole {
  const { answer } = analysis;
  const { settled = [] } = withSettled(analysis, earlier);
  const still = earlier.filter((each) => isOwnOpen(each) && !settled.includes(each.id));
  const isNew = ({ title }: Earlier) => !answer.findings.some((finding) => finding.title === title);
  const findings = [...answer.findings, ...still.filter(isNew).map(asFinding)];
  const isBlocked = isGrave(analysis) || still.some((each) => each.isGrave);
  return { ...analysis, answer: { ...answer, findings: findings.sort(gravestFirst) }, isBlocked };
}

/** Removes findings that were remarked while the pull request was open, for an answer after its end. */
export async function unremarked(answer: Answer, { task, site, parts }: StepContext): Promise<Answer> {
  const { event, general } = task;
  const head = event.data.pullRequest?.head.sha;
  if (head === undefined || answer.findings.length === 0) return answer;
  const { reviews } = await recordedOf(event.subject, parts, event.id);
  const earlier = earlierOf(remarksOf(reviews), [], general.name);
  const repeats = await repeatsOf(answer, { head, earlier }, reading(site));
  return { ...answer, findings: answer.findings.filter((_, i) => repeats[i] === undefined) };
}

function gravestFirst(a: Finding, b: Finding): number {
  return SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity);
}

/** Reads each file at each commit once. */
export function reading({
  forge,
  repository,
  signal,
}: Pick<StepContext['site'], 'forge' | 'repository' | 'signal'>): ReadFile {
  const texts = new Map<string, Promise<string | undefined>>();
  return ({ path, ref }) => {
    const key = `${ref} ${path}`;
    const text = texts.get(key) ?? readText();
    texts.set(key, text);
    return text;

    async function readText(): Promise<string | undefined> {
      const file = await unlessRefused(forge?.file({ repository, path, ref }, signal), signal);
      return file === undefined || file.cut ? undefined : file.text;
    }
  };
}
