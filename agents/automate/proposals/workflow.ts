import * as z from 'zod';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import { type Analysis, createNoteAnalysis, StoredAnalysisSchema } from '#roles/general/workflow/analysis.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { StepResult, TaskContext, Workflow } from '#roles/general/workflow/workflow.ts';
import { renderBlocks } from '../../context/markdown/outgoing.ts';
import { findUsedCommand } from '../../context/prompts/reply.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { createStepContext, type StepContext } from '../../context/task/step-context.ts';
import { findThreadTarget } from '../../context/task/tool-context.ts';
import { filterServedOutputs, performPlan } from '../../review/default-workflow/publish.ts';
import { type AnalysisState, decodeState } from '../../review/default-workflow/state.ts';
import { createDefaultWorkflow } from '../../review/default-workflow/workflow.ts';
import { EMPTY_TRANSCRIPT, listPendingCalls } from '../../runtime/loop/transcript.ts';
import { checkAnswer, describeRefusal, EMPTY_REPOSITORY, findObstacle, LIMITATIONS, readLimitation } from './gaps.ts';
import { findUntrustedCall, findUntrustedInput, toDocuments } from './inputs.ts';
import { wasObsolete } from './obsolete.ts';
import { findSettled, formatOutcome, markUnpublished, publishProposal } from './publish.ts';
import { SurveySchema, surveyRepository } from './survey.ts';

/** Answers of one task, if others keep changing the issue in the meantime. */
const MAX_PROPOSAL_ROUNDS = 5;

const StateSchema = z.object({
  /** State of the default workflow. After an answer it is that of the turn before, from which a next round continues. */
  loop: z.custom<AnalysisState>((state) => decodeState(state) !== undefined),
  rounds: z.int(),
  survey: SurveySchema.optional(),
  /** The first untrusted input. It is never reset, whatever the transcript drops. */
  untrusted: z.string().optional(),
  analysis: StoredAnalysisSchema.optional(),
});
type State = z.infer<typeof StateSchema>;
type Step = (state: State, step: StepContext) => Promise<StepResult<State>>;

/** Runs the default workflow without effects, between a survey of the general's issue and the write to it (T13). */
export function createProposalWorkflow(parts: AgentParts): Workflow<State> {
  const loop = createDefaultWorkflow({ ...parts, effects: undefined });
  const bind = (run: Step) => async (state: State, context: TaskContext) => {
    const step = createStepContext(context, parts);
    return run(state, step).catch((error: unknown) => fail(state, describeRefusal(error, step)));
  };
  return {
    begin: () => ({ step: 'survey', state: { loop: EMPTY_TRANSCRIPT, rounds: 0 } }),
    decode: (state) => StateSchema.safeParse(state).data,
    steps: {
      survey: bind(startRound),
      think: (state, context) => runLoop(loop.steps.think, state, createStepContext(context, parts)),
      act: (state, context) => runLoop(loop.steps.act, state, createStepContext(context, parts)),
      propose: bind(propose),
      reply: (state, context) => reply(state, createStepContext(context, parts)),
    },
  };
}

async function startRound(state: State, step: StepContext): Promise<StepResult<State>> {
  const obstacle = findObstacle(step);
  if (obstacle !== undefined) return fail(state, obstacle);
  if (state.rounds >= MAX_PROPOSAL_ROUNDS)
    return fail(
      state,
      `The issue changed ${state.rounds} times during the task. Run \`mindmesh replay ${step.task.event.id}\`.`,
    );
  const limitation = await readLimitation(step);
  if (limitation === 'empty') return finish(state, EMPTY_REPOSITORY);
  if (limitation !== undefined) return fail(state, LIMITATIONS[limitation]);
  const found = await surveyRepository(step);
  const survey = { ...found, wasObsolete: await wasObsolete(found, step) };
  const untrusted = state.untrusted ?? findUntrustedInput(survey, step);
  const next = { ...state, survey, untrusted, rounds: state.rounds + 1, analysis: undefined };
  const settled = step.task.isTrial ? undefined : findSettled(survey, step);
  if (settled === undefined) return { to: 'think', state: next, skipCheckpoint: true };
  const analysis = createNoteAnalysis(formatOutcome({ outcome: settled.outcome, url: settled.issue.url }));
  return { to: 'propose', state: { ...next, analysis }, skipCheckpoint: true };
}

async function runLoop(
  run: Workflow<AnalysisState>['steps'][string] | undefined,
  state: State,
  step: StepContext,
): Promise<StepResult<State>> {
  const { survey, loop } = state;
  const { task } = step;
  if (run === undefined || survey === undefined) return { to: 'survey', state };
  const event = { ...task.event, data: { ...task.event.data, defaultBranch: survey.base } };
  const documents = [...toDocuments(survey, step), ...(task.documents ?? [])];
  const result = await run(loop, { ...task, event, documents, baseBranch: survey.branch });
  const { actions } = result;
  if ('to' in result) {
    const untrusted = state.untrusted ?? findUntrustedCall(listPendingCalls(result.state));
    return { ...result, state: { ...state, loop: result.state, untrusted } };
  }
  if (!('end' in result)) return result;
  const analysis = checkAnswer(result.end, step);
  const isByModel = getAnswerer(analysis).judges;
  const next = { ...state, analysis, loop: isByModel ? { ...loop, usage: analysis.usage } : loop };
  const isUsable = isByModel && analysis.incomplete?.state !== 'not-done';
  return { ...(isUsable ? { to: 'propose', state: next } : finish(next, analysis)), actions };
}

async function propose(state: State, step: StepContext): Promise<StepResult<State>> {
  const { analysis, survey, untrusted } = state;
  const result = analysis && survey && (await publishProposal(analysis, { survey, untrusted }, step));
  return result === undefined ? { to: 'survey', state } : finish(state, result);
}

function fail(state: State, problem: string): StepResult<State> {
  return finish(
    state,
    markUnpublished(state.analysis ?? createNoteAnalysis(`Nothing was proposed. ${problem}`), problem),
  );
}

function finish(
  { loop: { usage }, rounds }: State,
  { proposed: _, withdraws: __, ...analysis }: Analysis,
): StepResult<State> {
  return { to: 'reply', state: { loop: EMPTY_TRANSCRIPT, rounds, analysis: { ...analysis, usage } } };
}

/** Answers the command that started the task. The errors of services are only for operators. */
async function reply(state: State, step: StepContext): Promise<StepResult<State>> {
  const { analysis } = state;
  if (analysis === undefined) return { to: 'survey', state };
  const { event, isTrial } = step.task;
  const { repository, number, since, redact } = step.toolContext;
  const isCommand = findUsedCommand(step.manifest.name, event, step.parts) !== undefined;
  if (!isCommand || number === undefined || isTrial) return { end: analysis };
  const { proposal, incomplete, answer } = analysis;
  const detail = incomplete
    ? `The result is incomplete, because ${formatCause(incomplete)}. Whoever runs mindmesh finds the fix with \`mindmesh explain ${event.id}\`.`
    : renderBlocks(answer.summary, redact);
  const isNewBrief = proposal?.output === 'pull-request' && ['opened', 'updated'].includes(proposal.outcome);
  const next = isNewBrief ? '\n\nNothing is changed until the proposal is approved in that issue.' : '';
  const body = `\`${step.manifest.name}\`: ${proposal ? formatOutcome(proposal) : 'No proposal.'}\n\n${detail}${next}`;
  const thread = findThreadTarget(event);
  const intent = { kind: thread ? 'reply' : 'comment', target: thread ?? { repository, number, since }, body } as const;
  const refused = await performPlan(filterServedOutputs([{ name: 'reply', intent }], step), step);
  return isWait(refused) ? refused : { end: analysis, actions: refused };
}
