import { createHash } from 'node:crypto';
import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import { orgUsageAccount } from '#protocols/orgs/lent-work.ts';
import type { TurnRequest } from '../ports/models/model.ts';
import type { ModelCache } from '../ports/models/model-cache.ts';
import type { UsableReply } from '../ports/models/model-provider.ts';
import type { Meter } from '../ports/runtime.ts';
import { hasForbiddenCalls, mayCallTools } from './forbidden-calls.ts';
import { toFormJsonSchema } from './form-schema.ts';
import type { ModelChoice } from './model-plan.ts';

const CachedAnswerSchema = z.object({
  text: z.string(),
  calls: z.array(z.object({ id: z.string(), name: z.string(), arguments: z.string() })),
  reasoning: z.array(z.unknown()).optional(),
  value: z.unknown().optional(),
  model: z.string(),
  isRepaired: z.boolean().optional(),
});

/** The cached part of an answer. */
export interface CachedAnswer<T> extends Omit<UsableReply<T>, 'ok'> {
  readonly isRepaired?: boolean;
  readonly model: string;
}

export interface AnswerCacheParts {
  readonly cache?: ModelCache;
  readonly meter: Meter;
}

/** Answers cached on this node, for repeated requests to the same model. */
export class AnswerCache {
  readonly #parts: AnswerCacheParts;

  constructor(parts: AnswerCacheParts) {
    this.#parts = parts;
  }

  /** Returns undefined if nothing is cached, or if the cached answer does not match the current schema. */
  async find<T>(choice: ModelChoice, request: TurnRequest<T>): Promise<CachedAnswer<T> | undefined> {
    const { cache, meter } = this.#parts;
    if (cache === undefined || !isCacheable(choice, request)) return undefined;
    const cached = decode(await cache.get(computeCacheKey(choice, request)), request);
    meter.count('mindmesh_model_cache_total', { outcome: cached === undefined ? 'miss' : 'hit' });
    return cached;
  }

  async store<T>(choice: ModelChoice, request: TurnRequest<T>, answer: CachedAnswer<T>): Promise<void> {
    const { cache } = this.#parts;
    if (cache === undefined || !isCacheable(choice, request)) return;
    const { text, calls, reasoning, value, model } = answer;
    await cache.put(computeCacheKey(choice, request), JSON.stringify({ text, calls, reasoning, value, model }));
  }
}

/**
 * Returns whether an answer may be cached. A turn with tools leads to actions. If repeated, the model may choose
 * others, and the caller may want that; only at temperature 0 is it expected to choose the same.
 */
function isCacheable({ temperature }: ModelChoice, request: TurnRequest): boolean {
  // Requests of another org must be deleted after some days, so they are not cached.
  if (request.spender?.repository.startsWith(orgUsageAccount('')) === true) return false;
  return !mayCallTools(request) || temperature === 0;
}

/** Hashes everything that affects the answer. */
export function computeCacheKey(choice: ModelChoice, request: TurnRequest): string {
  const { messages, tools = [], toolChoice = 'auto', form } = request;
  const { provider, model, temperature = null, maxTokens, effort } = choice;
  const schema = form && { name: form.name, schema: toFormJsonSchema(form) };
  const inputs = [
    provider,
    model,
    temperature,
    maxTokens,
    messages,
    tools,
    toolChoice,
    schema ?? null,
    ...(effort === undefined ? [] : [effort]),
  ];
  return createHash('sha256').update(JSON.stringify(inputs)).digest('hex');
}

function decode<T>(text: string | undefined, request: TurnRequest<T>): CachedAnswer<T> | undefined {
  if (text === undefined) return undefined;
  const cached = CachedAnswerSchema.safeParse(parseJson(text));
  if (!cached.success) return undefined;
  const { value, ...answer } = cached.data;
  // compat: 0.2.0 cached such replies.
  if (hasForbiddenCalls(answer, request)) return undefined;
  const { form } = request;
  if (form === undefined || answer.calls.length > 0) return answer;
  const fitted = form.schema.safeParse(value);
  return fitted.success ? { ...answer, value: fitted.data } : undefined;
}
