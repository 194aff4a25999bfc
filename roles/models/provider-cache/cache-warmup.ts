import { computeDigest } from '#protocols/ids.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { TurnRequest } from '../../ports/models/model.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { toFormJsonSchema } from '../form-schema.ts';
import { type ModelChoice, modelIdOf } from '../model-plan.ts';
import { ReuseRates } from './reuse-rates.ts';

/** Long enough for a provider to read a large prompt. Its first output may come much later, after the model's reasoning. */
const WARMUP_MS = 5_000;
/** Less than the shortest lifetime of a provider's cache entry. */
const WARM_FOR_MS = 4 * MINUTE_MS;

interface SentPrefix {
  readonly choice: ModelChoice;
  readonly sentAt: number;
  isReused: boolean;
  /** Resolves when the provider's cache has the prefix. Absent until a request writes it. */
  warm?: Promise<void>;
}

/**
 * Sends one request of a shared prefix ahead of the others. A provider's cache has the prefix only once it has read
 * it, so simultaneous requests would each pay for writing it. If prefixes are rarely sent again, only the second
 * request writes.
 */
export class CacheWarmup {
  readonly #runtime: Pick<Runtime, 'monotonic' | 'after'>;
  readonly #prefixes = new Map<string, SentPrefix>();
  readonly #rates = new ReuseRates();

  constructor(runtime: Pick<Runtime, 'monotonic' | 'after'>) {
    this.#runtime = runtime;
  }

  async run<T>(
    choice: ModelChoice,
    request: TurnRequest<unknown>,
    send: (isSingleUse: boolean) => Promise<T>,
  ): Promise<T> {
    const key = computePrefixKey(choice, request);
    if (key === undefined) return send(false);
    const now = this.#runtime.monotonic();
    this.#expire(now);
    const isReused = this.#prefixes.has(key) || request.messages.some(({ role }) => role === 'assistant');
    const prefix = this.#prefixes.getOrInsertComputed(key, () => ({ choice, sentAt: now, isReused }));
    prefix.isReused = isReused;
    if (prefix.warm !== undefined) return prefix.warm.then(() => send(false));
    if (!isReused && !this.#rates.isWorthWriting(choice)) return send(true);
    const { promise: warm, resolve } = Promise.withResolvers<void>();
    prefix.warm = warm;
    const cancel = this.#runtime.after(WARMUP_MS, resolve);
    try {
      return await send(false);
    } finally {
      cancel();
      resolve();
    }
  }

  #expire(now: number): void {
    for (const [key, { choice, sentAt, isReused }] of this.#prefixes) {
      if (now - sentAt <= WARM_FOR_MS) continue;
      this.#prefixes.delete(key);
      this.#rates.record(choice, isReused);
    }
  }
}

/** Undefined if nothing is shared, or if cached input is no cheaper. */
function computePrefixKey(choice: ModelChoice, { messages, tools, form }: TurnRequest<unknown>): string | undefined {
  const end = messages.findIndex((message) => message.role === 'user' && message.isShared === true);
  const { input, cachedInput = input } = choice.prices;
  if (end < 0 || cachedInput >= input) return undefined;
  const schemas = JSON.stringify([tools, form && toFormJsonSchema(form)]);
  return computeDigest([modelIdOf(choice), schemas, ...messages.slice(0, end + 1).map(({ text }) => text)]);
}
