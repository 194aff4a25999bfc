import { MeshError } from '../../protocols/errors.ts';
import type { ParsedReply } from '../ports/model-provider.ts';
import type { Runtime } from '../ports/runtime.ts';
import { type ModelChoice, modelIdOf } from './model-plan.ts';

/** Consecutive unusable answers after which a model is paused. */
const FAILURE_THRESHOLD = 3;
/** Length of the pause. After it, one answer shows whether the model works again. */
const PAUSE_MS = 300_000;

/**
 * Circuit breaker for models that answer but never in the requested format, because every such answer costs money.
 * Counts each form apart: a model that fails at one can still be asked for the others.
 */
export class FormatBreaker {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  readonly #models = new Map<string, { readonly count: number; readonly until: number; readonly problem: string }>();

  constructor(runtime: Pick<Runtime, 'monotonic'>) {
    this.#runtime = runtime;
  }

  /** @throws MeshError `model-nonsense` while the model is paused */
  check(choice: ModelChoice, form: string): void {
    const entry = this.#models.get(toKey(choice, form));
    if (entry === undefined || this.#runtime.monotonic() >= entry.until) return;
    const problem = `${entry.problem}. The last ${entry.count} answers in a row were unusable, so the model is paused for a few minutes`;
    throw new MeshError('model-nonsense', { model: choice.model, problem });
  }

  note(choice: ModelChoice, form: string, reading: ParsedReply<unknown>): void {
    const name = toKey(choice, form);
    if (reading.ok || reading.isCut) {
      this.#models.delete(name);
      return;
    }
    const count = (this.#models.get(name)?.count ?? 0) + 1;
    const until = count < FAILURE_THRESHOLD ? 0 : this.#runtime.monotonic() + PAUSE_MS;
    this.#models.set(name, { count, until, problem: reading.problem });
  }
}

function toKey(choice: ModelChoice, form: string): string {
  return `${form} ${modelIdOf(choice)}`;
}
