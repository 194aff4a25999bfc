import { CheckBodySchema } from '../../../protocols/effect-bodies.ts';
import { causeText } from '../../../protocols/incomplete.ts';
import type { AgentOptions, AgentParts } from '../context/agent-parts.ts';
import { atHead, callable, readsDiff, type StepContext, stepContext } from '../context/step-context.ts';
import { reviewed } from '../review/note.ts';
import { withRetry } from '../review/retry.ts';
import { beginReviewing, isStillThere } from '../review/reviewing.ts';
import { offlineAnswer } from '../rules/offline-answer.ts';
import type { Intent } from '../tools/tool.ts';
import { type Analysis, noted } from '../workflow/analysis.ts';
import { isWait } from '../workflow/waits.ts';
import type { Next, TaskContext, Workflow } from '../workflow/workflow.ts';
import { type ActParts, act } from './act.ts';
import { isAsked, refusalOf } from './approval.ts';
import { openingOf, steeringOf } from './opening.ts';
import { isToBeKept, perform, planOf, TOLD, toldPlan } from './publish.ts';
import { think } from './think.ts';
import { decodeTranscript, EMPTY_TRANSCRIPT, resumed, type Transcript } from './transcript.ts';

/**
 * Default workflow of a general: think, call tools, think again, answer, publish the answer. Each model turn is
 * checkpointed before it is acted on, so a kill at any moment repeats no answered turn and no effect.
 */
export function toolLoop(options: AgentOptions, parts: AgentParts): Workflow<Transcript> {
  const on = (context: TaskContext) => stepContext(context, options, parts);
  return {
    begin: () => ({ step: 'think', state: EMPTY_TRANSCRIPT }),
    decode: decodeTranscript,
    steps: {
      think: (transcript, context) => askModel(transcript, on(context)),
      act: (transcript, context) => callTools(transcript, on(context)),
      publish: (transcript, context) => publish(transcript, on(context)),
    },
  };
}

async function askModel(before: Transcript, initial: StepContext): Promise<Next<Transcript>> {
  const { manifest, trust } = initial;
  if (!manifest.trust.includes(trust)) return answered(before, notFor(trust), initial);
  const begun = before.turns === 0 && before.reviewing === undefined ? await beginReviewing(initial) : undefined;
  // Leaves no visible trace, not even a check.
  if (begun?.skip !== undefined && begun.reviewing === undefined) {
    return { end: { ...noted(begun.skip), ...(begun.leftOut && { leftOut: begun.leftOut }) } };
  }
  const transcript = begun?.reviewing === undefined ? before : { ...before, reviewing: begun.reviewing };
  const step = atHead(initial, transcript.reviewing);
  const { task, parts } = step;
  if (begun?.skip !== undefined) return answered(transcript, noted(begun.skip), step);
  const withheld = await withheldReview(transcript, step);
  if (withheld !== undefined) return answered(transcript, withheld, step);
  if (parts.model === undefined) return answered(transcript, await offlineAnswer(step), step);
  const opened = transcript.turns === 0 ? await openingOf(transcript, step) : resumed(transcript, parts.runtime.wall());
  const thought = await think(steeringOf(opened, task), step, parts.model);
  if ('analysis' in thought) return answered(thought.transcript, thought.analysis, step);
  return { to: thought.to, state: thought.transcript };
}

/** Returns the result of a review that may read no file, because the repository's exclusions are unknown. */
async function withheldReview(transcript: Transcript, step: StepContext): Promise<Analysis | undefined> {
  // A node that may not even see the pull request reports that. Batches that were answered are kept by `think`.
  const isOwn = transcript.reviewing?.isUnconfirmed !== true && transcript.batches === undefined;
  const read = isOwn && readsDiff(step, transcript) ? await step.parts.settings?.(step.site) : undefined;
  if (read?.lacksExclusions !== true) return undefined;
  const incomplete = { state: 'not-done', cause: 'settings', problem: read.problems.join('; ') } as const;
  return { ...noted(`Not reviewed, because ${causeText(incomplete)}.`), incomplete };
}

async function callTools(transcript: Transcript, initial: StepContext): Promise<Next<Transcript>> {
  const step = atHead(initial, transcript.reviewing);
  const last = transcript.messages.at(-1);
  const calls = last?.role === 'assistant' ? (last.calls ?? []) : [];
  const { task, site, parts } = step;
  const from = parts.runtime.wall();
  const allowed = callable(step, transcript);
  const { turns: turn, writes: before, room, hasUnread } = transcript;
  const refusal: ActParts['refusal'] = async (intent, of) =>
    hasUnread && isPassingCheck(intent) ? 'You have not seen the whole change.' : refusalOf(intent, of, step);
  const { effects } = parts;
  const acted = await act(calls, { turn, writes: before, room }, { task, site, allowed, effects, refusal });
  if (isWait(acted)) return acted;
  const messages = [...transcript.messages, ...acted.messages];
  const state = { ...resumed(transcript, from), leftAt: parts.runtime.wall(), messages, writes: acted.writes };
  return { to: 'think', state, actions: acted.actions };
}

/** A neutral check satisfies a required one, too. */
function isPassingCheck({ kind, body }: Intent): boolean {
  return kind === 'check-run' && CheckBodySchema.safeParse(body).data?.conclusion !== 'failure';
}

async function publish(transcript: Transcript, step: StepContext): Promise<Next<Transcript>> {
  const { analysis, planned, reviewing } = transcript;
  if (analysis === undefined) return { to: 'think', state: EMPTY_TRANSCRIPT, isCheap: true };
  const current = atHead(step, reviewing);
  const plan = planned ?? [...(await planOf(analysis, current, reviewing)), ...toldPlan(analysis, current, reviewing)];
  const isKept = isToBeKept(plan) || plan.some((each) => isAsked(each, current));
  if (planned === undefined && isKept) return { to: 'publish', state: { ...transcript, planned: plan } };
  const isDue = reviewing === undefined || plan.length === 0 || (await isStillThere(reviewing, current));
  const refused = await perform(isDue ? plan : plan.filter((each) => each.isTold), current);
  if (isWait(refused)) return refused;
  const isTold = reviewing !== undefined && !refused.some(({ name }) => name === TOLD);
  const end = isTold ? { ...analysis, ...(await reviewed(analysis, reviewing, current)) } : analysis;
  return { end, actions: refused };
}

/** Drops the messages once there is an answer, and keeps the usage. */
function answered(transcript: Transcript, analysis: Analysis, step: StepContext): Next<Transcript> {
  const { task, parts } = step;
  const { turns, usage, began, reviewing } = transcript;
  const spent = { ...analysis, usage: turns === 0 ? analysis.usage : usage };
  const whole = reviewing === undefined ? spent : withRetry(spent, reviewing, step);
  // With nothing to publish, the `done` record is the only checkpoint needed.
  if (task.assignment === undefined || (parts.effects === undefined && reviewing === undefined)) return { end: whole };
  const kept = reviewing && { reviewing: { ...reviewing, news: '' } };
  const state = { ...EMPTY_TRANSCRIPT, began, turns, usage, ...kept, analysis: whole };
  return { to: 'publish', state, isCheap: analysis.engine !== 'model' && turns === 0 };
}

function notFor(trust: string): Analysis {
  return {
    ...noted(`This general does not work on events of the trust level ${trust}.`),
    degraded: 'the manifest of this general leaves such events out',
  };
}
