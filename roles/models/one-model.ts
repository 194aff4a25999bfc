import { hasCode, MeshError } from '#protocols/errors.ts';
import { isUnusableAnswer } from '../policy/failure.ts';
import type { Message, TurnReply, TurnRequest } from '../ports/models/model.ts';
import { isPolicyRefusal, type UnusableReply, type UsableReply } from '../ports/models/model-provider.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import type { AnswerCache, CachedAnswer } from './answer-cache.ts';
import { rejectForbiddenCalls } from './forbidden-calls.ts';
import { type ModelChoice, modelIdOf } from './model-plan.ts';
import type { PaidCall, PaidCalls, PaidCompletion } from './paid-calls.ts';
import type { CacheWarmup } from './provider-cache/cache-warmup.ts';
import { untilAborted } from './until-aborted.ts';

export interface OneModelParts {
  readonly calls: Pick<PaidCalls, 'call'>;
  readonly cache: AnswerCache;
  readonly warmup: CacheWarmup;
  readonly runtime: Pick<Runtime, 'monotonic'>;
  readonly meter: Meter;
}

/**
 * Performs one turn with one model: returns a cached answer, or a new one after at most three tries.
 * @throws MeshError `model-unavailable`, `model-refused`, `model-nonsense`, `model-cut`, `budget-exceeded`,
 * `session-over-budget`
 */
export async function askModel<T>(call: PaidCall<T>, parts: OneModelParts): Promise<TurnReply<T>> {
  const { request } = call;
  const choice = request.isLong === true ? { ...call.choice, ...call.choice.long } : call.choice;
  const paid = { ...call, choice };
  const cached = await parts.cache.find(choice, request);
  if (cached !== undefined) return toTurnReply(paid, cached, true);
  const started = parts.runtime.monotonic();
  try {
    const work = (signal: AbortSignal) =>
      parts.warmup.run(choice, request, (isSingleUse) =>
        askWithRetry({ ...paid, isSingleUse, request: { ...request, signal } }, parts),
      );
    const answer = await untilAborted(work, { signal: request.signal, model: choice.model });
    await parts.cache.store(choice, request, answer);
    recordMetrics(choice, 'answered', started, parts);
    return toTurnReply(paid, answer, false);
  } catch (error) {
    recordMetrics(choice, classifyError(error), started, parts);
    throw error;
  }
}

/**
 * Tries again after an unusable answer: with a higher limit if the first one was truncated, otherwise with an
 * explanation. Each kind of mistake is explained once: if the model repeats it, another model or a new attempt is more
 * likely to help than the same words.
 */
async function askWithRetry<T>(paid: PaidCall<T>, parts: OneModelParts): Promise<CachedAnswer<T>> {
  const explained = new Set<'calls' | 'form'>();
  let { request } = paid;
  for (;;) {
    const completion = await parts.calls.call({ ...paid, request, isRetry: explained.size > 0 });
    const reading = rejectForbiddenCalls(completion.reading, request);
    const mistake = completion.reading.ok ? 'calls' : 'form';
    if (!reading.ok && reading.isCut && !explained.has('form'))
      return retryWithHigherLimit({ ...paid, request }, completion.maxTokens, parts);
    if (reading.ok || explained.has(mistake))
      return { ...requireUsable(completion, paid), ...(explained.size > 0 && { isRepaired: true }) };
    explained.add(mistake);
    request = { ...request, messages: [...request.messages, ...buildRepairMessages(reading, request)] };
  }
}

/** Repeating the request with the same limit would end the same way and cost the same. */
async function retryWithHigherLimit<T>(
  paid: PaidCall<T>,
  cutAt: number,
  parts: OneModelParts,
): Promise<CachedAnswer<T>> {
  const { maxTokens, retryMaxTokens = maxTokens } = paid.choice;
  const cut = new MeshError('model-cut', { model: paid.choice.model, limit: cutAt });
  if (retryMaxTokens <= maxTokens) throw cut;
  const choice = { ...paid.choice, maxTokens: retryMaxTokens };
  try {
    return requireUsable(await parts.calls.call({ ...paid, choice, cutAt, isRetry: true }), paid);
  } catch (error) {
    // The model answered a moment ago, so the refusal is about the higher limit.
    throw hasCode(error, 'model-refused') && !isPolicyRefusal(error) ? cut : error;
  }
}

function requireUsable<T>(completion: PaidCompletion<T>, { choice, request }: PaidCall<T>): CachedAnswer<T> {
  const { model, maxTokens } = completion;
  const reading = rejectForbiddenCalls(completion.reading, request);
  if (reading.ok) return toCachedAnswer(reading, model ?? choice.model);
  if (reading.isCut) throw new MeshError('model-cut', { model: choice.model, limit: maxTokens });
  throw new MeshError('model-nonsense', { model: choice.model, problem: reading.problem });
}

function toCachedAnswer<T>({ ok: _, ...answer }: UsableReply<T>, model: string): CachedAnswer<T> {
  return { ...answer, model };
}

/** Returns the unusable answer, if it has any text, and an instruction to correct it. */
function buildRepairMessages({ text, problem }: UnusableReply, { form }: TurnRequest): Message[] {
  const format = form === undefined ? 'in plain text' : 'with one JSON object in the requested format and nothing else';
  const instruction = `Your answer could not be used: ${problem}. Answer again, ${format}.`;
  if (!text) return [{ role: 'user', text: instruction }];
  return [
    { role: 'assistant', text },
    { role: 'user', text: instruction, isRepair: true },
  ];
}

function toTurnReply<T>(
  { choice, tally }: PaidCall<T>,
  { model, reasoning, ...answer }: CachedAnswer<T>,
  isCached: boolean,
): TurnReply<T> {
  const confidence = extractConfidence(answer.value);
  return {
    ...answer,
    ...(reasoning && { reasoning: { by: modelIdOf(choice), items: reasoning } }),
    confidence,
    model,
    provider: choice.provider,
    usage: tally.usage,
    isCached,
  };
}

/** Returns the model's self-reported confidence, if the schema has a field for it. */
function extractConfidence(value: unknown): number | undefined {
  const confidence =
    typeof value === 'object' && value !== null && 'confidence' in value ? value.confidence : undefined;
  return typeof confidence === 'number' ? confidence : undefined;
}

const REFUSALS = ['budget-exceeded', 'budget-too-small', 'allowance-spent', 'session-over-budget'] as const;

type Outcome = 'answered' | 'nonsense' | 'refused' | 'unavailable';

function classifyError(error: unknown): Outcome {
  if (isUnusableAnswer(error)) return 'nonsense';
  return REFUSALS.some((code) => hasCode(error, code)) ? 'refused' : 'unavailable';
}

function recordMetrics({ provider }: ModelChoice, outcome: Outcome, started: number, parts: OneModelParts): void {
  const { meter, runtime } = parts;
  meter.count('mindmesh_model_calls_total', { provider, outcome });
  meter.observe('mindmesh_model_call_duration_seconds', (runtime.monotonic() - started) / 1_000, { provider });
}
