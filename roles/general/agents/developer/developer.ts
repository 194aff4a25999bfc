import { hasCode, MeshError } from '../../../../protocols/errors.ts';
import type { EffectService } from '../../../ports/effects.ts';
import type { Forge } from '../../../ports/forge.ts';
import type { Model } from '../../../ports/model.ts';
import type { Retrieval } from '../../../ports/retrieval.ts';
import type { Syntax } from '../../../ports/syntax.ts';
import type { Workspace, Workspaces } from '../../../ports/workspace.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { placeOf } from '../../context/tool-context.ts';
import { code } from '../../markdown/outgoing.ts';
import { repositorySettings } from '../../settings/repository-settings.ts';
import { isWait } from '../../workflow/waits.ts';
import type { Next, TaskContext, Workflow } from '../../workflow/workflow.ts';
import { publishAnswer } from './answer.ts';
import { askModel } from './ask.ts';
import { beginDevelopment } from './begin.ts';
import { contextOf } from './context.ts';
import { type Change, ChangeSchema, PlanSchema } from './form.ts';
import { analysisOf, giveUp, type Obstacle, unlessHopeless } from './give-up.ts';
import { whyProtected } from './protected-paths.ts';
import { publish, type Work } from './publish.ts';
import { type DeveloperState, DeveloperStateSchema, restOf } from './state.ts';
import { planningTask, writingTask } from './tasks.ts';
import { feedbackOf, type Judged, judged } from './trial.ts';
import { reworked, tryChanges } from './workbench.ts';

/** The parts that a developer requires. */
export type DeveloperParts = AgentParts & {
  readonly model: Model;
  readonly forge: Forge;
  readonly retrieval: Retrieval;
  readonly workspaces: Workspaces;
  readonly syntax: Syntax;
  readonly effects: EffectService;
};

type State = DeveloperState | null;

/** After this many failed trials, another one rarely helps. */
const MOST_TRIALS = 4;
/** Failing tests may be reported anywhere in the output. */
const LIMITS = { keepBytes: 262_144 };

/**
 * Turns an approved issue into a draft pull request: read, plan, write, test, fix and test again, publish. While the
 * pull request is open, a newly approved issue text or a person's review leads to another commit and an answer. Steps
 * pass on the plan and the changes, never the folder, so any node can continue and produce the same files.
 */
export function developer(options: AgentOptions, parts: DeveloperParts): Workflow<State> {
  return {
    begin: () => ({ step: 'begin', state: null }),
    decode: (state) => (state === null ? null : DeveloperStateSchema.safeParse(state).data),
    steps: {
      begin: (_state, context) => beginDevelopment(context, options, parts),
      plan: (state, context) =>
        timed(state, context, parts, (known, work) => unlessHopeless(plan, known, work, options, parts)),
      write: (state, context) =>
        timed(state, context, parts, (known, work) => unlessHopeless(write, known, work, options, parts)),
      try: (state, context) => timed(state, context, parts, (known, work) => testChanges(known, work, options, parts)),
      publish: (state, context) =>
        timed(state, context, parts, (known, work) => publishChanges(known, work, options, parts)),
    },
  };
}

/** Counts only time spent in steps. Time spent waiting between steps, for people or for the node, does not count. */
async function timed(
  state: State,
  context: TaskContext,
  { runtime }: Pick<DeveloperParts, 'runtime'>,
  step: (known: DeveloperState, work: Work) => Promise<Next<State>>,
): Promise<Next<State>> {
  const { assignment } = context;
  if (assignment === undefined || state === null) return { to: 'begin', state: null, isCheap: true };
  const began = runtime.monotonic();
  const next = await step(state, { ...context, assignment });
  if (!('to' in next) || next.state === null) return next;
  const workedMs = (state.workedMs ?? 0) + runtime.monotonic() - began;
  return { ...next, state: { ...next.state, workedMs } };
}

async function plan(
  known: DeveloperState,
  work: Work,
  options: AgentOptions,
  parts: DeveloperParts,
): Promise<Next<State>> {
  const workspace = await open(known, work, parts);
  const context = await contextFor(known, work, workspace, parts);
  const form = { name: 'plan', schema: PlanSchema };
  const files = await wholeFiles(known, workspace, parts);
  const question = { form, task: planningTask(known), state: known, context, files };
  const asked = await askModel(question, work, options, parts);
  const action = { type: 'planned', name: 'plan', payload: { ...asked.value } };
  const { baseSha } = workspace;
  return { to: 'write', state: { ...asked.state, baseSha, plan: asked.value }, actions: [action] };
}

async function write(
  known: DeveloperState,
  work: Work,
  options: AgentOptions,
  parts: DeveloperParts,
): Promise<Next<State>> {
  const workspace = await open(known, work, parts);
  const context = await contextFor(known, work, workspace, parts);
  const files = await wholeFiles(known, workspace, parts);
  const form = { name: 'change', schema: ChangeSchema };
  const question = { form, task: writingTask(known), state: known, context, files };
  const asked = await askModel(question, work, options, parts);
  const changes = [...known.changes, asked.value];
  const action = {
    type: 'wrote',
    name: `change-${known.trials}-${known.changes.length}`,
    payload: { ...summaryOf(asked.value) },
  };
  return { to: 'try', state: { ...asked.state, changes }, actions: [action] };
}

async function testChanges(
  known: DeveloperState,
  context: Work,
  options: AgentOptions,
  parts: DeveloperParts,
): Promise<Next<State>> {
  // A review may need only an answer.
  if (known.review !== undefined && known.changes.every(isEmpty)) return { to: 'publish', state: known, isCheap: true };
  const workspace = await open(known, context, parts);
  const isPart = restOf(known).length > 0;
  // A partial change is only parsed: its tests would fail for lack of the rest.
  const suites = isPart ? [] : (await contextFor(known, context, workspace, parts)).suites;
  const plan = { suites, limits: LIMITS, signal: context.signal };
  const first = await tryChanges(known.changes, plan, { workspace, syntax: parts.syntax, redact: parts.redact });
  if (isPart && first.outcome !== 'refused') return { to: 'write', state: { ...known, feedback: '' }, isCheap: true };
  const trial = await judged(first, known.baseline ?? [], plan, { workspace, redact: parts.redact });
  if (context.signal.aborted) throw new MeshError('overloaded', { reason: 'it leaves' });
  const trials = known.trials + 1;
  const { outcome, baseline, tests, lacking } = trial;
  const feedback = feedbackOf(trial);
  const payload = { outcome, feedback, ...(tests.length > 0 && { tests }) };
  const actions = [{ type: 'tried', name: `trial-${trials}`, payload }];
  if (outcome !== 'failed' && outcome !== 'refused') {
    return { to: 'publish', state: { ...known, tested: outcome, tests: [...tests], lacking: [...lacking] }, actions };
  }
  if (trials >= MOST_TRIALS) {
    const why = `what was tried does not hold.\n\nAfter ${MOST_TRIALS} trials: ${feedback.slice(0, 1_500)}`;
    return { ...(await giveUp(known, { ...obstacleIn(trial, parts), why }, context, options, parts)), actions };
  }
  // Later changes must not build on one that was refused.
  const changes = outcome === 'refused' ? known.changes.slice(0, -1) : known.changes;
  return { to: 'write', state: { ...known, baseline: [...baseline], changes, trials, feedback }, actions };
}

function obstacleIn({ problems }: Pick<Judged, 'problems'>, { redact }: DeveloperParts): Omit<Obstacle, 'why'> {
  const closed = problems.find(({ path }) => whyProtected(path) !== undefined);
  if (closed !== undefined) return { what: `only people may change ${code(closed.path, redact)}.` };
  const way = {
    issue: 'Add to the issue what is missing and approve it again',
    review: 'Add more detail in another review',
  };
  const isTested = problems.length === 0;
  return { way, what: isTested ? 'no attempt passed the tests.' : 'no attempt produced a usable change.' };
}

async function publishChanges(
  known: DeveloperState,
  context: Work,
  options: AgentOptions,
  parts: DeveloperParts,
): Promise<Next<State>> {
  // Nodes of an earlier version did not keep the result of each command.
  if (known.tests === undefined && !known.changes.every(isEmpty)) return { to: 'try', state: known, isCheap: true };
  const workspace = await open(known, context, parts);
  const { files, base, problems } = await reworked(known.changes, { workspace, syntax: parts.syntax });
  // Checkpoints contain no secrets, so what the model wrote where a secret stood is lost; it must write that again.
  if (problems.length > 0) return { to: 'try', state: known, isCheap: true };
  const made = { files, base, baseSha: workspace.baseSha };
  const { review } = known;
  try {
    const summary =
      review === undefined
        ? `Pull request #${await publish(made, known, context, options, parts)}: ${known.plan?.summary ?? ''}`
        : await publishAnswer(made, { ...known, review }, context, options, parts);
    if (isWait(summary)) return summary;
    await workspace.close();
    return { end: analysisOf(known, summary.slice(0, 2_000), 0.8) };
  } catch (error) {
    // Someone pushed to the branch meanwhile: answer the review on top of the new head.
    if (review === undefined || !hasCode(error, 'effect-conflict') || !(await hasMoved(known, context, parts)))
      throw error;
    return { to: 'begin', state: null, isCheap: true };
  }
}

async function hasMoved({ base, baseSha }: DeveloperState, { event, signal }: Work, { forge }: DeveloperParts) {
  return (await forge.tip({ repository: event.repository, branch: base }, signal)) !== baseSha;
}

function open(
  { base, baseSha }: DeveloperState,
  { event, assignment, signal }: Work,
  { workspaces }: DeveloperParts,
): Promise<Workspace> {
  const key = `${assignment.eventId} ${assignment.slot}`;
  return workspaces.open({ key, repository: event.repository, base, baseSha }, signal);
}

async function contextFor(
  { issue, base }: DeveloperState,
  { event, signal }: Work,
  workspace: Workspace,
  { retrieval, forge }: DeveloperParts,
) {
  const text = [issue.title, issue.body, ...(issue.said ?? []).map((each) => each.text)].join('\n');
  const { repository, branch } = placeOf(event);
  const { tests } = await repositorySettings({ repository, ...(branch && { branch }), forge, signal });
  return contextOf({ repository, base, text, tests }, { workspace, retrieval });
}

/** Returns the files as changed so far, because edits must quote their current text. */
async function wholeFiles(
  { plan: made, changes, review }: DeveloperState,
  workspace: Workspace,
  { syntax }: DeveloperParts,
) {
  const { files, base } = await reworked(changes, { workspace, syntax });
  const wanted = [...(made?.files ?? []), ...(made?.tests ?? [])].map(({ path }) => path);
  const whole = new Map<string, string>();
  for (const path of new Set([...files.keys(), ...wanted, ...(made?.wants ?? []), ...(review?.paths ?? [])])) {
    const text = files.has(path) ? files.get(path) : await base.get(path)?.read();
    if (typeof text === 'string') whole.set(path, text);
  }
  return whole;
}

function isEmpty({ files, tests, remove, rest }: Change): boolean {
  return files.length + tests.length + remove.length + rest.length === 0;
}

function summaryOf({ files, tests, remove, commitMessage }: Change) {
  return { files: files.map(({ path }) => path), tests: tests.map(({ path }) => path), remove, commitMessage };
}
