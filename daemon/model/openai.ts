import {
  BrokenCircuitError,
  type CircuitBreakerPolicy,
  ConsecutiveBreaker,
  circuitBreaker,
  handleWhen,
} from 'cockatiel';
import { hasCode, MeshError, messageOf } from '../../protocols/errors.ts';
import { type Completion, type ModelCall, type ModelProvider, silenceError } from '../../roles/ports/model-provider.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';
import { estimateTokens } from './estimate-tokens.ts';
import { type ClientOptions, ModelClient } from './model-client.ts';
import { modelFailure } from './model-problem.ts';

export interface ProviderOptions extends ClientOptions {
  /** Consecutive failures after which the provider is paused. Default 5. */
  readonly openAfter?: number;
  /** Milliseconds until one call tests whether the provider is back. Default 30 000. */
  readonly halfOpenAfterMs?: number;
}

export interface ProviderParts {
  readonly runtime: Pick<Runtime, 'log' | 'wall' | 'monotonic'>;
}

const OPEN_AFTER_FAILURES = 5;
const HALF_OPEN_AFTER_MS = 30_000;
const PAUSED = 'it failed several times in a row and is paused for a while';

/**
 * Calls any server that supports one of the protocols. A call, including its retries, takes at most `timeout`, or the
 * time that it sets itself.
 */
export class OpenAiProvider implements ModelProvider {
  readonly #options: ProviderOptions;
  readonly #runtime: ProviderParts['runtime'];
  readonly #client: ModelClient;
  readonly #breaker: CircuitBreakerPolicy;
  /** Monotonic time until which the provider asked for no requests, by model: each has its own limits. */
  readonly #unavailableUntil = new Map<string, number>();

  constructor(options: ProviderOptions, { runtime }: ProviderParts) {
    const { name: provider, openAfter, halfOpenAfterMs } = options;
    const { log } = runtime;
    this.#options = options;
    this.#runtime = runtime;
    this.#client = new ModelClient(options, { log });
    this.#breaker = circuitBreaker(
      handleWhen((error) => hasCode(error, 'model-unavailable')),
      {
        breaker: new ConsecutiveBreaker(openAfter ?? OPEN_AFTER_FAILURES),
        halfOpenAfter: halfOpenAfterMs ?? HALF_OPEN_AFTER_MS,
      },
    );
    this.#breaker.onBreak(() => log.warn({ provider }, 'model provider paused after repeated failures'));
    this.#breaker.onReset(() => log.info({ provider }, 'model provider is back'));
  }

  async complete<T>(call: ModelCall<T>): Promise<Completion<T>> {
    const { model } = call;
    const { wall, monotonic } = this.#runtime;
    const leftMs = (this.#unavailableUntil.get(model) ?? 0) - monotonic();
    // Providers lower the limits of clients that do not wait.
    if (leftMs > 0) {
      const until = Math.ceil(wall() + leftMs);
      throw unavailable(model, `it asked for no request until ${new Date(until).toISOString()}`, until);
    }
    try {
      return await this.#breaker.execute(() => this.#request(call));
    } catch (error) {
      if (error instanceof BrokenCircuitError) throw unavailable(model, PAUSED, this.#halfOpenAt(), error);
      if (hasCode(error, 'model-unavailable') && error.retryAt !== undefined)
        this.#unavailableUntil.set(model, monotonic() + error.retryAt - wall());
      throw error;
    }
  }

  async shutdownDates(): Promise<ReadonlyMap<string, string>> {
    try {
      return await this.#client.shutdownDates();
    } catch (error) {
      // The catalogue of models has the dates too, and a wrong key is reported by the first call.
      this.#runtime.log.debug(
        { provider: this.#options.name, problem: messageOf(error) },
        'shutdown dates could not be read',
      );
      return new Map();
    }
  }

  #halfOpenAt(): number {
    return this.#runtime.wall() + (this.#options.halfOpenAfterMs ?? HALF_OPEN_AFTER_MS);
  }

  async #request<T>(call: ModelCall<T>): Promise<Completion<T>> {
    const { apiKey } = this.#options;
    const { model } = call;
    const timeout = call.timeoutMs ?? this.#options.timeout;
    const deadline = AbortSignal.timeout(timeout);
    try {
      return await this.#client.complete(call, AbortSignal.any([call.signal, deadline]));
    } catch (error) {
      // The complete body is not JSON: the server answered, but not with a completion.
      if (error instanceof SyntaxError) return { reading: { ok: false, problem: 'the response is not JSON' } };
      if (call.signal.aborted) throw unavailable(model, 'the call was ended', undefined, error);
      if (deadline.aborted) throw silenceError({ model, tokens: estimateTokens(call, 0) }, timeout);
      throw modelFailure(error, { model, key: apiKey?.reveal(), now: this.#runtime.wall() });
    }
  }
}

function unavailable(model: string, problem: string, retryAt?: number, cause?: unknown): MeshError {
  return new MeshError('model-unavailable', { model, problem }, { cause, retryAt });
}
