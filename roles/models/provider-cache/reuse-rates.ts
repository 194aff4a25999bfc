import { type ModelChoice, modelIdOf } from '../model-plan.ts';

/** Number of the latest prompts of a model that count. */
const WINDOW = 30;
/** Until then prompts are written, because a missed read costs several times as much as a needless write. */
const MIN_PROMPTS = 10;

/**
 * Tracks how often a model gets the same prompt again: from another reviewer, or with the results of its tool calls.
 * That depends on the model and the repositories, and decides whether writing to the provider's cache pays off.
 */
export class ReuseRates {
  readonly #outcomes = new Map<string, readonly boolean[]>();

  record(choice: ModelChoice, isReused: boolean): void {
    const id = modelIdOf(choice);
    this.#outcomes.set(id, [...(this.#outcomes.get(id) ?? []), isReused].slice(-WINDOW));
  }

  /** A prompt that is not written at first and then sent again is written the second time. */
  isWorthWriting(choice: ModelChoice): boolean {
    const outcomes = this.#outcomes.get(modelIdOf(choice)) ?? [];
    if (outcomes.length < MIN_PROMPTS) return true;
    const { input, cachedInput = input, cacheWrite = input } = choice.prices;
    const reused = outcomes.filter(Boolean).length;
    return reused * (input - cachedInput) >= (outcomes.length - reused) * (cacheWrite - input);
  }
}
