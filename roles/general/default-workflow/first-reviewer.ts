import { truncate } from '../../../lib/truncate.ts';
import { hasTrait, parseGeneralName } from '../../../protocols/generals.ts';
import type { SpecialistRequest } from '../../../protocols/work/review-team.ts';
import { fitAnswer } from '../../policy/fit-answer.ts';
import type { StepContext } from '../context/step-context.ts';
import { type EarlierRemark, isOwnOpen } from '../review/earlier-remarks.ts';
import type { ReviewSession } from '../review/reviewing.ts';
import { findRuleFindings } from '../rules/offline-answer.ts';
import type { Analysis } from '../workflow/analysis.ts';
import type { TaskContext } from '../workflow/workflow.ts';

const MAX_REASON_CHARS = 200;
const RULES_GAP = 'The fixed rules could not read everything that they check.';

function isFirstReviewer({ team, general }: TaskContext): boolean {
  return team !== undefined && hasTrait(general.name, 'reads-first');
}

/** Returns the first request for each specialist of the team. Only the code reviewer may request one. */
export function selectRequests(
  requests: readonly SpecialistRequest[],
  task: TaskContext,
): SpecialistRequest[] | undefined {
  const selected = (isFirstReviewer(task) ? (task.team?.specialists ?? []) : []).flatMap((general) => {
    const request = requests.find((each) => parseGeneralName(each.general) === general);
    return request === undefined ? [] : { general, reason: truncate(request.reason.trim(), MAX_REASON_CHARS) };
  });
  return selected.length === 0 ? undefined : selected;
}

/**
 * Adds what the fixed rules of all generals find to the code reviewer's answer, because it may be the only one. The
 * rules, not the model, decide when their own remarks are fixed.
 */
export async function withRuleFindings(
  analysis: Analysis,
  reviewing: ReviewSession | undefined,
  step: StepContext,
): Promise<Analysis> {
  if (reviewing === undefined || analysis.engine !== 'model' || !isFirstReviewer(step.task)) return analysis;
  const { findings, isComplete, hasGap } = await findRuleFindings(step);
  const isFound = ({ title, path, pathNow = path }: EarlierRemark) =>
    findings.some((finding) => finding.title === title && finding.where === pathNow);
  const own = reviewing.earlier.filter((each) => isOwnOpen(each) && each.isByRules);
  const { answer } = analysis;
  const claimed = (answer.settled ?? []).filter((id) => !own.some((each) => each.id === id && isFound(each)));
  const settled = [...new Set([...claimed, ...own.flatMap((each) => (isComplete && !isFound(each) ? each.id : []))])];
  const all = [...answer.findings, ...findings.map((each) => ({ ...each, isByRules: true as const }))];
  return {
    ...analysis,
    ...(hasGap && { caveats: [...(analysis.caveats ?? []), RULES_GAP] }),
    answer: fitAnswer({ ...answer, findings: all, settled: settled.length > 0 ? settled : undefined }),
  };
}
