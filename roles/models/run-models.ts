import { asMeshError, hasCode, MeshError } from '#protocols/errors.ts';
import { generalOfSlot } from '#protocols/ids.ts';
import type { Spender } from '../ports/models/model.ts';
import type { TokenCounts } from '../ports/models/model-provider.ts';
import {
  type ModelWire,
  type ProviderRequest,
  type RunModels,
  WIRE_PATHS,
  type WireReply,
  type WireRequest,
} from '../ports/models/run-models.ts';
import type { Meter } from '../ports/runtime.ts';
import type { Tables } from '../ports/store/tables.ts';
import type { EndSpan, Tracer } from '../ports/tracer.ts';
import { findRunByToken } from '../replica/queries/open-runs.ts';
import type { Accounts } from './accounts.ts';
import { computeAffordableTokens } from './answer-limit.ts';
import { CATALOG } from './catalog.ts';
import { computeCost, computeMaxCost } from './cost.ts';
import { findModel } from './find-model.ts';
import { lookUpModel } from './known-model.ts';
import type { ModelChoice } from './model-plan.ts';
import { countUsage } from './paid-calls.ts';
import type { Reservation } from './spending.ts';
import { AVERAGE_BYTES_PER_TOKEN, estimatePromptTokens } from './wire-prompt.ts';
import { WireUsage } from './wire-usage.ts';

export interface RunModelsParts {
  readonly accounts: Accounts;
  readonly wire: ModelWire;
  readonly tables: Tables;
  readonly meter: Meter;
  readonly tracer?: Tracer;
}

/** Answer length assumed for requests without a limit: the most that models for writing code return. */
const DEFAULT_ANSWER_TOKENS = 32_000;
/** Agents time out on requests that wait longer. */
const RATE_WAIT_MS = 60_000;

/**
 * Gives agents of runs access to the configured models. Each request is checked against the budgets before it is made,
 * and recorded with its cost.
 */
export class GovernedRunModels implements RunModels {
  readonly #models: readonly ModelChoice[];
  readonly #parts: RunModelsParts;

  /** @param models models that may be used, the preferred one first */
  constructor({ models }: { readonly models: readonly ModelChoice[] }, parts: RunModelsParts) {
    this.#models = models;
    this.#parts = parts;
  }

  async admit(token: string): Promise<void> {
    await findRunByToken(token, this.#parts.tables);
  }

  async ask(token: string, request: WireRequest): Promise<WireReply> {
    const { accounts, wire, tracer } = this.#parts;
    const spender = await this.#resolveSpender(token);
    const choice = this.#choose(request);
    if (request.protocol === 'count') return this.#count(request, choice);
    await accounts.usage.flush(spender);
    const prompt = estimatePromptTokens(request, lookUpModel(choice.model, CATALOG).context);
    const { reservation, ...limit } = await this.#reserve(request, prompt.upperBound, choice, spender);
    const endSpan = tracer?.begin(spender, { type: 'model', provider: choice.provider, model: choice.model });
    try {
      await accounts.rates.get(choice.provider)?.take(RATE_WAIT_MS, request.signal);
      const reply = await wire.send(choice.provider, { ...toProviderRequest(request, choice), ...limit });
      if (reply.status < 400) {
        const call = { choice, spender, reservation, endSpan, promptTokens: prompt.likely };
        return { ...reply, body: this.#meter(reply, call) };
      }
      reservation.end();
      endSpan?.({ error: String(reply.status) });
      return reply;
    } catch (error) {
      reservation.end();
      endSpan?.({ error: asMeshError(error).code });
      throw error;
    }
  }

  /**
   * Counts tokens, which is free. If the provider does not count, an estimate keeps the agent from making a paid
   * request instead.
   */
  async #count(request: WireRequest, choice: ModelChoice): Promise<WireReply> {
    const { wire } = this.#parts;
    if (wire.speaks(choice.provider, 'count')) {
      try {
        const reply = await wire.send(choice.provider, toProviderRequest(request, choice));
        if (reply.status < 400) return reply;
        await discard(reply);
      } catch (error) {
        if (!hasCode(error, 'model-unknown') && !hasCode(error, 'model-unavailable')) throw error;
      }
    }
    const counted = JSON.stringify({ input_tokens: estimatePromptTokens(request).likely });
    return { status: 200, headers: { 'content-type': 'application/json' }, body: streamText(counted) };
  }

  /**
   * If the budget does not allow an answer as long as the agent requests, it allows a shorter one. The provider reports
   * when an answer was truncated.
   */
  async #reserve(
    { body, signal }: WireRequest,
    promptTokens: number,
    { prices, isBilled }: ModelChoice,
    spender: Spender,
  ): Promise<ReservedAnswer> {
    const { spending } = this.#parts.accounts;
    const wanted = { promptTokens, ...readAnswerLimits(body) };
    for (let last = Number.POSITIVE_INFINITY; ;) {
      const answerTokens =
        computeAffordableTokens(wanted, spending.getRemaining(spender), prices) ?? wanted.answerTokens;
      const maxCost = computeMaxCost(promptTokens, { prices, isBilled, maxTokens: answerTokens * wanted.answers });
      try {
        const reservation = await spending.reserve(spender, maxCost, signal);
        return { reservation, ...(answerTokens < wanted.answerTokens && { answerTokens }) };
      } catch (error) {
        // While this call waited, others used more than was left before.
        if (!hasCode(error, 'budget-exceeded') || answerTokens >= last) throw error;
        last = answerTokens;
      }
    }
  }

  async #resolveSpender(token: string): Promise<Spender> {
    const { eventId, slot, requested } = await findRunByToken(token, this.#parts.tables);
    return { eventId, slot, general: generalOfSlot(slot), repository: requested.repository };
  }

  #choose({ protocol, body }: WireRequest): ModelChoice {
    const { wire } = this.#parts;
    const model = String(body.model);
    const api = protocol === 'count' ? 'messages' : protocol;
    const path = `/v1${WIRE_PATHS[protocol]}`;
    const named = findModel(model, this.#models);
    const choice = named.find(({ provider }) => wire.speaks(provider, api));
    if (choice !== undefined) return choice;
    const [other] = named;
    if (other !== undefined) {
      throw new MeshError('model-unknown', {
        model,
        path,
        problem: `the provider ${other.provider} does not support this API`,
      });
    }
    const known = this.#models.filter(({ provider }) => wire.speaks(provider, api)).map((each) => each.model);
    const problem =
      known.length === 0 ? 'no provider supports this API' : `the configured models are ${known.join(', ')}`;
    throw new MeshError('model-unknown', { model, path, problem });
  }

  /** Passes the answer through, and records its cost when it ends or is abandoned. */
  async *#meter({ body, headers }: WireReply, call: MeteredCall): AsyncGenerator<Uint8Array> {
    const usage = new WireUsage({ isStream: headers['content-type']?.includes('event-stream') === true });
    let bytes = 0;
    let isComplete = false;
    try {
      for await (const chunk of body) {
        usage.push(chunk);
        bytes += chunk.length;
        yield chunk;
      }
      isComplete = true;
    } finally {
      const reported = usage.end();
      call.endSpan?.({ tokens: reported, error: isComplete ? undefined : 'aborted' });
      const received = usage.events || Math.ceil(bytes / AVERAGE_BYTES_PER_TOKEN);
      this.#account(call, {
        promptTokens: reported?.promptTokens ?? call.promptTokens,
        // The final figures come at the end of an answer.
        completionTokens:
          isComplete && reported ? reported.completionTokens : Math.max(reported?.completionTokens ?? 0, received),
        cachedTokens: reported?.cachedTokens ?? 0,
        cacheWriteTokens: reported?.cacheWriteTokens ?? 0,
        billedNanoUsd: isComplete ? reported?.billedNanoUsd : undefined,
      });
    }
  }

  #account({ choice, spender, reservation }: MeteredCall, tokens: TokenCounts): void {
    const { accounts, meter } = this.#parts;
    const { provider, model, prices } = choice;
    const amount = computeCost(tokens, prices);
    countUsage(meter, choice, tokens, amount);
    reservation.charge(amount);
    accounts.usage.write(spender, { provider, model, modelClass: 'large', tokens, amount }, () => reservation.end());
  }
}

interface MeteredCall {
  readonly choice: ModelChoice;
  readonly spender: Spender;
  readonly reservation: Reservation;
  readonly endSpan: EndSpan | undefined;
  /** Used if the provider reports no figures. */
  readonly promptTokens: number;
}

interface ReservedAnswer extends Pick<WireRequest, 'answerTokens'> {
  readonly reservation: Reservation;
}

function readAnswerLimits({ max_tokens, max_completion_tokens, max_output_tokens, n }: WireRequest['body']) {
  const limit = [max_tokens, max_completion_tokens, max_output_tokens].find((value) => typeof value === 'number');
  return { answerTokens: limit ?? DEFAULT_ANSWER_TOKENS, answers: typeof n === 'number' ? n : 1 };
}

/** Streams of chat completions report their usage only on request. Agents write code, which gets more time. */
function toProviderRequest(request: WireRequest, choice: ModelChoice): ProviderRequest {
  const { model, timeoutMs } = { ...choice, ...choice.long };
  const { protocol, body } = request;
  const needsUsageOption = protocol === 'chat' && body.stream === true;
  return {
    ...request,
    timeoutMs,
    body: { ...body, model, ...(needsUsageOption && { stream_options: { include_usage: true } }) },
  };
}

async function* streamText(text: string): AsyncGenerator<Uint8Array> {
  yield new TextEncoder().encode(text);
}

/** Reads the rest, so that the connection is released. */
async function discard({ body }: WireReply): Promise<void> {
  for await (const _ of body) return;
}
