import { asMeshError, hasCode, MeshError } from '#protocols/errors.ts';
import type { ModelClass } from '#protocols/records/agent-records.ts';
import type { Message, TurnRequest } from '../ports/models/model.ts';
import {
  type Completion,
  getContextOverflow,
  getSpentTokens,
  isIdleTimeout,
  isPolicyRefusal,
  type ModelCall,
  type ModelProvider,
  type TokenCounts,
} from '../ports/models/model-provider.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import type { EndSpan, OperationResult } from '../ports/tracer.ts';
import { type ContextWindows, MIN_ANSWER_TOKENS, type RefusedRequest } from './context-windows.ts';
import { type Amount, computeCost, estimateMaxCost, estimateTokenCounts, type PromptContent } from './cost.ts';
import { toFormJsonSchema } from './form-schema.ts';
import { type ModelChoice, modelIdOf } from './model-plan.ts';
import type { RateLimit } from './rate-limit.ts';
import type { Reservation, Spending } from './spending.ts';
import type { Tally } from './tally.ts';
import type { UsageLedger } from './usage-ledger.ts';

/** A provider and its rate limit. */
interface LimitedProvider {
  readonly provider: ModelProvider;
  readonly rate?: RateLimit;
}

export interface PaidCallsParts {
  /** By name. */
  readonly providers: ReadonlyMap<string, LimitedProvider>;
  readonly windows: ContextWindows;
  readonly spending: Spending;
  readonly usage: UsageLedger;
  readonly runtime: Pick<Runtime, 'monotonic' | 'tracer'>;
  readonly meter: Meter;
}

/** One request of a turn, with the account it is charged to. */
export interface PaidCall<T> extends Pick<ModelCall, 'isSingleUse' | 'isRetry'> {
  readonly choice: ModelChoice;
  readonly modelClass: ModelClass;
  readonly request: TurnRequest<T>;
  readonly tally: Tally;
  /** The limit at which an earlier answer was truncated. Without a higher one the request is not made. */
  readonly cutAt?: number;
}

export interface PaidCompletion<T> extends Completion<T> {
  /** The answer limit that was sent. */
  readonly maxTokens: number;
}

/** Longest wait for the rate limit. Beyond that, falling back to the next model is faster. */
export const MAX_RATE_WAIT_MS = 30_000;
/** Proxies end a slow request with 504 or a closed connection, the strictest after 29 s. */
const MIN_PROXY_TIMEOUT_MS = 25_000;

/** How refusals name the answer limit: `max_tokens`, `maxOutputTokens`, "the maximum tokens", Groq's "(OTPM)". */
const ANSWER_LIMIT = /max(imum)?[ _]?(output|completion|new)?[ _]?tokens|\(OTPM\)/i;

const NO_TOKENS: TokenCounts = { promptTokens: 0, completionTokens: 0, cachedTokens: 0 };

/**
 * Makes single requests. Each is checked against the budgets before it begins, kept within the rate limit of its
 * provider, and recorded with its cost.
 */
export class PaidCalls {
  readonly #parts: PaidCallsParts;

  constructor(parts: PaidCallsParts) {
    this.#parts = parts;
  }

  /**
   * @throws MeshError `session-over-budget`, `budget-exceeded`, `budget-too-small`, `allowance-spent`,
   * `model-unavailable`, `model-refused`, `model-cut`, or the reason of the signal
   */
  async call<T>(paid: PaidCall<T>): Promise<PaidCompletion<T>> {
    const { promptTokens } = estimateTokenCounts(toPromptContent(paid.request), '');
    const fitting = { ...paid.choice, maxTokens: this.#parts.windows.answerTokens(paid.choice, promptTokens) };
    const { cutAt: limit = 0 } = paid;
    if (fitting.maxTokens <= limit) throw new MeshError('model-cut', { model: fitting.model, limit });
    const choice = fitSession({ ...paid, choice: fitting }, promptTokens);
    const { maxTokens } = choice;
    try {
      return { ...(await this.#pay({ ...paid, choice })), maxTokens };
    } catch (error) {
      if (!this.#learnFrom(error, paid.choice, { promptTokens, maxTokens })) throw error;
      return this.call(paid);
    }
  }

  /** Returns true if the same prompt is worth another try with a lower answer limit. */
  #learnFrom(error: unknown, choice: ModelChoice, sent: RefusedRequest): boolean {
    const { windows } = this.#parts;
    const overflow = getContextOverflow(error);
    if (overflow !== undefined) return windows.refused(choice, { ...sent, ...overflow });
    // A configured limit has no `retryMaxTokens`. Its rejection is reported, so that the operator can correct it.
    const isLimitRefusal =
      hasCode(error, 'model-refused') && !isPolicyRefusal(error) && ANSWER_LIMIT.test(String(error.facts.problem));
    return isLimitRefusal && choice.retryMaxTokens !== undefined && windows.answerRefused(choice, sent.maxTokens);
  }

  async #pay<T>(paid: PaidCall<T>): Promise<Completion<T>> {
    const { choice, request } = paid;
    const maxCost = estimateMaxCost(toPromptContent(request), choice);
    const reservation = await this.#parts.spending.reserve(request.spender, maxCost, request.signal);
    let completion: Completion<T>;
    try {
      completion = await this.#ask(paid);
    } catch (error) {
      const spent = getSpentTokens(error);
      if (spent === undefined) reservation.end();
      else this.#account(paid, spent, reservation);
      throw error;
    }
    this.#account(paid, completion.tokens ?? estimateUsage(request, completion), reservation);
    return completion;
  }

  async #ask<T>({ choice, request, isSingleUse, isRetry }: PaidCall<T>): Promise<Completion<T>> {
    const { provider, rate } = this.#parts.providers.get(choice.provider) ?? {};
    if (provider === undefined) throw new TypeError(`unknown provider ${choice.provider}`);
    const turn = request.spender?.isBackground
      ? rate?.takeSpare(request.signal)
      : rate?.take(Math.min(choice.timeoutMs / 2, MAX_RATE_WAIT_MS), request.signal);
    const waitedMs = (await turn) ?? 0;
    if (waitedMs > 0) this.#parts.meter.observe('mindmesh_model_wait_seconds', waitedMs / 1_000, { for: 'rate' });
    const { messages, tools, toolChoice, form, signal, spender } = request;
    const { model, maxTokens, timeoutMs, temperature, effort } = choice;
    const endSpan = spender && this.#parts.runtime.tracer?.begin(spender, { type: 'model', ...choice, messages });
    return this.#complete(provider, endSpan, {
      messages: messages.map((message) => withoutForeignReasoning(message, modelIdOf(choice))),
      tools,
      toolChoice,
      form,
      signal,
      model,
      maxTokens,
      timeoutMs,
      temperature,
      effort,
      isSingleUse,
      isRetry,
    });
  }

  /** Classifies a late failure without a retry-after time as a timeout. */
  async #complete<T>(
    provider: ModelProvider,
    endSpan: EndSpan | undefined,
    call: ModelCall<T>,
  ): Promise<Completion<T>> {
    const { runtime } = this.#parts;
    const startedAt = runtime.monotonic();
    try {
      const completion = await provider.complete(call);
      endSpan?.(toSpanResult(completion));
      return completion;
    } catch (error) {
      endSpan?.({ error: asMeshError(error).code, tokens: getSpentTokens(error) });
      const isLate = runtime.monotonic() - startedAt >= MIN_PROXY_TIMEOUT_MS && !call.signal.aborted;
      if (!isLate || !hasCode(error, 'model-unavailable') || isIdleTimeout(error) || error.retryAt !== undefined)
        throw error;
      const facts = { ...error.facts, model: call.model, problem: String(error.facts.problem), reason: 'late' };
      throw new MeshError('model-unavailable', facts, { cause: error });
    }
  }

  /** Tokens are charged whether or not an answer came and is usable. */
  #account<T>(paid: PaidCall<T>, tokens: TokenCounts, reservation: Reservation): void {
    const { choice, request, modelClass, tally } = paid;
    const amount = computeCost(tokens, choice.prices);
    tally.add(tokens, amount);
    countUsage(this.#parts.meter, choice, tokens, amount);
    reservation.charge(amount);
    const { spender } = request;
    const end = () => reservation.end();
    const { provider, model } = choice;
    if (spender === undefined || amount.tokens === 0) end();
    else this.#parts.usage.write(spender, { provider, model, modelClass, tokens, amount }, end);
  }
}

export function countUsage(meter: Meter, { provider }: ModelChoice, tokens: TokenCounts, { nanoUsd }: Amount): void {
  meter.count('mindmesh_model_tokens_total', { provider, kind: 'prompt' }, tokens.promptTokens);
  meter.count('mindmesh_model_tokens_total', { provider, kind: 'completion' }, tokens.completionTokens);
  meter.count('mindmesh_model_cost_usd_total', { provider }, nanoUsd / 1e9);
}

/** Whether the server hit the idle timeout, or a proxy timed out waiting for it. */
export function isTimeout(error: unknown): error is MeshError {
  return isIdleTimeout(error) || (hasCode(error, 'model-unavailable') && error.facts.reason === 'late');
}

/**
 * Limits an answer to what is left of the session. Repairs, second opinions and fallbacks count like other calls. The
 * prompt is estimated, because its upper bound is several times too high and would end most work halfway.
 */
function fitSession<T>({ choice, request, tally }: PaidCall<T>, prompt: number): ModelChoice {
  const { session, spender } = request;
  if (session === undefined) return choice;
  const { limit } = session;
  const { promptTokens, completionTokens } = tally.usage;
  const used = session.used + promptTokens + completionTokens;
  const maxTokens = Math.min(choice.maxTokens, Math.max(MIN_ANSWER_TOKENS, limit - used - prompt));
  const wanted = prompt + maxTokens;
  if (used + wanted <= limit) return { ...choice, maxTokens };
  throw new MeshError('session-over-budget', { general: spender?.general ?? 'a general', limit, used, wanted });
}

function withoutForeignReasoning(message: Message, name: string): Message {
  if (message.role !== 'assistant' || message.reasoning === undefined || message.reasoning.by === name) return message;
  const { reasoning: _, ...stripped } = message;
  return stripped;
}

function toSpanResult<T>({ reading, model, tokens }: Completion<T>): OperationResult {
  const answer = { model, tokens, text: reading.text };
  if (reading.ok) return { ...answer, calls: reading.calls };
  return { ...answer, error: reading.isCut ? 'model-cut' : 'model-nonsense' };
}

function estimateUsage<T>(request: TurnRequest<T>, { reading }: Completion<T>): TokenCounts {
  if (!reading.ok) return NO_TOKENS;
  return estimateTokenCounts(toPromptContent(request), reading.text + JSON.stringify(reading.calls));
}

function toPromptContent<T>({ messages, tools, form }: TurnRequest<T>): PromptContent {
  return { messages, tools, schema: form && toFormJsonSchema(form) };
}
