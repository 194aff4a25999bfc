import * as z from 'zod';
import { MAX_HOPS } from '#protocols/effects/marker.ts';
import { hasCategory } from '#protocols/errors.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { StepResult, TaskContext, Workflow } from '#roles/general/workflow/workflow.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { createStepContext, pinToHead } from '../../../context/task/step-context.ts';
import { recordAction } from '../../tables/record-action.ts';
import { postAnswer } from '../answer.ts';
import { createStateFromPull } from '../begin-review.ts';
import { createDeveloperWorkflow } from '../developer.ts';
import { HOP_LIMIT } from '../hop-limit.ts';
import { DeveloperStateSchema } from '../legacy.ts';
import { canDevelop } from '../prerequisites.ts';
import type { AssignedTask, ReviewParts } from '../publish.ts';
import { type AskedPlaces, type PullAnswer, toAskedPlaces } from '../pull/places.ts';
import { presentPullAsIssue } from '../pull/pull-as-issue.ts';
import { countRounds, MAX_ROUNDS, toRoundAction } from '../pull/rounds.ts';
import type { DeveloperState } from '../state.ts';
import { FIX_REFUSALS } from '../texts.ts';
import { type FixAgents, RunStateSchema } from './agents.ts';
import { findPushObstacle } from './obstacles.ts';
import { offerSuggestions } from './offer.ts';
import { type SuggestionState, SuggestionStateSchema } from './proposal.ts';
import { propose } from './propose.ts';
import { addProvenTests, loadProvenTests, requestTest } from './proven-tests.ts';
import { locateComment } from './remarks.ts';
import { loadFixRequest } from './request.ts';

const StateSchema = z.union([SuggestionStateSchema, RunStateSchema, DeveloperStateSchema]).nullable();
type State = z.infer<typeof StateSchema>;
type Step = (state: State, context: TaskContext) => Promise<StepResult<State>>;

interface Fix {
  readonly work: AssignedTask;
  readonly agents: FixAgents;
  readonly parts: ReviewParts;
}

const RESTART: StepResult<State> = { to: 'begin', state: null, skipCheckpoint: true };

/**
 * Handles `/mindmesh fix` on a pull request that the developer did not open. Pushes a tested commit, made by a coding
 * agent or by the developer, or posts suggestions if the code may not be run. Always replies.
 */
export function createFixWorkflow(agents: FixAgents, parts: ReviewParts): Workflow<State> {
  const toStep =
    (run: (state: State, fix: Fix) => Promise<StepResult<State>>): Step =>
    async (state, { assignment, ...context }) =>
      assignment === undefined || context.event.hops + 1 > MAX_HOPS
        ? {
            end: createNoteAnalysis(
              `No changes were made: ${assignment === undefined ? 'a direct request cannot push' : HOP_LIMIT}.`,
            ),
          }
        : run(state, { work: { ...context, assignment }, agents, parts });
  const pushing = Object.entries(canDevelop(parts) ? createDeveloperWorkflow(parts).steps : {}).map(([name, step]) => {
    const run = async (state: State, fix: Fix) => {
      if (state === null || !('issue' in state)) return RESTART;
      return name === 'publish' ? push(state, () => step(state, fix.work), fix) : step(state, fix.work);
    };
    return [name, toStep(run)] as const;
  });
  return {
    begin: () => ({ step: 'begin', state: null }),
    decode: (state) => StateSchema.safeParse(state).data,
    steps: {
      ...Object.fromEntries(pushing),
      begin: toStep((_state, fix) => begin(fix)),
      suggest: toStep(suggest),
      delegate: toStep(delegate),
    },
  };
}

async function begin(fix: Fix): Promise<StepResult<State>> {
  const { work, parts } = fix;
  const { event, signal } = work;
  const pull = await loadPull(fix);
  if (pull.state !== 'open') return decline(FIX_REFUSALS.closed, fix);
  if ((await countRounds(event, parts.tables)) >= MAX_ROUNDS) return decline(FIX_REFUSALS.rounds, fix);
  const request = await loadFixRequest(pull, work, parts);
  if (typeof request === 'string') return decline(request, fix);
  await recordAction(toRoundAction(event, toAskedPlaces(request)), work, parts);
  const obstacle = await findPushObstacle(pull, work, parts);
  const review = { ...request, number: pull.number, generationId: '', paths: [] };
  if (obstacle !== undefined) return toSuggestions(review, pull, obstacle);
  const issue = presentPullAsIssue(pull, "This is a person's pull request.");
  const tests = await loadProvenTests(pull, work, parts);
  const remarks = [...review.remarks, ...tests.map((test) => requestTest(test, parts.redact))];
  const task = fix.agents.buildTask({ pull, issue, review: { ...review, remarks } }, event);
  if (task !== undefined) return { to: 'delegate', state: { task, branch: pull.head.ref } };
  if (!canDevelop(parts))
    return toSuggestions(
      review,
      pull,
      'mindmesh is not configured to test and push (this needs a sandbox and `effects.pullRequests: on`)',
    );
  const added = await addProvenTests(tests, pull, work, parts);
  const feedback = {
    issue,
    ...request,
    remarks: [...request.remarks, ...added.remarks],
    proofSeeds: added.changes.length,
  };
  const state = await createStateFromPull({ ...pull, generationId: '' }, feedback, parts.forge, signal);
  return { to: 'write', state: { ...state, changes: added.changes } };
}

/** Runs the steps of a coding agent's run, one at a time. */
async function delegate(state: State, { work, agents }: Fix): Promise<StepResult<State>> {
  if (state === null || !('task' in state)) return RESTART;
  const run = agents.createRun(state);
  const { step, state: attempt } = state.next ?? run.begin(work);
  const result = (await run.steps[step]?.(attempt, work)) ?? RESTART;
  if (!('to' in result)) return result;
  return typeof result.state === 'number'
    ? { ...result, to: 'delegate', state: { ...state, next: { step: result.to, state: result.state } } }
    : RESTART;
}

/** A person's branch may be protected, and their pull request may be closed at any time. */
async function push(
  { base: branch, baseSha, review }: DeveloperState,
  publish: () => Promise<StepResult<State>>,
  fix: Fix,
): Promise<StepResult<State>> {
  const { event, signal } = fix.work;
  const loadTip = () => fix.parts.forge.tip({ repository: event.repository, branch }, signal);
  const pull = await loadPull(fix);
  // If the head has changed, this step may have pushed before a crash and must still reply.
  if (pull.state !== 'open' && pull.head.sha === baseSha)
    return decline('This pull request was closed in the meantime.', fix);
  try {
    return await publish();
  } catch (error) {
    const isRefused = hasCategory(error, 'refused') || hasCategory(error, 'forbidden');
    if (!isRefused || review === undefined || (await loadTip()) !== baseSha) throw error;
    return toSuggestions(review, pull, 'the branch rejected the push');
  }
}

function toSuggestions(
  review: SuggestionState['review'],
  { head, base }: ForgePullRequest,
  obstacle: string,
): StepResult<State> {
  return { to: 'suggest', state: { review, head: head.sha, base, obstacle } };
}

/** Runs twice: the model's answer is checkpointed before anything is written. */
async function suggest(state: State, fix: Fix): Promise<StepResult<State>> {
  if (state === null || !('obstacle' in state)) return RESTART;
  const step = pinToHead(createStepContext(fix.work, fix.parts), state);
  const { answer, review } = state;
  if (answer === undefined) {
    const proposed = await propose(state, step);
    if ('proposal' in proposed) return { to: 'suggest', state: { ...state, answer: proposed } };
    const incomplete = { state: 'not-done', cause: proposed.cause, problem: proposed.reason } as const;
    return decline(`There are no suggestions, because ${formatCause(proposed)}.`, fix, { incomplete });
  }
  const offered = await offerSuggestions({ ...state, answer }, step);
  if (isWait(offered)) return offered;
  const { model, usage, unread } = answer;
  const incomplete = unread > 0 && { incomplete: { state: 'partial', cause: 'size' } as const };
  const analysis = { ...createNoteAnalysis(offered.lead), engine: 'model', model, usage, ...incomplete } as const;
  return endWith(offered, toAskedPlaces(review), analysis, fix);
}

function decline(why: string, fix: Fix, more: Partial<Analysis> = {}): Promise<StepResult<State>> {
  const lead = `No changes were made. ${why}`;
  return endWith({ lead }, locateComment(fix.work.event), { ...createNoteAnalysis(lead), ...more }, fix);
}

async function endWith(
  answer: PullAnswer,
  places: AskedPlaces,
  analysis: Analysis,
  fix: Fix,
): Promise<StepResult<State>> {
  const { work, parts } = fix;
  const wait = await postAnswer({ ...answer, number: getNumber(work), by: analysis }, places, work, parts);
  return wait ?? { end: analysis };
}

function loadPull({ work, parts }: Fix): Promise<ForgePullRequest> {
  return parts.forge.pullRequest({ repository: work.event.repository, number: getNumber(work) }, work.signal);
}

function getNumber({ event: { data } }: AssignedTask): number {
  return (data.pullRequest ?? data.issue)?.number ?? 0;
}
