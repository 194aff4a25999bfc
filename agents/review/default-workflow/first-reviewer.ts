import { truncate } from '#lib/truncate.ts';
import { hasTrait, parseGeneralName } from '#protocols/generals.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { SpecialistRequest } from '#protocols/work/review-team.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { fitAnswer } from '#roles/policy/fit-answer.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { findRuleFindings } from '../../runtime/rules/offline-answer.ts';
import { type EarlierRemark, isOwnOpen } from '../remarks/earlier-remarks.ts';
import type { ReviewSession } from '../reviewing.ts';

const MAX_REASON_CHARS = 200;
const MAX_NAME_CHARS = 40;
const MAX_IGNORED_REQUESTS = 3;
const RULES_GAP = 'The fixed rules could not read everything that they check.';

function isFirstReviewer({ team, general }: TaskContext): boolean {
  return team !== undefined && hasTrait(general.name, 'reads-first');
}

/**
 * Returns the first request for each specialist of the team, and for a few other names. Only the code reviewer may
 * request one.
 */
export function selectRequests(
  requests: readonly SpecialistRequest[],
  task: TaskContext,
): SpecialistRequest[] | undefined {
  if (!isFirstReviewer(task)) return undefined;
  const team = task.team?.specialists ?? [];
  const cleaned = requests.flatMap(({ general, reason }) =>
    resolveNames(general, team).map((name) => ({
      general: name,
      reason: truncate(reason.replace(/[\s\p{Cc}]+/gu, ' ').trim(), MAX_REASON_CHARS),
    })),
  );
  // Some models write `none` for an empty list.
  const others = cleaned
    .map(({ general }) => general)
    .filter((name) => !team.includes(name) && !/^(?:none)?$/i.test(name));
  const names = [...team, ...[...new Set(others)].slice(0, MAX_IGNORED_REQUESTS)];
  const selected = names.flatMap((name) => cleaned.find(({ general }) => general === name) ?? []);
  return selected.length === 0 ? undefined : selected;
}

/** Returns the specialists that a text such as `Security agent, QA` names, or else the text as one plain name. */
function resolveNames(text: string, team: readonly string[]): string[] {
  const words = text.match(/\p{L}+/gu) ?? [];
  const phrases = words.flatMap((word, at) => [word, `${word} ${words[at + 1] ?? ''}`]).map(parseGeneralName);
  const named = team.filter((name) => phrases.includes(name));
  return named.length > 0 ? named : [truncate(text.replace(/[^\p{L}\p{N}-]+/gu, ' ').trim(), MAX_NAME_CHARS)];
}

/** Adds the requests for specialists of the team. Nobody can meet the others, so they become notes. */
export function withRequests(
  analysis: Analysis,
  requests: readonly SpecialistRequest[],
  { team }: TaskContext,
): Analysis {
  const requested = requests.filter(({ general }) => team?.specialists.includes(general));
  const notes = requests.filter((each) => !requested.includes(each)).map(describeIgnoredRequest);
  return {
    ...analysis,
    ...(requested.length > 0 && { requested }),
    ...(notes.length > 0 && { caveats: [...(analysis.caveats ?? []), ...notes] }),
  };
}

function describeIgnoredRequest({ general, reason }: SpecialistRequest): string {
  const note = `The code reviewer asked for “${general}”, which is not a specialist that it can request.`;
  return reason === '' ? note : `${note} Its reason: ${reason}`;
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
  if (reviewing === undefined || !getAnswerer(analysis).judges || !isFirstReviewer(step.task)) return analysis;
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
