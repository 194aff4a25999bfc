import { hasCode } from '../../../../protocols/errors.ts';
import type { DeveloperCause, IncompleteCause } from '../../../../protocols/work/incomplete.ts';
import { recordGeneration } from '../../development/generations.ts';
import { resolveManifest } from '../../prompts/manifests.ts';
import type { Analysis } from '../../workflow/analysis.ts';
import type { StepResult } from '../../workflow/workflow.ts';
import { postReply } from './answer.ts';
import type { Decline } from './form.ts';
import { sanitizeDescription } from './names.ts';
import { type AssignedTask, buildGeneration, type PublishParts } from './publish.ts';
import type { DeveloperState } from './state.ts';

export interface Obstacle {
  /** Posted to the forge; follows a colon. */
  readonly what: string;
  /** What could help, besides making the change by hand. */
  readonly way?: { readonly issue: string; readonly review: string };
  /** Reason shown to operators. */
  readonly why: string;
  /** Default: `failures`. */
  readonly cause?: IncompleteCause | DeveloperCause;
  /** The model's own words, which are posted too. */
  readonly words?: string;
}

const TOO_LARGE: Omit<Obstacle, 'why'> = {
  cause: 'size',
  what: 'this is too large to be built in one go.',
  way: { issue: 'Split the issue into smaller ones', review: 'Ask for less in one review' },
};

const DECLINES: Readonly<Record<Decline['kind'], Pick<Obstacle, 'what' | 'way'>>> = {
  'not-here': {
    what: 'this cannot be done in this repository.',
    way: { issue: 'If it can, say how in a comment and approve the issue again', review: 'If it can, say how' },
  },
  question: {
    what: 'a question is open.',
    way: { issue: 'Answer in a comment and approve the issue again', review: 'Answer it' },
  },
};

export function describeDecline({ kind, text }: Decline): Obstacle {
  return { ...DECLINES[kind], cause: kind, words: text, why: text };
}

export function describeEmptyChange({ changes }: DeveloperState): Obstacle {
  const words = changes.at(-1)?.notes ?? '';
  const way = { issue: 'Add to the issue what is missing and approve it again', review: 'Add more detail' };
  return { what: 'no file was changed.', way, cause: 'no-change', words, why: `no file was changed. ${words}`.trim() };
}

/** Tells the approver or reviewer what they can do; `mindmesh explain` shows the full reason. */
export async function giveUp(
  state: DeveloperState,
  { what, way, why, cause = 'failures', words = '' }: Obstacle,
  work: AssignedTask,
  parts: PublishParts,
): Promise<StepResult<DeveloperState | null>> {
  const ended = { ...state, gaveUp: why, gaveUpCause: cause };
  const said = words === '' ? '' : `\n\n${sanitizeDescription(words)}`;
  if (state.review !== undefined) {
    const feedback = `${what} ${way === undefined ? 'Make' : `${way.review}, or make`} the change by hand.${said}`;
    return { to: 'publish', state: { ...ended, changes: [], feedback } };
  }
  const text = `There is no pull request: ${what} ${way === undefined ? 'Build' : `${way.issue}, or build`} it by hand.${said}`;
  const by = { engine: 'model', model: state.model } as const;
  const wait = await postReply({ text, number: state.issue.number, by }, work, parts);
  if (wait !== undefined) return wait;
  await recordGeneration(buildGeneration(state, work, 'failed', parts), work.assignment, parts);
  return { end: toDeveloperAnalysis(ended, `No pull request: ${why}`, 0.2) };
}

/**
 * Gives up when a retry cannot help: a model that hit its output limit will do so again, and an expired time budget
 * stays expired. Only people can change that.
 */
export async function runOrGiveUp<P extends PublishParts>(
  step: (state: DeveloperState, work: AssignedTask, parts: P) => Promise<StepResult<DeveloperState | null>>,
  state: DeveloperState,
  work: AssignedTask,
  parts: P,
): Promise<StepResult<DeveloperState | null>> {
  const { seconds } = resolveManifest(work.general, parts.manifests).budget;
  const deadline = parts.runtime.monotonic() + seconds * 1_000 - (state.workedMs ?? 0);
  const isExpired = () => parts.runtime.monotonic() >= deadline;
  const why = `the ${seconds} s time budget is used up. Several smaller issues help, or a higher \`budget.seconds\` in its manifest.`;
  const timedOut = { ...TOO_LARGE, why };
  if (isExpired()) return giveUp(state, timedOut, work, parts);
  try {
    return await step(state, work, parts);
  } catch (error) {
    if (hasCode(error, 'model-unavailable') && isExpired()) return giveUp(state, timedOut, work, parts);
    if (!hasCode(error, 'model-cut')) throw error;
    const truncationReason = `${error.message}. Several smaller issues help, or a higher \`maxTokens\` of the model.`;
    return giveUp(state, { ...TOO_LARGE, why: truncationReason }, work, parts);
  }
}

export function toDeveloperAnalysis(state: DeveloperState, summary: string, confidence: number): Analysis {
  const { model, usage, gaveUp, gaveUpCause: cause = 'failures' } = state;
  const answer = { summary, findings: [], recommendations: [], confidence };
  return {
    answer,
    engine: 'model',
    model,
    usage,
    ...(gaveUp !== undefined && { incomplete: { state: 'not-done', cause } }),
  };
}
