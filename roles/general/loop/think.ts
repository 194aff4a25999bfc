import type { Answer } from '../../../protocols/result.ts';
import { isAway } from '../../policy/failure.ts';
import { fitAnswer } from '../../policy/fit-answer.ts';
import type { Model } from '../../ports/model.ts';
import { redactJson } from '../../text/secrets/redact.ts';
import { readsDiff, type StepContext } from '../context/step-context.ts';
import { skippedFiles } from '../diff/changed-files.ts';
import { unreadFiles } from '../diff/pages.ts';
import { type Scope, scopeOf } from '../diff/scope.ts';
import { offlineAnswer } from '../rules/offline-answer.ts';
import { reasonForRules } from '../rules/offline-rules.ts';
import type { Analysis } from '../workflow/analysis.ts';
import { ask, type Stop, type Turn } from './ask.ts';
import { answerOf, incompleteOf, MAX_BATCHES, MAX_REVIEW_BYTES, withBatch } from './batches.ts';
import { announceOwed } from './publish.ts';
import { type Question, questionOf } from './question.ts';
import { restarted, type Transcript } from './transcript.ts';

/** The next step of the loop, or with `analysis` its result. */
export type Thought =
  | { readonly transcript: Transcript; readonly to: 'think' | 'act' }
  | { readonly transcript: Transcript; readonly analysis: Analysis };

/**
 * Asks the model once. A review has a page of the diff in its first prompt, and a page counts as read only with the
 * answer to that prompt.
 */
export async function think(transcript: Transcript, step: StepContext, model: Model): Promise<Thought> {
  const isReview = readsDiff(step, transcript);
  const scope = isReview ? await scopeOf(step.site, transcript.reviewing?.since) : undefined;
  if (scope === undefined && transcript.batches !== undefined) return stopped(transcript, scope, DIFF_GONE, step);
  const question = await questionOf(transcript, scope, step, model);
  const { page } = question;
  const turn = await turnOf(transcript, question, step, model);
  if (turn.next === 'stop') return stopped(transcript, scope, turn, step);
  if (turn.next === 'again') return { to: 'think', transcript: turn.transcript };
  if (turn.next !== 'answer') {
    const isShown = scope && page && !scope.isCut && unreadFiles(scope.files, page.cursor).length === 0;
    return { to: 'act', transcript: { ...turn.transcript, ...(isReview && { hasUnread: !isShown }) } };
  }
  // Redact before the answer is shortened: half a secret is not recognised.
  const answer = redactJson(turn.answer, step.site.redact) as Answer;
  if (scope === undefined || page === undefined) {
    const analysis = answeredWithoutDiff(answer, turn, isReview);
    return { transcript: turn.transcript, analysis };
  }
  const { earlier = [] } = transcript.reviewing ?? {};
  const batches = withBatch(transcript.batches, { scope, page, answer, model: turn.model }, earlier);
  const read = { ...turn.transcript, batches };
  if (page.isLast) return stopped(read, scope, undefined, step);
  if (batches.count >= MAX_BATCHES || batches.bytes >= MAX_REVIEW_BYTES) return stopped(read, scope, TOO_LARGE, step);
  const now = step.parts.runtime.wall();
  const began = step.manifest.budget.perBatch ? now : read.began;
  return { to: 'think', transcript: { ...restarted(read, now), began } };
}

const DIFF_GONE: Stop = { cause: 'diff', reason: 'the forge refused the diff after the first batch' };
const TOO_LARGE: Stop = {
  cause: 'size',
  reason: `a review reads at most ${MAX_BATCHES} batches and ${MAX_REVIEW_BYTES} bytes of a diff`,
};

/** Turns what waiting cannot mend into a stop. */
async function turnOf(transcript: Transcript, question: Question, step: StepContext, model: Model): Promise<Turn> {
  const { task, parts } = step;
  try {
    return await ask(transcript, question, step, model);
  } catch (error) {
    if (isAway(error) && !task.signal.aborted) await announceOwed(transcript.reviewing, step);
    return { next: 'stop', ...reasonForRules(error, task, parts.runtime) };
  }
}

/** A model that has seen only the event may have found something, but it has reviewed nothing and settles nothing. */
function answeredWithoutDiff(answer: Answer, turn: Turn & { readonly next: 'answer' }, isReview: boolean): Analysis {
  const analysis = { engine: 'model', model: turn.model, usage: turn.transcript.usage } as const;
  if (!isReview) return { ...analysis, answer: fitAnswer(answer) };
  const { settled: _, ...found } = answer;
  const problem = 'this node has no access to the forge, or the forge refused the diff';
  return { ...analysis, answer: fitAnswer(found), incomplete: { state: 'not-done', cause: 'diff', problem } };
}

/** Ends with the batches that were answered, or with rules if there is none. */
async function stopped(
  transcript: Transcript,
  scope: Scope | undefined,
  stop: Stop | undefined,
  step: StepContext,
): Promise<Thought> {
  const { batches, usage, reviewing } = transcript;
  if (batches === undefined) return { transcript, analysis: await offlineAnswer(step, stop) };
  const incomplete = incompleteOf(scope, batches, stop?.cause);
  const skipped = skippedFiles(scope?.files ?? []);
  const analysis: Analysis = {
    answer: answerOf(batches, scope, reviewing?.earlier ?? []),
    engine: 'model',
    model: batches.model,
    usage,
    ...(incomplete && { incomplete: { ...incomplete, ...(stop && { problem: stop.reason }) } }),
    ...(skipped.length > 0 && { skipped }),
  };
  return { transcript, analysis };
}
