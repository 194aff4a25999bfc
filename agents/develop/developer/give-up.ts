import { hasCode } from '#protocols/errors.ts';
import type { DeveloperCause, IncompleteCause } from '#protocols/work/incomplete.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { StepResult } from '#roles/general/workflow/workflow.ts';
import { cleanText } from '../../context/markdown/commit-text.ts';
import type { StopReason } from '../../runtime/loop/think.ts';
import { recordGeneration } from '../tables/generations.ts';
import { postReply } from './answer.ts';
import type { Decline } from './form.ts';
import { endProgress } from './progress.ts';
import { formatRefusedFiles } from './protected-paths.ts';
import { type AssignedTask, buildGeneration, type PublishParts } from './publish.ts';
import type { DeveloperState } from './state.ts';
import { STOPS } from './texts.ts';

export interface Obstacle {
  /** Posted to the forge; follows a colon. */
  readonly what: string;
  /** Suggested remedy, besides making the change manually. */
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
  what: 'the change is too large to implement at once.',
  way: { issue: 'Split the issue into smaller ones', review: 'Request fewer changes per review' },
};

const DECLINES: Readonly<Record<Decline['kind'], Pick<Obstacle, 'what' | 'way'>>> = {
  'not-here': {
    what: 'this cannot be done in this repository.',
    way: {
      issue: 'If it can, explain how in a comment and approve the issue again with `/mindmesh ok`',
      review: 'If it can, explain how',
    },
  },
  question: {
    what: 'the developer agent has a question.',
    way: { issue: 'Answer in a comment and approve the issue again with `/mindmesh ok`', review: 'Answer it' },
  },
};

export function describeDecline({ kind, text }: Decline): Obstacle {
  return { ...DECLINES[kind], cause: kind, words: text, why: text };
}

export function describeEmptyChange({ changes, refused }: DeveloperState): Obstacle {
  const words = changes.at(-1)?.notes ?? '';
  const way = {
    issue: 'Add the missing details to the issue and approve it again with `/mindmesh ok`',
    review: 'Add more detail',
  };
  return {
    what: 'no file was changed.',
    way: refused ? undefined : way,
    cause: 'no-change',
    words,
    why: `no file was changed. ${words}`.trim(),
  };
}

/**
 * Describes a stop that a retry cannot overcome: an exhausted budget, or an answer above the model's output limit.
 * @throws MeshError any other failure of the model; the next execution continues from the checkpoint
 */
export function describeStop({ reason, error }: StopReason): Obstacle {
  if (error !== undefined && !hasCode(error, 'model-cut')) throw error;
  const limit = error === undefined ? "`budget` in the general's manifest" : "the model's `maxTokens`";
  return { ...TOO_LARGE, why: `${reason}. Split the issue, or raise ${limit}.` };
}

export function formatGiveUp({ what, way }: Obstacle, place: 'issue' | 'review'): string {
  if (place === 'review')
    return `${what} ${way === undefined ? 'Make' : `${way.review}, or make`} the change manually.`;
  return `No pull request was opened: ${what} ${way === undefined ? 'Implement' : `${way.issue}, or implement`} it manually.`;
}

/** Posts what the approver or reviewer can do next. `mindmesh explain` shows the full reason. */
export async function giveUp(
  state: DeveloperState,
  obstacle: Obstacle,
  work: AssignedTask,
  parts: PublishParts,
): Promise<StepResult<DeveloperState | null>> {
  const { why: reason, cause = 'failures', words = '' } = obstacle;
  const refused = formatRefusedFiles(state, parts.redact);
  const why = `${reason} ${refused}`.trim();
  const ended = { ...state, gaveUp: why, gaveUpCause: cause };
  const said = [refused, cleanText(words, parts.redact)].map((block) => block && `\n\n${block}`).join('');
  if (state.review !== undefined) {
    const feedback = `${formatGiveUp(obstacle, 'review')}${said}`;
    return { to: 'publish', state: { ...ended, changes: [], feedback } };
  }
  const text = `${formatGiveUp(obstacle, 'issue')}${said}`;
  const by = { engine: 'model', model: state.model } as const;
  const wait = await postReply({ text, number: state.issue.number, by, isQuestion: true }, work, parts);
  if (wait !== undefined) return wait;
  // The reason has its own comment, because forges notify nobody of an edit.
  await endProgress(STOPS.below, work, parts);
  await recordGeneration(buildGeneration(state, work, 'failed', parts), work.assignment, parts);
  return { end: toDeveloperAnalysis(ended, `No pull request: ${why}`, 0.2) };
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
