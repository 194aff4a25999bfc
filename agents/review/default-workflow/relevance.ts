import { filterInTurns } from '#lib/turns.ts';
import { hasTrait } from '#protocols/generals.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { listNamedSpecialists, parseReviewCommand, parseReviewRetry } from '#roles/policy/review.ts';
import { loadSettingsWithProblems } from '../../context/settings/repository-settings.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { findSkipReason } from '../../repository/diff/changed-files.ts';
import type { ReviewScope } from '../../repository/diff/scope.ts';
import { describeGap } from '../baseline.ts';
import { hasOpenRemarks } from '../reviewing.ts';
import { findSignal, touchesPaths } from './signals.ts';
import type { AnalysisState } from './state.ts';

export interface Relevance {
  /** The result of a general that calls no model. */
  readonly skipped?: Analysis;
  /** Why a specialist reads the change. */
  readonly joined?: string;
}

const HELP = {
  signals: 'the signals in docs/reviews.md#choose-the-reviewers',
  appliesTo: 'appliesTo in docs/generals.md#the-manifest',
} as const;

/** Decides whether a general needs a model for a change: a specialist by its `signals`, others by `appliesTo`. */
export async function judgeRelevance(
  scope: ReviewScope,
  transcript: AnalysisState,
  step: StepContext,
): Promise<Relevance> {
  const relevance = await judgeNewFiles(scope, transcript, step);
  if (relevance.skipped === undefined || scope.deferred?.[0] === undefined) return relevance;
  // A push that does not concern a general leaves its review as partial as it was.
  const { passed: _, ...skipped } = relevance.skipped;
  const incomplete = describeGap({ ...scope, files: [] }, {}, transcript.reviewing);
  return { skipped: { ...skipped, read: 'model', incomplete } };
}

async function judgeNewFiles(scope: ReviewScope, transcript: AnalysisState, step: StepContext): Promise<Relevance> {
  const { appliesTo, signals } = step.manifest;
  if (signals !== undefined && isStandingBy(step)) {
    const joined = (await findDuty(scope, transcript, step)) ?? (await describeSignal(scope, step));
    return joined === undefined ? skip(`no signal${formatRange(scope)}, and not requested`, 'signals') : { joined };
  }
  if (appliesTo === undefined) return {};
  const { paths, minFiles = Number.POSITIVE_INFINITY } = appliesTo;
  const source = scope.files.filter((file) => findSkipReason(file) === undefined);
  const isRelevant = source.length >= minFiles || (await touchesAny(paths, source));
  if (isRelevant || (await findDuty(scope, transcript, step)) !== undefined) return {};
  const size = Number.isFinite(minFiles) ? `, and fewer than ${minFiles} files in total` : '';
  return skip(`no relevant files changed${formatRange(scope)}${size}`, 'appliesTo');
}

/** A specialist relies on the code reviewer, unless the operator's manifest keeps that one from this author. */
function isStandingBy({ task: { team, general }, trust, parts }: StepContext): boolean {
  const isExcluded = parts.manifests
    .values()
    .some((each) => hasTrait(each.name, 'reads-first') && !each.trust.includes(trust));
  return team?.specialists.includes(general.name) === true && !isExcluded;
}

/** Returns why a general has to read the change, whatever its manifest says. */
export async function findDuty(
  scope: ReviewScope,
  transcript: AnalysisState,
  step: StepContext,
): Promise<string | undefined> {
  const { team, general, event } = step.task;
  const request = team?.requested?.find((each) => each.general === general.name);
  if (request !== undefined) return ['requested by the code reviewer', request.reason].filter(Boolean).join(': ');
  // A retry names its general, as a person does.
  if (parseReviewRetry(event) !== undefined && !event.data.facts?.wasSkipped) return 'an unfinished review is retried';
  if (isChosenByPerson(step)) return 'requested by a person';
  if (await isRequiredByRepository(scope, step)) return 'requested by reviews.specialists';
  // Only this review can tell whether the gap is closed, unless deferred files keep it open.
  if (scope.isResumed || scope.deferred?.length === 0) return 'its last review was partial';
  // Only a model can settle a remark.
  if (hasOpenRemarks(transcript)) return 'it has open findings';
  return scope.isCut ? 'the list of changed files is truncated' : undefined;
}

export function isChosenByPerson({ task: { event, general } }: StepContext): boolean {
  const command = parseReviewCommand(event);
  if (listNamedSpecialists(event).includes(general.name)) return true;
  if (event.data.facts?.wasSkipped) return false;
  return event.data.asked?.generals !== undefined || (command?.name === 'review' && command.isFull);
}

async function isRequiredByRepository({ files }: ReviewScope, { task, toolContext }: StepContext): Promise<boolean> {
  const { specialists } = (await loadSettingsWithProblems(toolContext)).settings.reviews;
  for (const { general, paths } of specialists)
    if (general === task.general.name && (await touchesAny(paths, files))) return true;
  return false;
}

async function touchesAny(patterns: readonly string[], files: ReviewScope['files']): Promise<boolean> {
  return (await filterInTurns(files, (file) => touchesPaths(patterns, file))).length > 0;
}

async function describeSignal(scope: ReviewScope, step: StepContext): Promise<string | undefined> {
  const signal = await findSignal(scope, step);
  return signal && `the change has ${signal}`;
}

function formatRange({ since }: ReviewScope): string {
  return since === undefined ? '' : ` since ${since.slice(0, 7)}`;
}

function skip(reason: string, key: keyof typeof HELP): Relevance {
  return { skipped: { ...createNoteAnalysis(`Skipped: ${reason} (see ${HELP[key]}).`), passed: reason } };
}
