import { hasCode, MeshError } from '../../protocols/errors.ts';
import type { Message, TurnReply } from '../ports/model.ts';
import type { Unusable, Usable } from '../ports/model-provider.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import type { AnswerCache, Kept } from './answer-cache.ts';
import type { Doubts } from './doubts.ts';
import { type ModelChoice, nameOf } from './model-plan.ts';
import type { Paid, PaidCalls, PaidCompletion } from './paid-calls.ts';
import { untilAborted } from './until-aborted.ts';

export interface OneModelParts {
  readonly calls: Pick<PaidCalls, 'call'>;
  readonly doubts: Doubts;
  readonly cache: AnswerCache;
  readonly runtime: Pick<Runtime, 'monotonic'>;
  readonly meter: Meter;
}

/**
 * Performs one turn with one model: returns a cached answer, or a new one after at most two tries.
 * @throws MeshError `model-unavailable`, `model-refused`, `model-nonsense`, `model-cut`, `budget-exceeded`,
 * `session-over-budget`
 */
export async function askModel<T>(asked: Paid<T>, parts: OneModelParts): Promise<TurnReply<T>> {
  const { request } = asked;
  const choice = request.isLong === true ? { ...asked.choice, ...asked.choice.long } : asked.choice;
  const paid = { ...asked, choice };
  const kept = await parts.cache.find(choice, request);
  if (kept !== undefined) return replyOf(paid, kept, true);
  const started = parts.runtime.monotonic();
  try {
    const work = (signal: AbortSignal) => askTwice({ ...paid, request: { ...request, signal } }, parts);
    const said = await untilAborted(work, { signal: request.signal, model: choice.model });
    await parts.cache.keep(choice, request, said);
    measure(choice, 'answered', started, parts);
    return replyOf(paid, said, false);
  } catch (error) {
    measure(choice, outcomeOf(error), started, parts);
    throw error;
  }
}

/**
 * Tries once more after an unusable answer: with a higher limit if the answer was cut off, otherwise with an
 * explanation of the problem.
 */
async function askTwice<T>(paid: Paid<T>, parts: OneModelParts): Promise<Kept<T>> {
  const { choice, request } = paid;
  const first = await ask(paid, parts);
  if (first.reading.ok) return keptOf(first.reading, first.model ?? choice.model);
  if (first.reading.isCut) return askForMore(paid, first.maxTokens, parts);
  const messages = [...request.messages, ...repair(first.reading)];
  return usable(await ask({ ...paid, request: { ...request, messages } }, parts), choice);
}

/** Repeating the request with the same limit would end the same way and cost the same. */
async function askForMore<T>(paid: Paid<T>, cutAt: number, parts: OneModelParts): Promise<Kept<T>> {
  const { maxTokens, mostTokens = maxTokens } = paid.choice;
  const cut = new MeshError('model-cut', { model: paid.choice.model, limit: cutAt });
  if (mostTokens <= maxTokens) throw cut;
  const choice = { ...paid.choice, maxTokens: mostTokens };
  try {
    return usable(await ask({ ...paid, choice, cutAt }, parts), choice);
  } catch (error) {
    // The model answered a moment ago, so it refuses the higher limit.
    throw hasCode(error, 'model-refused') ? cut : error;
  }
}

async function ask<T>(paid: Paid<T>, { calls, doubts }: OneModelParts): Promise<PaidCompletion<T>> {
  doubts.check(paid.choice);
  const completion = await calls.call(paid);
  doubts.note(paid.choice, completion.reading);
  return completion;
}

function usable<T>({ reading, model, maxTokens }: PaidCompletion<T>, choice: ModelChoice): Kept<T> {
  if (reading.ok) return keptOf(reading, model ?? choice.model);
  if (reading.isCut) throw new MeshError('model-cut', { model: choice.model, limit: maxTokens });
  throw new MeshError('model-nonsense', { model: choice.model, problem: reading.problem });
}

function keptOf<T>({ ok: _, ...said }: Usable<T>, model: string): Kept<T> {
  return { ...said, model };
}

/** Returns the unusable answer and what to do about it. A response that was no completion has no text to show. */
function repair({ text, problem }: Unusable): Message[] {
  const said: Message[] = text ? [{ role: 'assistant', text }] : [];
  const wish = `Your answer could not be used: ${problem}. Answer once more, with one JSON object in the form that was asked for and nothing else.`;
  return [...said, { role: 'user', text: wish }];
}

function replyOf<T>(
  { choice, tally }: Paid<T>,
  { model, reasoning, ...said }: Kept<T>,
  isCached: boolean,
): TurnReply<T> {
  const confidence = confidenceOf(said.value);
  return {
    ...said,
    ...(reasoning && { reasoning: { by: nameOf(choice), items: reasoning } }),
    ...(confidence !== undefined && { confidence }),
    model,
    provider: choice.provider,
    usage: tally.usage,
    isCached,
  };
}

/** Returns how confident the model says it is, if the form has a field for that. */
function confidenceOf(value: unknown): number | undefined {
  const given = typeof value === 'object' && value !== null && 'confidence' in value ? value.confidence : undefined;
  return typeof given === 'number' ? given : undefined;
}

const REFUSALS = ['budget-exceeded', 'budget-too-small', 'session-over-budget'] as const;

type Outcome = 'answered' | 'nonsense' | 'refused' | 'unavailable';

function outcomeOf(error: unknown): Outcome {
  if (hasCode(error, 'model-nonsense') || hasCode(error, 'model-cut')) return 'nonsense';
  return REFUSALS.some((code) => hasCode(error, code)) ? 'refused' : 'unavailable';
}

function measure({ provider }: ModelChoice, outcome: Outcome, started: number, parts: OneModelParts): void {
  const { meter, runtime } = parts;
  meter.count('mindmesh_model_calls_total', { provider, outcome });
  meter.observe('mindmesh_model_call_duration_seconds', (runtime.monotonic() - started) / 1_000, { provider });
}
