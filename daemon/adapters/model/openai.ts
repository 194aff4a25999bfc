import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import {
  type Completion,
  isKeyRefused,
  type ModelCall,
  type ModelProvider,
  type ReportedContext,
} from '#roles/ports/models/model-provider.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { fetchContextWindow } from './context-window.ts';
import { ModelClient, type ModelClientOptions } from './model-client.ts';

export interface ProviderParts {
  readonly runtime: Pick<Runtime, 'log' | 'wall' | 'monotonic'>;
}

/** Calls any server that supports one of the protocols, and pauses for as long as the server asks. */
export class OpenAiProvider implements ModelProvider {
  readonly #options: ModelClientOptions;
  readonly #runtime: ProviderParts['runtime'];
  readonly #client: ModelClient;
  /** Monotonic time at which the rate limit ends, by model: each has its own limits. */
  readonly #unavailableUntil = new Map<string, number>();

  constructor(options: ModelClientOptions, { runtime }: ProviderParts) {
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
      const retryAt = Math.ceil(wall() + remainingMs);
      const problem = `the provider asked to pause requests until ${new Date(retryAt).toISOString()}`;
      throw new MeshError('model-unavailable', { model, problem }, { retryAt });
    }
    const key = this.#options.apiKey?.state ?? {};
    try {
      const completion = await this.#client.complete(call);
      key.refusal = undefined;
      return completion;
    } catch (error) {
      if (isKeyRefused(error)) key.refusal = String(error.facts.problem);
      if (hasCode(error, 'model-unavailable') && error.retryAt !== undefined)
        this.#unavailableUntil.set(model, monotonic() + error.retryAt - wall());
      throw error;
    }
  }

  /** Lets the next call through, although the provider has asked for a pause. */
  endPause(): void {
    this.#unavailableUntil.clear();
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
}
