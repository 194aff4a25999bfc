import type { CounterName, HistogramName, LabelsOf } from '../../roles/ports/metrics.ts';
import type { Meter } from '../../roles/ports/runtime.ts';
import type { Counted, Observed } from './listener-messages.ts';

/**
 * Metrics that a thread collects for the main thread. Frequent callers must pass the same labels object each time,
 * because labels are compared by identity.
 */
export class Tally implements Meter {
  #counted = new Map<CounterName, Map<object, { name: CounterName; labels: object; by: number }>>();
  #observed = new Map<HistogramName, Map<object, { name: HistogramName; labels: object; values: number[] }>>();
  readonly #onFirst: () => void;

  /** @param onFirst called when there is something to take again */
  constructor(onFirst: () => void = () => {}) {
    this.#onFirst = onFirst;
  }

  count<N extends CounterName>(name: N, labels: LabelsOf<N> | typeof NONE = NONE, by = 1): void {
    if (this.#isEmpty) this.#onFirst();
    const rows = rowsOf(this.#counted, name);
    const known = rows.get(labels);
    if (known) known.by += by;
    else rows.set(labels, { name, labels, by });
  }

  observe<N extends HistogramName>(name: N, value: number, labels: LabelsOf<N> | typeof NONE = NONE): void {
    if (this.#isEmpty) this.#onFirst();
    const rows = rowsOf(this.#observed, name);
    const known = rows.get(labels);
    if (known) known.values.push(value);
    else rows.set(labels, { name, labels, values: [value] });
  }

  /** Returns everything since the last call; undefined if there is nothing. */
  take(): { readonly counted: readonly Counted[]; readonly observed: readonly Observed[] } | undefined {
    if (this.#isEmpty) return undefined;
    const taken = { counted: allOf(this.#counted), observed: allOf(this.#observed) };
    this.#counted = new Map();
    this.#observed = new Map();
    return taken;
  }

  get #isEmpty(): boolean {
    return this.#counted.size + this.#observed.size === 0;
  }
}

const NONE = {};

function rowsOf<N, R>(table: Map<N, Map<object, R>>, name: N): Map<object, R> {
  const known = table.get(name);
  if (known) return known;
  const rows = new Map<object, R>();
  table.set(name, rows);
  return rows;
}

function allOf<R>(table: ReadonlyMap<unknown, ReadonlyMap<object, R>>): R[] {
  return [...table.values()].flatMap((rows) => [...rows.values()]);
}
