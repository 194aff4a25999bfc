import { hasCode } from '../../../../protocols/errors.ts';
import type { AgentOptions } from '../../context/agent-parts.ts';
import { keepGeneration } from '../../development/generations.ts';
import { manifestOf } from '../../prompts/manifests.ts';
import type { Analysis } from '../../workflow/analysis.ts';
import type { Next } from '../../workflow/workflow.ts';
import { answer } from './answer.ts';
import { generationOf, type PublishParts, type Work } from './publish.ts';
import type { DeveloperState } from './state.ts';

export interface Obstacle {
  /** For people at the forge; follows a colon. */
  readonly what: string;
  /** What could help, besides making the change by hand. */
  readonly way?: { readonly issue: string; readonly review: string };
  /** For operators. */
  readonly why: string;
}

const TOO_LARGE: Omit<Obstacle, 'why'> = {
  what: 'this is too large to be built in one go.',
  way: { issue: 'Split the issue into smaller ones', review: 'Ask for less in one review' },
};

/** Tells the approver or reviewer what they can do; `mindmesh explain` shows the full reason. */
export async function giveUp(
  known: DeveloperState,
  { what, way, why }: Obstacle,
  work: Work,
  options: AgentOptions,
  parts: PublishParts,
): Promise<Next<DeveloperState | null>> {
  if (known.review !== undefined) {
    const feedback = `${what} ${way === undefined ? 'Make' : `${way.review}, or make`} the change by hand.`;
    return { to: 'publish', state: { ...known, changes: [], feedback, gaveUp: why } };
  }
  const text = `There is no pull request: ${what} ${way === undefined ? 'Build' : `${way.issue}, or build`} it by hand.`;
  const by = { engine: 'model', model: known.model } as const;
  const wait = await answer({ text, number: known.issue.number, by }, work, options, parts);
  if (wait !== undefined) return wait;
  await keepGeneration(generationOf(known, work, 'failed', parts), work.assignment, parts);
  return { end: analysisOf(known, `No pull request: ${why}`, 0.2) };
}

/**
 * Gives up when a retry cannot help: a model that ran out of room will do so again, and an expired time limit stays
 * expired. Only people can change that.
 */
export async function unlessHopeless<P extends PublishParts>(
  step: (known: DeveloperState, work: Work, options: AgentOptions, parts: P) => Promise<Next<DeveloperState | null>>,
  known: DeveloperState,
  work: Work,
  options: AgentOptions,
  parts: P,
): Promise<Next<DeveloperState | null>> {
  const { seconds } = manifestOf(work.general, parts.manifests).budget;
  const ends = parts.runtime.monotonic() + seconds * 1_000 - (known.workedMs ?? 0);
  const isOver = () => parts.runtime.monotonic() >= ends;
  const why = `the ${seconds} s that it may work are over. Several smaller issues help, or a higher \`budget.seconds\` in its manifest.`;
  const over = { ...TOO_LARGE, why };
  if (isOver()) return giveUp(known, over, work, options, parts);
  try {
    return await step(known, work, options, parts);
  } catch (error) {
    if (hasCode(error, 'model-unavailable') && isOver()) return giveUp(known, over, work, options, parts);
    if (!hasCode(error, 'model-cut')) throw error;
    const cut = `${error.message}. Several smaller issues help, or a higher \`maxTokens\` of the model.`;
    return giveUp(known, { ...TOO_LARGE, why: cut }, work, options, parts);
  }
}

export function analysisOf({ model, usage }: DeveloperState, summary: string, confidence: number): Analysis {
  return { answer: { summary, findings: [], recommendations: [], confidence }, engine: 'model', model, usage };
}
