import { hasCode, MeshError, messageOf } from '../../protocols/errors.ts';
import {
  type Completion,
  isKeyRefused,
  isSilence,
  type ModelCall,
  type ModelProvider,
} from '../../roles/ports/model-provider.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';
import { type ClientOptions, ModelClient } from './model-client.ts';

export interface ProviderOptions extends ClientOptions {
  /** Consecutive failures after which the provider is paused. Default 5. */
  readonly openAfter?: number;
  /** Milliseconds until calls test whether the provider is back. Default 30 000. */
  readonly halfOpenAfterMs?: number;
}

export interface ProviderParts {
  readonly runtime: Pick<Runtime, 'log' | 'wall' | 'monotonic'>;
}

const OPEN_AFTER_FAILURES = 5;
const HALF_OPEN_AFTER_MS = 30_000;
const PAUSED = 'it failed several times in a row and is paused for a while';

/** Calls any server that supports one of the protocols, unless it is down or has asked for a pause. */
export class OpenAiProvider implements ModelProvider {
  readonly #options: ProviderOptions;
  readonly #runtime: ProviderParts['runtime'];
  readonly #client: ModelClient;
  /** Monotonic time until which the provider asked for no requests, by model: each has its own limits. */
  readonly #unavailableUntil = new Map<string, number>();
  #failuresInARow = 0;
  /** Monotonic time. */
  #pausedUntil = 0;

  constructor(options: ProviderOptions, { runtime }: ProviderParts) {
    this.#options = options;
    this.#runtime = runtime;
    this.#client = new ModelClient(options, { runtime });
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
    const pausedMs = this.#pausedUntil - monotonic();
    if (pausedMs > 0) throw unavailable(model, PAUSED, Math.ceil(wall() + pausedMs));
    const key = this.#options.apiKey?.state ?? {};
    try {
      const completion = await this.#client.complete(call);
      key.refusal = undefined;
      this.#noteAnswer();
      return completion;
    } catch (error) {
      if (isKeyRefused(error)) key.refusal = String(error.facts.problem);
      if (!hasCode(error, 'model-unavailable')) this.#noteAnswer();
      // One slow request says nothing about the others.
      else if (!isSilence(error) && !call.signal.aborted) this.#noteFailure(model, error);
      throw error;
    }
  }

  async shutdownDates(): Promise<ReadonlyMap<string, string>> {
    try {
      return await this.#client.shutdownDates();
    } catch (error) {
      // The catalogue of models has the dates too.
      this.#runtime.log.debug(
        { provider: this.#options.name, problem: messageOf(error) },
        'shutdown dates could not be read',
      );
      return new Map();
    }
  }

  #noteAnswer(): void {
    const { name: provider, openAfter = OPEN_AFTER_FAILURES } = this.#options;
    if (this.#failuresInARow >= openAfter) this.#runtime.log.info({ provider }, 'model provider is back');
    this.#failuresInARow = 0;
    this.#pausedUntil = 0;
  }

  /** After a pause all calls go through, because a single trial may reason for minutes while the others wait. */
  #noteFailure(model: string, { retryAt }: MeshError): void {
    const { name: provider, openAfter = OPEN_AFTER_FAILURES, halfOpenAfterMs = HALF_OPEN_AFTER_MS } = this.#options;
    const { log, wall, monotonic } = this.#runtime;
    if (retryAt !== undefined) this.#unavailableUntil.set(model, monotonic() + retryAt - wall());
    this.#failuresInARow += 1;
    if (this.#failuresInARow >= openAfter) this.#pausedUntil = monotonic() + halfOpenAfterMs;
    if (this.#failuresInARow === openAfter) log.warn({ provider }, 'model provider paused after repeated failures');
  }
}

function unavailable(model: string, problem: string, retryAt: number): MeshError {
  return new MeshError('model-unavailable', { model, problem }, { retryAt });
}
