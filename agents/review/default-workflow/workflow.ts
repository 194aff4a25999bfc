import { omitUndefined } from '#lib/omit-undefined.ts';
import { CheckBodySchema } from '#protocols/effects/effect-bodies.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import { isProposalOutput } from '#protocols/work/proposal.ts';
import { UNTRUSTED } from '#protocols/work/review-state.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { StepResult, TaskContext, Workflow } from '#roles/general/workflow/workflow.ts';
import { cleanJson } from '#roles/text/markdown/untrusted.ts';
import { loadMemory } from '../../context/prompts/memory.ts';
import { findUsedCommand } from '../../context/prompts/reply.ts';
import { loadSettingsWithProblems } from '../../context/settings/repository-settings.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import {
  createStepContext,
  hasUntrustedAuthor,
  listCallableTools,
  pinToHead,
  type StepContext,
  shouldReadDiff,
} from '../../context/task/step-context.ts';
import type { Intent } from '../../context/tools/tool.ts';
import { act } from '../../runtime/loop/act.ts';
import { bindTools, grantTools, type WriteGuard } from '../../runtime/loop/toolbox.ts';
import { EMPTY_TRANSCRIPT, listPendingCalls, resumeTranscript } from '../../runtime/loop/transcript.ts';
import { listLogTools } from '../../runtime/tools/search-log.ts';
import { withShownCode } from '../check/shown-code.ts';
import { buildReviewResult } from '../note.ts';
import { withRetry } from '../retry.ts';
import { isHeadCurrent, isReview, pinToPull, startReview } from '../reviewing.ts';
import { analyse, analyseWithoutModel, type ThinkResult } from './analyse.ts';
import { requestWriteApproval, requiresApproval } from './approval.ts';
import { consult } from './asking/consult.ts';
import { describeDirectory } from './asking/directory-text.ts';
import { adaptToQuestion, withAskTool, withInheritedBudget } from './asking/step.ts';
import { withRequests, withRuleFindings } from './first-reviewer.ts';
import { PUBLISHED_ELSEWHERE, performPlan, planApproval, planEffects } from './publish.ts';
import { analyseWithService, judgeChange } from './service-step.ts';
import { type AnalysisState, decodeState } from './state.ts';
import { mustCheckAll, noteUnreadSources } from './unchecked.ts';
import { markUnjudgedFiles } from './unjudged.ts';
import { markUnreadDiff, startWithoutForge } from './unread-diff.ts';

/**
 * Default workflow of a general: think, call tools, think again, answer, publish the answer. Each model turn is
 * checkpointed before it is acted on, so a kill at any moment repeats no answered turn and no effect.
 */
export function createDefaultWorkflow(parts: AgentParts): Workflow<AnalysisState> {
  const toStep = (context: TaskContext) => withAskTool(adaptToQuestion(createStepContext(context, parts)));
  return {
    begin: () => ({ step: 'think', state: EMPTY_TRANSCRIPT }),
    decode: decodeState,
    steps: {
      think: (transcript, context) => askModel(transcript, toStep(context)),
      act: (transcript, context) => callTools(transcript, toStep(context)),
      publish: (transcript, context) => publish(transcript, toStep(context)),
    },
  };
}

/** Whether the workflow would end without asking the general's service. */
export async function endsBeforeService(initial: StepContext): Promise<boolean> {
  const prepared = await prepare(EMPTY_TRANSCRIPT, initial);
  return !('step' in prepared) || (await judgeChange(prepared.transcript, prepared.step)).skipped !== undefined;
}

/** Returns the result of a task that needs no answer, or else what the answer starts from. It only reads. */
async function prepare(
  before: AnalysisState,
  initial: StepContext,
): Promise<StepResult<AnalysisState> | { readonly transcript: AnalysisState; readonly step: StepContext }> {
  const { manifest, trust } = initial;
  if (!manifest.trust.includes(trust)) return completeWithAnswer(before, toUntrustedAnalysis(initial), initial);
  const mayStart = before.turns === 0 && before.reviewing === undefined && manifest.output !== 'chat';
  const start = mayStart ? ((await startReview(initial)) ?? (await startWithoutForge(initial))) : undefined;
  // Leaves no visible trace, not even a check.
  if (start?.skip !== undefined && start.reviewing === undefined) {
    return { end: { ...createNoteAnalysis(start.skip), ...(start.leftOut && { leftOut: start.leftOut }) } };
  }
  const transcript = start?.reviewing === undefined ? before : { ...before, reviewing: start.reviewing };
  const step = await pinToPull(initial, transcript.reviewing);
  // A model has read the same lines at an earlier commit, or may read none.
  if (start?.skip !== undefined) {
    const { skip, incomplete } = start;
    const unchanged = await markUnjudgedFiles(
      { ...createNoteAnalysis(skip), read: 'model', ...omitUndefined({ incomplete }) },
      step,
    );
    return completeWithAnswer(transcript, unchanged, step);
  }
  const withheld = await withholdIfExclusionsUnknown(transcript, step);
  return withheld === undefined ? { transcript, step } : completeWithAnswer(transcript, withheld, step);
}

async function askModel(before: AnalysisState, initial: StepContext): Promise<StepResult<AnalysisState>> {
  const prepared = await prepare(before, initial);
  if (!('step' in prepared)) return prepared;
  const { transcript, step } = prepared;
  const conclude = async (state: AnalysisState, analysis: Analysis) => {
    const { joined, requested = [], reviewing } = state;
    const answered = withRequests({ ...analysis, ...omitUndefined({ joined }) }, requested, step.task);
    const full = await markUnjudgedFiles(await withRuleFindings(answered, reviewing, step), step);
    return completeWithAnswer(state, await markUnreadDiff(full, reviewing, step), step);
  };
  const thought = await produceAnswer(transcript, step);
  const next =
    'analysis' in thought
      ? await conclude(thought.transcript, thought.analysis)
      : { to: thought.to, state: thought.transcript };
  return { ...next, actions: thought.actions };
}

/** Asks the general's service, or else the model, or else the fixed rules. */
async function produceAnswer(transcript: AnalysisState, step: StepContext): Promise<ThinkResult> {
  const { manifest, parts } = step;
  if (manifest.endpoint !== undefined) return analyseWithService(transcript, manifest.endpoint, step);
  if (parts.model === undefined) return { transcript, analysis: await analyseWithoutModel(transcript, step) };
  const opened =
    transcript.turns === 0
      ? await openTranscript(transcript, step)
      : resumeTranscript(transcript, parts.runtime.wall());
  return analyse(opened, withInheritedBudget(step, opened), parts.model);
}

/** Returns the result of a review that may read no file, because the repository's exclusions are unknown. */
async function withholdIfExclusionsUnknown(
  transcript: AnalysisState,
  step: StepContext,
): Promise<Analysis | undefined> {
  // A node that may not even see the pull request reports that. Batches that were answered are kept by `think`.
  const isOwn = transcript.reviewing?.isUnconfirmed !== true && transcript.batches === undefined;
  const read = isOwn && shouldReadDiff(step, transcript) ? await loadSettingsWithProblems(step.toolContext) : undefined;
  if (read === undefined) return undefined;
  if (!read.lacksExclusions) {
    // Fails the step, which is then retried, if the forge refuses the settings of the change (T17).
    await step.toolContext.addedExclusions?.();
    return undefined;
  }
  const incomplete = { state: 'not-done', cause: 'settings', problem: read.problems.join('; ') } as const;
  return { ...createNoteAnalysis(`Not reviewed, because ${formatCause(incomplete)}.`), incomplete };
}

async function callTools(transcript: AnalysisState, initial: StepContext): Promise<StepResult<AnalysisState>> {
  const step = await pinToPull(initial, transcript.reviewing);
  const { round, ...resumed } = resumeTranscript(transcript, step.parts.runtime.wall());
  const asked = await consult(listPendingCalls(resumed), { ...resumed, round }, withInheritedBudget(step, resumed));
  if (isWait(asked)) return asked;
  if (asked !== undefined && 'round' in asked) return { to: 'act', state: { ...transcript, ...asked } };
  const guard: WriteGuard = async (intent, call) =>
    transcript.hasUnread && isPassingCheck(intent)
      ? 'You have not seen the whole change.'
      : requestWriteApproval(intent, call, step);
  const answered = { ...step, toolContext: { ...step.toolContext, answers: asked?.answers } };
  const granted = grantTools(listCallableTools(step, transcript), answered, guard);
  const tools = new Map([...granted, ...bindTools(listLogTools(step), step)]);
  const acted = await act(resumed, tools, step);
  if (isWait(acted)) return acted;
  const childTokens = asked === undefined ? resumed.childTokens : (resumed.childTokens ?? 0) + asked.tokens;
  const reads = acted.results.filter(({ call }) => tools.get(call.name)?.hasEffect !== true);
  const hasCalled = resumed.hasCalled || acted.results.some(({ isMalformed }) => !isMalformed);
  const failures = mustCheckAll(step) && { hasCalled, failedReads: noteUnreadSources(resumed.failedReads, reads) };
  const state = withShownCode({ ...acted.transcript, childTokens, ...failures }, 'fetched', acted.places);
  return { to: 'think', state, actions: acted.actions };
}

/** A neutral check satisfies a required one, too. */
function isPassingCheck({ kind, body }: Intent): boolean {
  return kind === 'check-run' && CheckBodySchema.safeParse(body).data?.conclusion !== 'failure';
}

async function publish(transcript: AnalysisState, step: StepContext): Promise<StepResult<AnalysisState>> {
  const { analysis, planned, reviewing } = transcript;
  if (analysis === undefined) return { to: 'think', state: EMPTY_TRANSCRIPT, skipCheckpoint: true };
  const current = pinToHead(step, reviewing);
  const plan = planned ?? [
    ...(await planEffects(analysis, current, reviewing)),
    ...planApproval(analysis, current, reviewing),
  ];
  const mustCheckpoint = plan.some((each) => requiresApproval(each, current));
  if (planned === undefined && mustCheckpoint) return { to: 'publish', state: { ...transcript, planned: plan } };
  const isDue = reviewing === undefined || plan.length === 0 || (await isHeadCurrent(reviewing, current));
  const refused = await performPlan(isDue ? plan : plan.filter((each) => each.isTold), current);
  if (isWait(refused)) return refused;
  const isPublishedElsewhere = reviewing !== undefined && !refused.some(({ name }) => name === PUBLISHED_ELSEWHERE);
  const end = isPublishedElsewhere
    ? { ...analysis, ...(await buildReviewResult(analysis, reviewing, current)) }
    : analysis;
  return { end, actions: refused };
}

/** Drops the messages once there is an answer, and keeps the usage. */
function completeWithAnswer(
  transcript: AnalysisState,
  analysis: Analysis,
  step: StepContext,
): StepResult<AnalysisState> {
  const { task, parts } = step;
  const { turns, usage, childTokens = 0, began, reviewing } = transcript;
  const spent = { ...analysis, usage: turns === 0 ? analysis.usage : usage, ...(childTokens > 0 && { childTokens }) };
  const result = reviewing === undefined ? spent : withRetry(spent, reviewing, step);
  // With nothing to publish, the `done` record is the only checkpoint needed.
  if (task.assignment === undefined || (parts.effects === undefined && reviewing === undefined)) return { end: result };
  const reviewState = reviewing && { reviewing: { ...reviewing, news: '' } };
  const state = { ...EMPTY_TRANSCRIPT, began, turns, usage, ...reviewState, analysis: result };
  return { to: 'publish', state, skipCheckpoint: !getAnswerer(analysis).judges && turns === 0 };
}

function toUntrustedAnalysis(step: StepContext): Analysis {
  return {
    ...createNoteAnalysis(
      `Skipped: this general does not accept events with trust level ${step.trust} (see trust in its manifest).`,
    ),
    degraded: 'the general’s manifest excludes this trust level',
    // It must not count as a review.
    ...(isReview(step) && { leftOut: UNTRUSTED }),
  };
}

/** Sets the start time, restricts tools for an untrusted author, and loads earlier answers and the directory. */
async function openTranscript(before: AnalysisState, step: StepContext): Promise<AnalysisState> {
  const { task, parts } = step;
  const { assignment, event } = task;
  const began = parts.runtime.wall();
  const directory = await describeDirectory(step);
  const readsOnly = await hasUntrustedAuthor(step);
  const transcript = { ...before, leftAt: undefined, readsOnly, directory, beganIn: parts.self.cluster };
  // For a pull request, the review state already contains more than the memory.
  if (assignment === undefined || transcript.reviewing !== undefined) return { ...transcript, began };
  // A report, or the explanation of a failure, must be complete even if nothing is new.
  if (step.manifest.output === 'chat' || task.failedRun !== undefined) return { ...transcript, began };
  // Earlier proposals replace the memory, whose sources are not recorded (T13).
  if (isProposalOutput(step.manifest.output)) return { ...transcript, began };
  const { eventId, slot } = assignment;
  // Whoever repeats a command wants the whole answer again.
  if (findUsedCommand(task.general.name, event, parts) !== undefined) return { ...transcript, began };
  const remembered = await loadMemory({ eventId, slot, subject: event.subject, type: event.type }, parts);
  if (remembered.length === 0) return { ...transcript, began };
  // Our own answers, but written by a model about other people's texts.
  const { value } = cleanJson(remembered.map(({ kind, summary, findings }) => ({ kind, summary, findings })));
  return { ...transcript, began, memory: JSON.stringify(value, null, 1) };
}
