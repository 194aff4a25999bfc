import { computeDigest } from '../../protocols/ids.ts';
import { MINUTE_MS } from '../../protocols/time.ts';
import type { TurnRequest } from '../ports/models/model.ts';
import type { Runtime } from '../ports/runtime.ts';
import { toFormJsonSchema } from './form-schema.ts';
import { type ModelChoice, modelIdOf } from './model-plan.ts';

/** Long enough for a provider to read a large prompt. Its first output may come much later, after the model's reasoning. */
const WARMUP_MS = 5_000;
/** Less than the shortest lifetime of a provider's cache entry. */
const WARM_FOR_MS = 4 * MINUTE_MS;

/**
 * Sends one request of a shared prefix ahead of the others. A provider's cache has the prefix only once it has read
 * it, so simultaneous requests would each pay for writing it.
 */
export class CacheWarmup {
  readonly #runtime: Pick<Runtime, 'monotonic' | 'after'>;
  readonly #prefixes = new Map<string, { readonly sentAt: number; readonly warm: Promise<void> }>();

  constructor(runtime: Pick<Runtime, 'monotonic' | 'after'>) {
    this.#runtime = runtime;
  }

  async run<T>(choice: ModelChoice, request: TurnRequest<unknown>, send: () => Promise<T>): Promise<T> {
    const key = computePrefixKey(choice, request);
    if (key === undefined) return send();
    const now = this.#runtime.monotonic();
    for (const [each, { sentAt }] of this.#prefixes) if (now - sentAt > WARM_FOR_MS) this.#prefixes.delete(each);
    const first = this.#prefixes.get(key);
    if (first !== undefined) return first.warm.then(send);
    const { promise: warm, resolve } = Promise.withResolvers<void>();
    this.#prefixes.set(key, { sentAt: now, warm });
    const cancel = this.#runtime.after(WARMUP_MS, resolve);
    try {
      return await send();
    } finally {
      cancel();
      resolve();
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
