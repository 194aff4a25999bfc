import { hasCode } from '#protocols/errors.ts';
import { ALLOW_IN_TESTS_FIX } from '#protocols/repositories/repository-settings.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { AuditedAction, StepResult, TaskContext, Workflow } from '#roles/general/workflow/workflow.ts';
import { shutdownError } from '#roles/policy/failure.ts';
import type { Syntax } from '#roles/ports/code/syntax.ts';
import type { EffectService } from '#roles/ports/effects.ts';
import type { Model } from '#roles/ports/models/model.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import type { SealedWorkspace, SealedWorkspaces } from '../../context/gate/gate-workspace.ts';
import { renderInline } from '../../context/markdown/outgoing.ts';
import { loadRepositorySettings } from '../../context/settings/repository-settings.ts';
import { createStepContext } from '../../context/task/step-context.ts';
import { traceRuleFiles } from '../../repository/briefing/rule-paths.ts';
import type { Doubt } from '../../repository/code/syntax-errors.ts';
import { createFileReader } from '../../repository/file-reader.ts';
import { publishAnswer } from './answer.ts';
import { askModel } from './ask.ts';
import { beginDevelopment } from './begin.ts';
import { loadRepositoryContext } from './context.ts';
import { findUnconfirmed } from './doubts/confirm.ts';
import { listChangedFiles, selectUnheardDoubts } from './doubts/doubted-files.ts';
import { findPythonErrors } from './doubts/python.ts';
import { formatDoubtFeedback } from './doubts/texts.ts';
import { CHANGE_FORM, type Change, type Decline, PLAN_FORM, UPDATE_FORM } from './form.ts';
import {
  describeDecline,
  describeEmptyChange,
  describeStop,
  giveUp,
  type Obstacle,
  toDeveloperAnalysis,
} from './give-up.ts';
import { DeveloperStateSchema } from './legacy.ts';
import { recoverLostPulls } from './lost-pulls.ts';
import { describeChanges } from './names.ts';
import { openTaskWorkspace } from './open-workspace.ts';
import type { DevelopmentParts } from './parts.ts';
import {
  describeAnswer,
  describeDraft,
  endProgress,
  reportProgress,
  TESTING,
  WRITING,
  withAttempt,
} from './progress.ts';
import type { DeveloperStep } from './prompts/developer-step.ts';
import type { Stage } from './prompts/tasks.ts';
import { authoriseProposal, isProposalWork, withoutAppliedInstructions } from './proposals.ts';
import { formatRefusedFiles, isProtectedFile } from './protected-paths.ts';
import { type AssignedTask, publishPullRequest } from './publish.ts';
import { type DeveloperState, remainingPaths } from './state.ts';
import {
  evaluateTestAttempt,
  formatFeedback,
  formatSkipFeedback,
  listPassedSuites,
  type TestVerdict,
} from './test-run.ts';
import { callWorkTools } from './tools/call-tools.ts';
import { dropRepeatedEdits, EMPTY_DRAFT, toChanges } from './tools/conversation.ts';
import type { WorkbenchParts } from './workbench.ts';
import { applyToWorkspaceBase, isUnwritable, tryChanges } from './workbench.ts';
import { checkWholeFiles, refuseUnseen } from './writing/blind-replacements.ts';
import { installDependencies } from './writing/dependencies.ts';

/** The parts that a developer requires. */
export type DeveloperParts = DevelopmentParts & {
  readonly model: Model;
  readonly forge: SealedForge;
  readonly workspaces: SealedWorkspaces;
  readonly syntax: Syntax;
  readonly effects: EffectService;
};

type State = DeveloperState | null;
type Step = Workflow<State>['steps'][string];

/** After this many failed test runs, another one rarely helps. */
export const MAX_TEST_ATTEMPTS = 4;
const NOT_INSTALLED: Omit<Obstacle, 'why'> = {
  what: 'the packages that the change adds could not be installed.',
  way: {
    issue: 'List the packages to use in the issue and approve it again with `/mindmesh ok`',
    review: 'Name the packages to use',
  },
};
const NOT_APPLIED = 'No file of that answer was applied: send all of them again. Earlier changes are kept.';
/** Failing tests may be reported anywhere in the output. */
const TEST_LIMITS = { keepBytes: 262_144 };

/**
 * Turns an approved issue into a draft pull request: read, plan, write, test, fix and test again, publish. While the
 * pull request is open, a newly approved issue text or a person's review leads to another commit and an answer. The
 * state carries the plan and the changes, never the workspace, so any node can continue and produce the same files.
 */
export function createDeveloperWorkflow(parts: DeveloperParts): Workflow<State> {
  return {
    begin: () => ({ step: 'begin', state: null }),
    decode: (state) => (state === null ? null : decodeCheckpoint(state)),
    steps: {
      begin: (_state, context) => begin(context, parts),
      plan: reporting(WRITING, timed(plan, parts), parts),
      look: timed((state, work) => callTools('plan', state, work, parts), parts),
      write: reporting(WRITING, timed(writeChanges, parts), parts),
      act: timed((state, work) => callTools('write', state, work, parts), parts),
      try: reporting(TESTING, timed(testChanges, parts), parts),
      decline: timed(postDecline, parts),
      publish: timed(publishChanges, parts),
    },
  };
}

/** States that were read from a checkpoint. That may come from a backup, and be older than the work on the forge. */
const RESUMED = new WeakSet<DeveloperState>();

function decodeCheckpoint(stored: unknown): DeveloperState | undefined {
  const state = DeveloperStateSchema.safeParse(stored).data;
  if (state !== undefined) RESUMED.add(state);
  return state;
}

async function begin(context: TaskContext, parts: DeveloperParts): Promise<StepResult<State>> {
  const next = await beginDevelopment(context, parts);
  if ('end' in next) await endProgress(next.end.answer.summary, context, parts);
  return next;
}

function reporting(activity: string, step: Step, parts: DeveloperParts): Step {
  return async (state, context) => {
    const attempt = Math.min((state?.trials ?? 0) + 1, MAX_TEST_ATTEMPTS);
    await reportProgress(withAttempt(activity, attempt), context, parts);
    return step(state, context);
  };
}

/** Counts only time spent in steps. Time spent waiting between steps, for people or for the node, does not count. */
function timed(
  step: (state: DeveloperState, work: AssignedTask, parts: DeveloperParts) => Promise<StepResult<State>>,
  parts: DeveloperParts,
): Step {
  return async (state, context) => {
    const { assignment } = context;
    if (assignment === undefined || state === null) return { to: 'begin', state: null, skipCheckpoint: true };
    const startedAt = parts.runtime.monotonic();
    const work = { ...context, assignment };
    const finished = RESUMED.has(state) && state.review === undefined && (await recoverLostPulls(state, work, parts));
    if (finished) {
      await reportProgress(finished.end.answer.summary, work, parts);
      return finished;
    }
    const current = await followRenamedBase(state, work, parts);
    const guarded = isProposalWork(current, work, parts) ? await guardProposal(current, work, parts) : current;
    if (!('issue' in guarded)) return guarded;
    const next = await step(guarded, work, parts);
    if (!('to' in next) || next.state === null) return next;
    const workedMs = (state.workedMs ?? 0) + parts.runtime.monotonic() - startedAt;
    return { ...next, state: { ...next.state, workedMs } };
  };
}

/** A former default branch that still exists stays the base, because the work began at its commit. */
async function followRenamedBase(
  state: DeveloperState,
  { event: { repository, data }, signal }: AssignedTask,
  { forge }: DeveloperParts,
): Promise<DeveloperState> {
  const base = data.defaultBranch || state.base;
  if (state.review !== undefined || base === state.base) return state;
  if ((await forge.tip({ repository, branch: state.base }, signal)) !== undefined) return state;
  const { baseBranch = base } = await loadRepositorySettings({ repository, branch: base, forge, signal });
  return { ...state, base: baseBranch };
}

/** Returns the state with the restrictions on an issue that a general proposed (T13), or stops the work. */
async function guardProposal(
  before: DeveloperState,
  work: AssignedTask,
  parts: DeveloperParts,
): Promise<DeveloperState | StepResult<never>> {
  const state = await authoriseProposal(before, work, parts);
  if (!('issue' in state) || state.ruleFiles !== undefined) return state;
  const files = await (await openWorkspace(state, work, parts)).baseFiles();
  return { ...state, ruleFiles: await traceRuleFiles(files, createStepContext(work, parts).toolContext, parts.forge) };
}

async function plan(before: DeveloperState, work: AssignedTask, parts: DeveloperParts): Promise<StepResult<State>> {
  const step = await openStep(before, work, parts);
  const reply = await askModel('plan', PLAN_FORM, { ...before, baseSha: step.parts.workspace.baseSha }, step);
  if (reply.next === 'stop') return giveUp(before, describeStop(reply), work, parts);
  const { state, actions } = reply;
  if (reply.next !== 'answer') return { to: reply.next === 'act' ? 'look' : 'plan', state, actions };
  const { decline, ...planned } = reply.answer;
  if (decline !== null) return toDeclineStep(state, decline, actions);
  const action = { type: 'planned', name: 'plan', payload: planned };
  const remove = planned.files.flatMap(({ path, action }) => (action === 'remove' ? path : []));
  const written = [...planned.files, ...planned.tests].flatMap(({ path }) => (remove.includes(path) ? [] : path));
  const refused = await selectRefused(written, remove, step.parts);
  return {
    to: 'write',
    state: { ...(await withRefused(state, refused, step.parts)), plan: planned },
    actions: [...actions, action],
  };
}

async function writeChanges(
  before: DeveloperState,
  work: AssignedTask,
  parts: DeveloperParts,
): Promise<StepResult<State>> {
  const step = await openStep(before, work, parts);
  const form = before.review?.description === undefined ? CHANGE_FORM : UPDATE_FORM;
  const reply = await askModel('write', form, { ...before, baseSha: step.parts.workspace.baseSha }, step);
  if (reply.next === 'stop') return stop(before, describeStop(reply), work, parts);
  const { state, actions } = reply;
  if (reply.next !== 'answer') return { to: reply.next === 'act' ? 'act' : 'write', state, actions };
  const { decline, ...answer } = reply.answer;
  if (decline !== null) return toDeclineStep(state, decline, actions);
  const { draft } = state.dialogue;
  const change = dropRepeatedEdits(answer, draft);
  const action = { type: 'wrote', name: `change-${state.trials}-${state.changes.length}`, payload: summarize(change) };
  // The answer is a separate, last change, so that rejecting it keeps the edits made with tools.
  const earlier = [...state.changes, ...toChanges(draft, change.commitMessage)];
  const { seen, unseen } = await checkWholeFiles(change, earlier, state.dialogue.seen, step.parts);
  const dialogue = { ...state.dialogue, draft: EMPTY_DRAFT, seen };
  const { files, tests, remove } = action.payload;
  const refused = await selectRefused([...files, ...tests], remove, step.parts);
  return {
    to: 'try',
    state: { ...(await withRefused(state, refused, step.parts)), changes: [...earlier, change], unseen, dialogue },
    actions: [...actions, action],
  };
}

/** Executes the model's tool calls and returns to the calling step. */
async function callTools(
  to: Stage,
  state: DeveloperState,
  work: AssignedTask,
  parts: DeveloperParts,
): Promise<StepResult<State>> {
  if (state.dialogue === undefined) return { to, state, skipCheckpoint: true };
  const step = await openStep(state, work, parts);
  const acted = await callWorkTools(state.dialogue, state, step, step.parts);
  if (isWait(acted)) return acted;
  const noted = await withRefused(state, acted.refused, step.parts);
  return {
    to,
    state: { ...noted, dialogue: acted.conversation, heardDoubts: acted.heardDoubts },
    actions: acted.actions,
  };
}

async function selectRefused(
  written: readonly string[],
  removed: readonly string[],
  parts: WorkbenchParts,
): Promise<string[]> {
  const refused: string[] = [];
  for (const path of written) if (await isUnwritable(path, parts)) refused.push(path);
  return [...refused, ...removed.filter((path) => isProtectedFile(path, parts.ruleFiles))];
}

async function withRefused(
  state: DeveloperState,
  paths: readonly string[],
  { workspace, ruleFiles }: WorkbenchParts,
): Promise<DeveloperState> {
  const added = [...new Set(paths)].filter((path) => !state.refused?.includes(path));
  if (added.length === 0) return state;
  const writeObstacles = [...(state.writeObstacles ?? [])];
  for (const path of added) {
    const obstacle = isProtectedFile(path, ruleFiles) ? undefined : await workspace.findWriteObstacle(path);
    if (obstacle !== undefined) writeObstacles.push({ path, obstacle });
  }
  return { ...state, refused: [...(state.refused ?? []), ...added], writeObstacles };
}

/** The reason is checkpointed before it is posted, because after a crash the model might answer differently. */
function toDeclineStep(state: DeveloperState, decline: Decline, before: readonly AuditedAction[]): StepResult<State> {
  const actions = [...before, { type: 'declined', name: 'decline', payload: decline }];
  return { to: 'decline', state: { ...state, decline, dialogue: undefined }, actions };
}

async function postDecline(
  state: DeveloperState,
  work: AssignedTask,
  parts: DeveloperParts,
): Promise<StepResult<State>> {
  const obstacle = state.decline === undefined ? describeEmptyChange(state) : describeDecline(state.decline);
  return stop(state, obstacle, work, parts);
}

/** Gives up, unless the changes had passed before the model was asked about skipped tests: those are then published. */
async function stop(
  { passedChanges, ...state }: DeveloperState,
  obstacle: Obstacle,
  work: AssignedTask,
  parts: DeveloperParts,
): Promise<StepResult<State>> {
  if (passedChanges === undefined) return giveUp(state, obstacle, work, parts);
  const changes = state.changes.slice(0, passedChanges);
  return { to: 'try', state: { ...state, changes, trials: MAX_TEST_ATTEMPTS, decline: undefined } };
}

async function testChanges(
  { unseen = [], ...written }: DeveloperState,
  context: AssignedTask,
  parts: DeveloperParts,
): Promise<StepResult<State>> {
  // A review may need only an answer.
  if (written.review !== undefined && written.changes.every(isEmpty))
    return { to: 'publish', state: written, skipCheckpoint: true };
  const workspace = await openWorkspace(written, context, parts);
  const bench = { workspace, syntax: parts.syntax, redact: parts.redact, ruleFiles: written.ruleFiles };
  const isPartial = remainingPaths(written).length > 0;
  const isWhole =
    !isPartial && unseen.length + (await applyToWorkspaceBase(written.changes, bench)).problems.length === 0;
  const { problem, ...installed } = isWhole ? await installDependencies(written.changes, bench, context.signal) : {};
  if (context.signal.aborted) throw shutdownError();
  const state = { ...written, ...installed };
  if (problem !== undefined && (state.added ?? []).length > 0) {
    const feedback = `The packages that you added could not be installed:\n${problem}`;
    const actions = [{ type: 'tried', name: `trial-${state.trials + 1}`, payload: { outcome: 'failed', feedback } }];
    return { ...(await retryOrGiveUp({ ...state, feedback }, NOT_INSTALLED, context, parts)), actions };
  }
  const applied = await applyToWorkspaceBase(state.changes, bench);
  if (isWhole && applied.files.size === 0)
    return {
      to: state.review === undefined ? 'decline' : 'publish',
      state: { ...state, tests: [] },
      skipCheckpoint: true,
    };
  const trials = state.trials + 1;
  const doubted = isWhole ? reportDoubts(applied.doubts, state, parts) : undefined;
  if (doubted !== undefined) return doubted;
  // A partial change is only parsed: its tests would fail without the rest.
  const { toolContext } = createStepContext(context, parts);
  const suites = isPartial ? [] : (await loadRepositoryContext(workspace, toolContext)).suites;
  const plan = { suites, limits: TEST_LIMITS, signal: context.signal };
  const first = unseen.length > 0 ? refuseUnseen(unseen) : await tryChanges(state.changes, plan, bench);
  if (isPartial && first.outcome !== 'refused')
    return { to: 'write', state: { ...state, feedback: '' }, skipCheckpoint: true };
  const attempt = await evaluateTestAttempt(first, state.baseline ?? [], plan, { workspace, redact: parts.redact });
  if (context.signal.aborted) throw shutdownError();
  const { baseline, tests, lacking } = attempt;
  const isPassed = attempt.outcome !== 'failed' && attempt.outcome !== 'refused';
  // The skipped tests of a merge are those of the pull request.
  const mayAsk = state.passedChanges === undefined && trials < MAX_TEST_ATTEMPTS && state.review?.merge === undefined;
  const problems =
    attempt.outcome === 'refused' ? `${formatFeedback(attempt)}\n${NOT_APPLIED}` : formatFeedback(attempt);
  const feedback = isPassed && mayAsk ? formatSkipFeedback(tests) : problems;
  const isFinal = isPassed && feedback === '';
  const changed = isFinal ? await listChangedFiles(state, applied, createFileReader(toolContext), bench) : [];
  const errors = await findPythonErrors(changed, applied.files, workspace, context.signal);
  if (context.signal.aborted) throw shutdownError();
  // The model has already heard of a file that the grammar doubts.
  const isNews = (error: Doubt) => !applied.doubts.some(({ path }) => path === error.path);
  const rejected = reportDoubts(errors.filter(isNews), { ...state, baseline: [...baseline] }, parts);
  if (rejected !== undefined) return rejected;
  const unconfirmed = [
    ...(await findUnconfirmed(changed, applied.files, { ...plan, suites: listPassedSuites(first) }, bench)),
    ...errors.map(({ path, line, endLine }) => ({ path, line, endLine })),
  ];
  if (context.signal.aborted) throw shutdownError();
  const outcome = unconfirmed.length > 0 && attempt.outcome === 'passed' ? 'untested' : attempt.outcome;
  const payload = { outcome, feedback, ...(tests.length > 0 && { tests }), ...(state.refused && { isPartial: true }) };
  const actions = [{ type: 'tried', name: `trial-${trials}`, payload }];
  if (isPassed && feedback !== '') {
    const passedChanges = state.changes.length;
    return { to: 'write', state: { ...state, baseline: [...baseline], feedback, trials, passedChanges }, actions };
  }
  if (isPassed) {
    const results = { tests: [...tests], lacking: [...lacking], unconfirmed };
    return { to: 'publish', state: { ...state, ...results, dialogue: undefined }, actions };
  }
  // Later changes must not build on a rejected one.
  const changes = outcome === 'refused' ? state.changes.slice(0, -1) : state.changes;
  const wanted = [...new Set([...(state.wanted ?? []), ...unseen])];
  const next = { ...state, baseline: [...baseline], changes, wanted, feedback };
  return { ...(await retryOrGiveUp(next, describeObstacle(attempt, state, parts), context, parts)), actions };
}

/** Returns the change to the model if it has not heard of a doubt. The last attempt is left to the tests. */
function reportDoubts(
  doubts: readonly Doubt[],
  state: DeveloperState,
  { redact }: DeveloperParts,
): StepResult<State> | undefined {
  const trials = state.trials + 1;
  const unheard = trials < MAX_TEST_ATTEMPTS ? selectUnheardDoubts(doubts, state) : [];
  if (unheard.length === 0) return undefined;
  const feedback = redact(formatDoubtFeedback(unheard));
  const heardDoubts = [...(state.heardDoubts ?? []), ...unheard.map(({ id }) => id)];
  const actions = [{ type: 'tried', name: `trial-${trials}`, payload: { outcome: 'doubted', feedback } }];
  return { to: 'write', state: { ...state, feedback, trials, heardDoubts }, actions };
}

/** Counts a failed test run, whose result is `state.feedback`. */
async function retryOrGiveUp(
  state: DeveloperState,
  obstacle: Omit<Obstacle, 'why'>,
  work: AssignedTask,
  parts: DeveloperParts,
): Promise<StepResult<State>> {
  const trials = state.trials + 1;
  if (trials < MAX_TEST_ATTEMPTS) return { to: 'write', state: { ...state, trials } };
  const why = `no attempt succeeded.\n\nAfter ${MAX_TEST_ATTEMPTS} attempts: ${state.feedback.slice(0, 1_500)}`;
  return stop(state, { ...obstacle, why }, work, parts);
}

function describeObstacle(
  { problems, worse }: Pick<TestVerdict, 'problems' | 'worse'>,
  { refused }: DeveloperState,
  { redact }: DeveloperParts,
): Omit<Obstacle, 'why'> {
  if (problems.some(({ path }) => refused?.includes(path))) return { what: 'the change touches a protected file.' };
  const way = {
    issue: 'Add the missing details to the issue and approve it again with `/mindmesh ok`',
    review: 'Add more detail in another review',
  };
  if (problems.some(({ isHidden }) => isHidden))
    return { what: `the change touches an excluded file. ${ALLOW_IN_TESTS_FIX}` };
  if (problems.length > 0) return { way, what: 'no attempt produced a usable change.' };
  const hidden = worse.find(({ run }) => run.report.hidden !== undefined)?.run.report.hidden ?? '';
  return { way, what: `no attempt passed the tests. ${renderInline(hidden, redact)}`.trim() };
}

async function publishChanges(
  state: DeveloperState,
  context: AssignedTask,
  parts: DeveloperParts,
): Promise<StepResult<State>> {
  // compat: 0.1.0 did not store the result of each command.
  if (state.tests === undefined && !state.changes.every(isEmpty)) return { to: 'try', state, skipCheckpoint: true };
  const workspace = await openWorkspace(state, context, parts);
  const { changes, ruleFiles } = state;
  const { files, base, problems } = await applyToWorkspaceBase(changes, { ...parts, workspace, ruleFiles });
  // Checkpoints are redacted, so text that was masked as a secret is lost; the model must write it again.
  if (problems.length > 0) return { to: 'try', state, skipCheckpoint: true };
  if (files.size === 0 && state.review === undefined) return { to: 'decline', state, skipCheckpoint: true };
  const changeSet = { files, base, baseSha: workspace.baseSha };
  const { review } = state;
  try {
    const number = review?.number ?? (await publishPullRequest(changeSet, state, context, parts));
    const omitted = formatRefusedFiles(state, parts.redact);
    const [title] = describeChanges(state.changes).commitMessage.split('\n', 1);
    const summary =
      review === undefined
        ? `Pull request #${number}: ${title}${omitted && `. ${omitted}`}`
        : await publishAnswer(changeSet, { ...state, review }, context, parts);
    if (isWait(summary)) return summary;
    const done = review === undefined ? describeDraft(number) : describeAnswer(number);
    await reportProgress(`${done} ${omitted}`.trim(), context, parts);
    await workspace.close();
    const partial = omitted !== '' && ({ incomplete: { state: 'partial', cause: 'protected' } } as const);
    return { end: { ...toDeveloperAnalysis(state, summary.slice(0, 2_000), 0.8), ...partial } };
  } catch (error) {
    // Someone pushed in the meantime: start again on the new head.
    if (review === undefined || !hasCode(error, 'effect-conflict') || !(await hasBranchMoved(state, context, parts)))
      throw error;
    return { to: 'begin', state: null, skipCheckpoint: true };
  }
}

async function hasBranchMoved(
  { base, baseSha }: DeveloperState,
  { event, signal }: AssignedTask,
  { forge }: DeveloperParts,
) {
  return (await forge.tip({ repository: event.repository, branch: base }, signal)) !== baseSha;
}

function openWorkspace(
  { base, baseSha }: DeveloperState,
  work: AssignedTask,
  parts: DeveloperParts,
): Promise<SealedWorkspace> {
  const { event, assignment } = work;
  const key = `${assignment.eventId} ${assignment.slot}`;
  const onProgress = (progress: string) =>
    parts.runtime.log.info({ eventId: event.id, progress }, 'preparing the tests');
  return openTaskWorkspace(parts.workspaces, { key, base, baseSha, onProgress }, createStepContext(work, parts));
}

async function openStep(state: DeveloperState, work: AssignedTask, parts: DeveloperParts): Promise<DeveloperStep> {
  const workspace = await openWorkspace(state, work, parts);
  const customisations = state.waivedBy === undefined ? parts.customisations : withoutAppliedInstructions(work, parts);
  return createStepContext(work, { ...parts, workspace, customisations, ruleFiles: state.ruleFiles });
}

function isEmpty({ files, tests, remove, rest }: Change): boolean {
  return files.length + tests.length + remove.length + rest.length === 0;
}

function summarize({ files, tests, remove, commitMessage }: Change) {
  return { files: files.map(({ path }) => path), tests: tests.map(({ path }) => path), remove, commitMessage };
}
