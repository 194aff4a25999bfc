import { hasTrait } from '#protocols/generals.ts';
import { CONTEXT_FULL, type ContextFull } from '#protocols/work/context-window.ts';
import type { Answer } from '#protocols/work/result.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { AuditedAction, TaskContext } from '#roles/general/workflow/workflow.ts';
import { isFiringAlert } from '#roles/policy/alerts.ts';
import { detectBlockage, isUnavailable } from '#roles/policy/failure.ts';
import { fitAnswer } from '#roles/policy/fit-answer.ts';
import type { Model } from '#roles/ports/models/model.ts';
import { redactJson } from '#roles/text/secrets/redact.ts';
import { isMarkdownGeneral } from '../../context/prompts/definitions.ts';
import { showsLines } from '../../context/prompts/prompt.ts';
import { isProposing } from '../../context/prompts/proposing.ts';
import { isLabelling } from '../../context/prompts/reply.ts';
import { classifyTopic } from '../../context/prompts/subject.ts';
import { type StepContext, shouldReadDiff } from '../../context/task/step-context.ts';
import { listSkippedFiles } from '../../repository/diff/changed-files.ts';
import { listLargestFiles } from '../../repository/diff/pages.ts';
import { loadReviewScope, type ReviewScope } from '../../repository/diff/scope.ts';
import { getSharedScope } from '../../repository/diff/shared-scope.ts';
import type { PromptSpace } from '../../runtime/loop/agent.ts';
import { type StopReason, type Turn, think } from '../../runtime/loop/think.ts';
import { restartConversation } from '../../runtime/loop/transcript.ts';
import { answerOffline } from '../../runtime/rules/offline-answer.ts';
import { toFallbackReason } from '../../runtime/rules/offline-rules.ts';
import { isScheduled, requireAnswer } from '../../runtime/rules/stand-in.ts';
import { describeGap, describeProgress, getBaseline } from '../baseline.ts';
import { withShownCode } from '../check/shown-code.ts';
import { hasOpenRemarks } from '../reviewing.ts';
import { getAnswerForm, type ModelAnswer } from './answer-form.ts';
import { assessCompleteness, buildFinalAnswer, MAX_BATCHES, MAX_REVIEW_BYTES, withBatch } from './batches.ts';
import { selectRequests } from './first-reviewer.ts';
import { narrowScope, withNarrowing } from './narrowing.ts';
import { type AnalysisPrompt, buildPrompt, listToolSpecs } from './prompt.ts';
import { markCheckPending } from './publish.ts';
import { judgeRelevance } from './relevance.ts';
import { isSoleReader } from './sole-reader.ts';
import type { AnalysisState } from './state.ts';
import { findUnchecked, markUnchecked } from './unchecked.ts';
import { NO_DIFF } from './unread-diff.ts';

/** The next step of the loop, or with `analysis` its result. */
export type ThinkResult = { readonly transcript: AnalysisState; readonly actions?: readonly AuditedAction[] } & (
  | { readonly to: 'think' | 'act' }
  | { readonly analysis: Analysis }
);

type AnalysisTurn = Turn<ModelAnswer, AnalysisState, AnalysisPrompt>;

/**
 * Asks the model once. A review has a page of the diff in its first prompt, and a page counts as read only with the
 * answer to that prompt.
 */
export async function analyse(before: AnalysisState, step: StepContext, model: Model): Promise<ThinkResult> {
  const { scope: whole, unreviewed, judged } = await loadChanges(before, step);
  if (whole === undefined && before.batches !== undefined) return concludeReview(before, whole, DIFF_GONE, step);
  const { skipped, joined } = judged && before.turns === 0 ? await judgeRelevance(judged, before, step) : {};
  if (skipped !== undefined) return { transcript: before, analysis: skipped };
  const isSole = whole !== undefined && before.turns === 0 && (await isSoleReader(whole, step));
  const started = { ...before, joined: joined ?? before.joined, ...(isSole && { isSoleReader: true }) };
  const scope = whole && (await narrowScope(whole, started, step));
  const transcript = scope === undefined ? started : withNarrowing(started, scope);
  const agent = {
    form: getAnswerForm(step.manifest, {
      settles: transcript.reviewing !== undefined,
      hasTeam: step.task.team !== undefined,
      namesChange: isInvestigation(step.task),
      proposes: isProposing(step.manifest, step.task.event),
      setsLabels: isLabelling(step.manifest, step.parts),
      hasLines: showsLines(step.manifest, step.task.event, scope !== undefined),
    }),
    tools: () => listToolSpecs(transcript, step),
    prompt: (space: PromptSpace) => buildPrompt(transcript, { scope, unreviewed }, space, step),
  };
  const turn = await think(transcript, agent, step, model);
  return { ...(await continueAfter(turn, transcript, scope, step)), actions: [...turn.actions, ...auditSplit(turn)] };
}

/** A Markdown general has no answer then, which must not hold up a change outside its paths. */
export async function analyseWithoutModel(before: AnalysisState, step: StepContext): Promise<Analysis> {
  const maySkip = isMarkdownGeneral(step.manifest.name, step.parts) && step.manifest.appliesTo !== undefined;
  const { judged } = maySkip ? await loadChanges(before, step) : {};
  const { skipped } = judged ? await judgeRelevance(judged, before, step) : {};
  return skipped ?? answerOffline(step);
}

/** `judged` is the change that decides whether the general is needed. */
export async function loadChanges(before: AnalysisState, step: StepContext) {
  const isReview = shouldReadDiff(step, before);
  const scope = isReview
    ? await loadReviewScope(step.toolContext, getBaseline(before.reviewing))
    : getSharedScope(step.task.event);
  const unreviewed = isReview ? undefined : await loadUnreviewedChange(step);
  // A push may matter without any file, as that of a tag does.
  const judged = scope ?? (step.toolContext.isPullRequest || step.task.failedRun ? unreviewed : undefined);
  return { scope, unreviewed, judged };
}

function isInvestigation({ general, event, assignment }: TaskContext): boolean {
  return assignment !== undefined && isFiringAlert(event) && hasTrait(general.name, 'investigates-alerts');
}

/** Returns the change of a closed pull request, a push or a failed CI run, which the model would otherwise ask for first. */
async function loadUnreviewedChange({ task, allowed, toolContext }: StepContext): Promise<ReviewScope | undefined> {
  const isAboutChange = task.failedRun !== undefined || ['change', 'push'].includes(classifyTopic(task.event));
  return isAboutChange && allowed.includes('read_diff') ? loadReviewScope(toolContext) : undefined;
}

/** Lets `explain` say that a larger context window might have needed no batches. */
function auditSplit({ assumed, prompt: { page } }: AnalysisTurn): readonly AuditedAction[] {
  if (assumed === undefined || page === undefined || page.isLast) return [];
  return [{ type: CONTEXT_FULL, name: 'batches', payload: { isSplit: true, assumed } satisfies ContextFull }];
}

async function continueAfter(
  turn: AnalysisTurn,
  transcript: AnalysisState,
  scope: ReviewScope | undefined,
  step: StepContext,
): Promise<ThinkResult> {
  const isReview = shouldReadDiff(step, transcript);
  const { page, caveats, places } = turn.prompt;
  if (turn.next === 'stop')
    return concludeReview(transcript, scope, await fallBack(turn, transcript, step), step, caveats);
  if (turn.next === 'think') return { to: 'think', transcript: turn.transcript };
  if (turn.next !== 'answer') {
    const hasSeenAll = scope && page && describeGap(scope, page.cursor) === undefined;
    return { to: 'act', transcript: { ...turn.transcript, ...(isReview && { hasUnread: !hasSeenAll }) } };
  }
  // Redact before the answer is truncated: a partial secret is not recognised.
  const {
    specialists = [],
    change,
    proposal,
    obsolete,
    settled,
    ...fields
  } = redactJson(turn.answer, step.toolContext.redact) as ModelAnswer;
  const answer = hasOpenRemarks(transcript) ? { ...fields, settled } : fields;
  if (scope === undefined || page === undefined) {
    const proposing = proposal ? { proposed: proposal } : obsolete && { withdraws: true };
    const analysis = markUnchecked({ ...toAnalysisWithoutDiff(answer, turn, isReview), ...proposing }, turn, step);
    return { transcript: turn.transcript, analysis: { ...analysis, ...(change && { claim: change }) } };
  }
  const { earlier = [], shown } = transcript.reviewing ?? {};
  const seen = [...(places ?? []), ...(shown?.fetched ?? [])].map(({ path }) => path);
  const batch = { scope, page, seen, answer, model: turn.model, unchecked: findUnchecked(turn, step) };
  const batches = withBatch(transcript.batches, batch, earlier);
  const requested = selectRequests([...(transcript.requested ?? []), ...specialists], step.task);
  const given = answer.findings.length > 0 ? places : [];
  const read = withShownCode({ ...turn.transcript, batches, requested }, 'given', given);
  if (page.isLast) return concludeReview(read, scope, undefined, step, caveats);
  if (batches.count >= MAX_BATCHES || batches.bytes >= MAX_REVIEW_BYTES)
    return concludeReview(read, scope, TOO_LARGE, step, caveats);
  const now = step.parts.runtime.wall();
  const began = step.manifest.budget.perBatch ? now : read.began;
  return { to: 'think', transcript: { ...restartConversation(read, now), began } };
}

const DIFF_GONE: StopReason = { cause: 'diff', reason: 'the forge denied access to the diff after the first batch' };
const TOO_LARGE: StopReason = {
  cause: 'size',
  reason: `a review reads at most ${MAX_BATCHES} batches and ${MAX_REVIEW_BYTES} bytes of a diff`,
};

/** @throws the model's error if the task can wait for the model */
async function fallBack(stop: StopReason, { reviewing }: AnalysisState, step: StepContext): Promise<StopReason> {
  if (stop.error === undefined) return stop;
  // The retries of an incomplete review are hours apart, but one that waits continues soon after a key is replaced.
  const mayWait = reviewing !== undefined && isScheduled(step.task) && detectBlockage(stop.error) !== undefined;
  if (mayWait || isUnavailable(stop.error)) await markCheckPending(reviewing, step);
  if (mayWait) throw stop.error;
  return { ...stop, ...toFallbackReason(stop.error, step.task, step.parts.runtime) };
}

/** A model that has seen only the event may have found something, but it has reviewed nothing and settles nothing. */
function toAnalysisWithoutDiff(
  answer: Answer,
  turn: AnalysisTurn & { readonly next: 'answer' },
  isReview: boolean,
): Analysis {
  const { caveats = [] } = turn.prompt;
  const noted = caveats.length > 0 && { caveats: [...caveats] };
  const analysis = { engine: 'model', model: turn.model, usage: turn.transcript.usage, ...noted } as const;
  if (!isReview) return { ...analysis, answer: fitAnswer(answer) };
  const { settled: _, ...unsettled } = answer;
  return { ...analysis, answer: fitAnswer(unsettled), incomplete: NO_DIFF };
}

/** Ends with the batches that were answered, or with rules if there is none. */
async function concludeReview(
  transcript: AnalysisState,
  scope: ReviewScope | undefined,
  stop: StopReason | undefined,
  step: StepContext,
  caveats: readonly string[] = [],
): Promise<ThinkResult> {
  const { batches, usage, reviewing } = transcript;
  if (batches === undefined) {
    const analysis = await answerOffline(step, stop);
    // An incomplete review stays pending, and has retries of its own (W10).
    if (stop !== undefined && reviewing === undefined) requireAnswer(analysis, stop, step);
    return { transcript, analysis };
  }
  const incomplete = assessCompleteness(scope, batches, stop?.cause, reviewing);
  const skipped = listSkippedFiles(scope?.files ?? []);
  const analysis: Analysis = {
    answer: buildFinalAnswer(batches, scope, reviewing?.earlier ?? []),
    engine: 'model',
    model: batches.model,
    usage,
    ...(reviewing && incomplete?.state !== 'not-done' && { read: 'model' }),
    ...(incomplete && { incomplete: { ...incomplete, ...(stop && { problem: stop.reason }) } }),
    ...(skipped.length > 0 && { skipped }),
    largest: reviewing && listLargestFiles(scope?.files ?? [], batches.cursor),
    ...(caveats.length > 0 && { caveats: [...caveats] }),
  };
  // An automation that could not check everything has to read the same lines again.
  if (reviewing === undefined || scope === undefined || batches.unchecked !== undefined)
    return { transcript, analysis };
  const progress = describeProgress(scope, { cursor: batches.cursor, stoppedBy: stop?.cause }, reviewing);
  return { transcript: { ...transcript, reviewing: { ...reviewing, progress } }, analysis };
}
