import { hasCode, MeshError } from '../../../protocols/errors.ts';
import { slotOf } from '../../../protocols/ids.ts';
import type { IncompleteCause } from '../../../protocols/incomplete.ts';
import { accountOf } from '../../../protocols/lent-work.ts';
import type { Answer } from '../../../protocols/result.ts';
import { isContextOverflow, type Message, type Model, type Spender, type TurnReply } from '../../ports/model.ts';
import type { StepContext } from '../context/step-context.ts';
import { hasOpenRemarks } from '../review/reviewing.ts';
import { endedBy } from '../workflow/analysis.ts';
import type { TaskContext } from '../workflow/workflow.ts';
import { answerForm } from './answer-form.ts';
import { BYTES_PER_TOKEN, bytesOf, spentOf, verdictOn } from './budget.ts';
import { modelClassOf } from './model-class.ts';
import type { Question } from './question.ts';
import { addUsage, restarted, type Transcript } from './transcript.ts';

/** Why no further turn is possible. */
export interface Stop {
  /** For operators. */
  readonly reason: string;
  readonly cause: IncompleteCause;
}

/**
 * Result of one model turn. calls: they are the last message of the transcript · again: the prompt was too long, and a
 * new conversation has a shorter one.
 */
export type Turn =
  | { readonly next: 'calls' | 'again'; readonly transcript: Transcript }
  | { readonly next: 'answer'; readonly transcript: Transcript; readonly answer: Answer; readonly model: string }
  | ({ readonly next: 'stop' } & Stop);

/** Tools are not called unless the context has room for a result of this size. */
const MIN_RESULT_TOKENS = 1_000;
/** After a prompt that was too long, the next has at most this share of its size. */
const SHRINK = 0.75;

/**
 * @throws MeshError `model-unavailable`, `model-refused`, `model-nonsense`, `budget-exceeded`, `session-over-budget`
 */
export async function ask(transcript: Transcript, question: Question, step: StepContext, model: Model): Promise<Turn> {
  const { task, manifest, parts } = step;
  const { runtime } = parts;
  const { budget } = manifest;
  const { messages, tools, tokens, maxTokens } = question;
  const verdict = verdictOn(transcript, messages, budget, runtime.wall());
  if (verdict.may === 'stop')
    return { next: 'stop', reason: verdict.reason, cause: verdict.isLate ? 'answer' : 'size' };
  const isFree = verdict.may === 'go on' && tools.length > 0 && tokens + MIN_RESULT_TOKENS <= maxTokens;
  const left = transcript.began + budget.seconds * 1_000 - runtime.wall();
  const request = {
    messages,
    // Also sent when the model must answer: servers require the tools that the transcript has called.
    ...(tools.length > 0 && { tools, ...(!isFree && { toolChoice: 'none' as const }) }),
    form: answerForm(manifest, { settles: hasOpenRemarks(transcript) }),
    modelClass: modelClassOf(manifest, task.event),
    spender: spenderOf(task),
    session: { limit: budget.tokens, used: spentOf(transcript, budget).tokens },
  };
  const limits = { ms: Math.max(1, left), signal: task.signal, late: unavailable };
  let reply: TurnReply<Answer>;
  try {
    reply = await endedBy((signal) => model.turn({ ...request, signal }), limits, runtime);
  } catch (error) {
    // A prompt above the limit could not be made any shorter.
    if (isContextOverflow(error) && tokens <= (transcript.promptLimit ?? tokens)) {
      const promptLimit = Math.floor(tokens * SHRINK);
      return { next: 'again', transcript: { ...restarted(transcript, runtime.wall()), promptLimit } };
    }
    // Expired time does not come back, whatever used it up.
    const isOver = runtime.wall() - transcript.began >= budget.seconds * 1_000;
    if (!isOver || task.signal.aborted || !hasCode(error, 'model-unavailable')) throw error;
    return { next: 'stop', reason: error.message, cause: 'answer' };
  }
  const next = { ...transcript, turns: transcript.turns + 1, usage: addUsage(transcript.usage, reply.usage) };
  if (reply.value !== undefined) return { next: 'answer', transcript: next, answer: reply.value, model: reply.model };
  if (!isFree) throw nonsense(reply.model);
  const { text, calls, reasoning } = reply;
  const said: Message = { role: 'assistant', text, calls, ...(reasoning && { reasoning }) };
  const room = Math.max(0, Math.floor((maxTokens - tokens) * BYTES_PER_TOKEN) - bytesOf([said]));
  const called = { ...next, messages: [...transcript.messages, said], leftAt: runtime.wall() };
  return { next: 'calls', transcript: { ...called, ...(Number.isFinite(room) && { room }) } };
}

function unavailable(problem: string): MeshError {
  return new MeshError('model-unavailable', { model: 'behind this general', problem });
}

function nonsense(model: string): MeshError {
  return new MeshError('model-nonsense', { model, problem: 'it calls tools where it was to answer' });
}

/** Charges the general for requests over a connection (`POST /process`) too, although they have no assignment. */
function spenderOf({ general, event, assignment }: TaskContext): Spender {
  const { eventId, slot } = assignment ?? { eventId: event.id, slot: slotOf(general.name) };
  const { lentTo } = event.data;
  const repository = lentTo === undefined ? event.repository : accountOf(lentTo.org);
  return { eventId, slot, general: general.name, repository };
}
