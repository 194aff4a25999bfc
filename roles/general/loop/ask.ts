import { hasCode, MeshError } from '../../../protocols/errors.ts';
import { slotOf } from '../../../protocols/ids.ts';
import { accountOf } from '../../../protocols/lent-work.ts';
import type { Answer } from '../../../protocols/result.ts';
import type { Message, Model, Spender, TurnReply } from '../../ports/model.ts';
import { endedBy } from '../engine.ts';
import { specsOf } from '../tools/tools.ts';
import { hasOpenRemarks } from '../voice/reviewing.ts';
import type { TaskContext } from '../workflow.ts';
import { answerForm } from './answer-form.ts';
import { sessionTokens, verdictOn } from './budget.ts';
import { modelClassOf } from './model-class.ts';
import { promptsOf } from './opening.ts';
import { callable, type StepContext } from './step-context.ts';
import { addUsage, type Transcript } from './transcript.ts';

/** Result of one model turn: an answer, or tool calls, which are then part of the transcript. */
export interface Turn {
  readonly transcript: Transcript;
  /** Why no further turn is possible. */
  readonly end?: string;
  readonly answer?: { readonly value: Answer; readonly model: string };
}

/**
 * @throws MeshError `model-unavailable`, `model-refused`, `model-nonsense`, `budget-exceeded`, `session-over-budget`
 */
export async function ask(transcript: Transcript, step: StepContext, model: Model): Promise<Turn> {
  const { task, manifest, parts } = step;
  const { runtime } = parts;
  const messages = [...(await promptsOf(transcript, step)), ...transcript.messages];
  const verdict = verdictOn(transcript, messages, manifest.budget, runtime.wall());
  if (verdict.may === 'stop') return { transcript, end: verdict.reason };
  const tools = specsOf(callable(step, transcript));
  const isFree = verdict.may === 'go on' && tools.length > 0;
  const left = transcript.began + manifest.budget.seconds * 1_000 - runtime.wall();
  const question = {
    messages,
    // Also sent when the model must answer: servers require the tools that the transcript has called.
    ...(tools.length > 0 && { tools, ...(!isFree && { toolChoice: 'none' as const }) }),
    form: answerForm(manifest, { settles: hasOpenRemarks(transcript) }),
    modelClass: modelClassOf(manifest, task.event),
    spender: spenderOf(task),
    session: sessionTokens(manifest.budget, transcript.usage),
  };
  const limits = { ms: Math.max(1, left), signal: task.signal, late: unavailable };
  let reply: TurnReply<Answer>;
  try {
    reply = await endedBy((signal) => model.turn({ ...question, signal }), limits, runtime);
  } catch (error) {
    // Expired time does not come back, whatever used it up.
    const isOver = runtime.wall() - transcript.began >= manifest.budget.seconds * 1_000;
    if (!isOver || task.signal.aborted || !hasCode(error, 'model-unavailable')) throw error;
    return { transcript, end: error.message };
  }
  const next = { ...transcript, turns: transcript.turns + 1, usage: addUsage(transcript.usage, reply.usage) };
  if (reply.value !== undefined) return { transcript: next, answer: { value: reply.value, model: reply.model } };
  if (!isFree) throw nonsense(reply.model);
  const { text, calls, reasoning } = reply;
  const said: Message = { role: 'assistant', text, calls, ...(reasoning && { reasoning }) };
  return { transcript: { ...next, messages: [...transcript.messages, said] } };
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
