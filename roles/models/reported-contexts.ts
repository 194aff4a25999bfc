import { errorMessage } from '#protocols/errors.ts';
import type { ModelProvider, ReportedContext } from '../ports/models/model-provider.ts';
import type { Runtime } from '../ports/runtime.ts';
import { type ModelChoice, modelIdOf } from './model-plan.ts';

/** A server may be restarted with another context window. */
const REFRESH_MS = 10 * 60_000;
/** The next try follows after this many times the duration of the last, so a slow server delays prompts by 5 % at most. */
const RETRY_FACTOR = 20;

export interface ReportedContextsParts {
  readonly providers: ReadonlyMap<string, { readonly provider: ModelProvider }>;
  readonly runtime: Pick<Runtime, 'monotonic' | 'log'>;
}

interface Reading {
  /** Absent until the server has responded with one of these. */
  answer?: Exclude<ReportedContext, 'not-loaded'>;
  pending?: Promise<void>;
  /** Monotonic milliseconds. */
  refreshAt: number;
  retryAt: number;
}

/** The context windows that servers report for models outside the catalogs. */
export class ReportedContexts {
  readonly #parts: ReportedContextsParts;
  readonly #readings = new Map<string, Reading>();

  constructor(parts: ReportedContextsParts) {
    this.#parts = parts;
  }

  get(choice: ModelChoice): Reading['answer'] {
    return this.#readings.get(modelIdOf(choice))?.answer;
  }

  /** Asks the server in the background, unless it was asked recently. */
  refresh(choice: ModelChoice): void {
    const reading = this.#findReading(choice);
    if (reading !== undefined && this.#parts.runtime.monotonic() >= reading.refreshAt)
      void this.#read(choice, reading, false);
  }

  /** Waits for the server only if it has never answered. Does not throw. */
  async ensure(choice: ModelChoice, mayLoad: boolean): Promise<void> {
    const reading = this.#findReading(choice);
    if (reading === undefined) return;
    if (reading.answer !== undefined) return this.refresh(choice);
    await reading.pending;
    if (reading.answer === undefined && this.#parts.runtime.monotonic() >= reading.retryAt)
      await this.#read(choice, reading, mayLoad);
  }

  #findReading(choice: ModelChoice): Reading | undefined {
    if (choice.context !== undefined && choice.isFamilyContext !== true) return undefined;
    return this.#readings.getOrInsertComputed(modelIdOf(choice), () => ({ refreshAt: -Infinity, retryAt: -Infinity }));
  }

  #read(choice: ModelChoice, reading: Reading, mayLoad: boolean): Promise<void> {
    reading.pending ??= this.#ask(choice, reading, mayLoad).finally(() => {
      reading.pending = undefined;
    });
    return reading.pending;
  }

  async #ask(choice: ModelChoice, reading: Reading, mayLoad: boolean): Promise<void> {
    const { monotonic, log } = this.#parts.runtime;
    const provider = this.#parts.providers.get(choice.provider)?.provider;
    const startedAt = monotonic();
    reading.refreshAt = startedAt + REFRESH_MS;
    try {
      const answer = (await provider?.contextWindow?.(choice.model, mayLoad)) ?? 'unstated';
      // Only a size replaces a size: an unloaded model gets the same window again, and a 4xx status may be transient.
      if (typeof answer === 'number') reading.answer = answer;
      else if (answer === 'unstated') reading.answer ??= answer;
    } catch (error) {
      reading.retryAt = monotonic() + Math.min(REFRESH_MS, (monotonic() - startedAt) * RETRY_FACTOR);
      log.debug({ model: modelIdOf(choice), problem: errorMessage(error) }, 'cannot read the context window');
    }
  }
}
