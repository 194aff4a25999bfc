import { DAY_MS } from '#protocols/time.ts';
import type { RetiringModel } from '../ports/models/model.ts';
import type { ModelProvider } from '../ports/models/model-provider.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { ModelChoice } from './model-plan.ts';

/** Enough time to try another model. */
const NOTICE_DAYS = 60;

export interface RetirementsParts {
  readonly providers: ReadonlyMap<string, { readonly provider: ModelProvider }>;
  readonly runtime: Pick<Runtime, 'wall' | 'monotonic' | 'log'>;
}

/** Finds configured models that will shut down. Providers are asked once a day; the catalog covers the rest. */
export class Retirements {
  readonly #models: readonly ModelChoice[];
  readonly #parts: RetirementsParts;
  /** `PROVIDER/MODEL` → shutdown day. */
  readonly #published = new Map<string, string>();
  /** Monotonic milliseconds. */
  #refreshedAt = Number.NEGATIVE_INFINITY;

  constructor(models: readonly ModelChoice[], parts: RetirementsParts) {
    this.#models = models;
    this.#parts = parts;
  }

  /** Models that shut down within the notice period, and those that already have. */
  get soon(): readonly RetiringModel[] {
    void this.refresh();
    const until = new Date(this.#parts.runtime.wall() + NOTICE_DAYS * DAY_MS).toISOString().slice(0, 10);
    const found = this.#models.flatMap(({ provider, model, shutdownDate, successor }): [string, RetiringModel][] => {
      const name = `${provider}/${model}`;
      const date = this.#published.get(name) ?? shutdownDate;
      return date === undefined || date > until ? [] : [[name, { name, date, ...(successor && { successor }) }]];
    });
    return [...new Map(found).values()];
  }

  /** Asks each provider that publishes shutdown days, at most once a day. */
  async refresh(): Promise<void> {
    const { providers, runtime } = this.#parts;
    if (runtime.monotonic() - this.#refreshedAt < DAY_MS) return;
    this.#refreshedAt = runtime.monotonic();
    for (const [name, { provider }] of providers) {
      const days = await provider.shutdownDates?.();
      for (const [model, day] of days ?? []) this.#published.set(`${name}/${model}`, day);
    }
  }
}
