import { errorMessage, hasCode, MeshError } from '../../../protocols/errors.ts';
import {
  type Completion,
  isIdleTimeout,
  isKeyRefused,
  type ModelCall,
  type ModelProvider,
  type ReportedContext,
} from '../../../roles/ports/models/model-provider.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import { fetchContextWindow } from './context-window.ts';
import { ModelClient, type ModelClientOptions } from './model-client.ts';

export interface ProviderOptions extends ModelClientOptions {
  /** Consecutive failures that open the circuit breaker. Default 5. */
  readonly openAfter?: number;
  /** Milliseconds until the circuit breaker is half open. Default 30 000. */
  readonly halfOpenAfterMs?: number;
}

export interface ProviderParts {
  readonly runtime: Pick<Runtime, 'log' | 'wall' | 'monotonic'>;
}

const OPEN_AFTER_FAILURES = 5;
const HALF_OPEN_AFTER_MS = 30_000;
const CIRCUIT_OPEN_PROBLEM = 'requests are paused after several consecutive failures';

/** Calls any server that supports one of the protocols, behind a circuit breaker and the server's rate limits. */
export class OpenAiProvider implements ModelProvider {
  readonly #options: ProviderOptions;
  readonly #runtime: ProviderParts['runtime'];
  readonly #client: ModelClient;
  /** Monotonic time at which the rate limit ends, by model: each has its own limits. */
  readonly #unavailableUntil = new Map<string, number>();
  #consecutiveFailures = 0;
  /** Monotonic time. */
  #circuitOpenUntil = 0;

  constructor(options: ProviderOptions, { runtime }: ProviderParts) {
    this.#options = options;
    this.#runtime = runtime;
    this.#client = new ModelClient(options, { runtime });
  }

  async complete<T>(call: ModelCall<T>): Promise<Completion<T>> {
    const { model } = call;
    const { wall, monotonic } = this.#runtime;
    const remainingMs = (this.#unavailableUntil.get(model) ?? 0) - monotonic();
    // Providers lower the limits of clients that do not wait.
    if (remainingMs > 0) {
      const until = Math.ceil(wall() + remainingMs);
      throw unavailableError(
        model,
        `the provider asked to pause requests until ${new Date(until).toISOString()}`,
        until,
      );
    }
    const circuitOpenMs = this.#circuitOpenUntil - monotonic();
    if (circuitOpenMs > 0) throw unavailableError(model, CIRCUIT_OPEN_PROBLEM, Math.ceil(wall() + circuitOpenMs));
    const key = this.#options.apiKey?.state ?? {};
    try {
      const completion = await this.#client.complete(call);
      key.refusal = undefined;
      this.#recordSuccess();
      return completion;
    } catch (error) {
      if (isKeyRefused(error)) key.refusal = String(error.facts.problem);
      if (!hasCode(error, 'model-unavailable')) this.#recordSuccess();
      // One slow request says nothing about the others.
      else if (!isIdleTimeout(error) && !call.signal.aborted) this.#recordFailure(model, error);
      throw error;
    }
  }

  /** Lets the next call through, although the provider has asked for a pause or has failed repeatedly. */
  endPause(): void {
    this.#unavailableUntil.clear();
    this.#circuitOpenUntil = 0;
  }

  contextWindow(model: string, mayLoad: boolean): Promise<ReportedContext> {
    return fetchContextWindow(this.#options, model, mayLoad);
  }

  async shutdownDates(): Promise<ReadonlyMap<string, string>> {
    try {
      return await this.#client.shutdownDates();
    } catch (error) {
      // The model catalog has the dates too.
      this.#runtime.log.debug(
        { provider: this.#options.name, problem: errorMessage(error) },
        'cannot read model shutdown dates',
      );
      return new Map();
    }
  }

  #recordSuccess(): void {
    const { name: provider, openAfter = OPEN_AFTER_FAILURES } = this.#options;
    if (this.#consecutiveFailures >= openAfter)
      this.#runtime.log.info({ provider }, 'model provider is available again');
    this.#consecutiveFailures = 0;
    this.#circuitOpenUntil = 0;
  }

  /** When half open, all calls go through, because a single probe may reason for minutes while the others wait. */
  #recordFailure(model: string, { retryAt }: MeshError): void {
    const { name: provider, openAfter = OPEN_AFTER_FAILURES, halfOpenAfterMs = HALF_OPEN_AFTER_MS } = this.#options;
    const { log, wall, monotonic } = this.#runtime;
    if (retryAt !== undefined) this.#unavailableUntil.set(model, monotonic() + retryAt - wall());
    this.#consecutiveFailures += 1;
    if (this.#consecutiveFailures >= openAfter) this.#circuitOpenUntil = monotonic() + halfOpenAfterMs;
    if (this.#consecutiveFailures === openAfter)
      log.warn({ provider }, 'model provider paused after repeated failures; calls resume automatically');
  }
}

function unavailableError(model: string, problem: string, retryAt: number): MeshError {
  return new MeshError('model-unavailable', { model, problem }, { retryAt });
}
