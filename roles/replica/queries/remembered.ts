import { BoundedMap } from '#lib/bounded-map.ts';
import type { TableName } from '#protocols/tables/tables.ts';
import { KEY_SEPARATOR, type RowWatch, type Tables } from '../../ports/store/tables.ts';

/** Evaluates something that no table has, such as whether a time has passed. The result depends on its value. */
export type Observe<Parts> = <T>(read: (parts: Parts) => T) => T;

interface Entry<Value, Parts> {
  readonly value: Value;
  readonly watches: readonly RowWatch[];
  readonly observations: readonly (readonly [read: (parts: Parts) => unknown, seen: unknown])[];
}

/** Results of a query, each kept in memory until a row that it has read or a value that it has observed changes (L9). */
export class Remembered<Value, Parts extends { readonly tables: Tables }> {
  readonly #byNode = new WeakMap<Tables, BoundedMap<string, Entry<Value, Parts>>>();
  readonly #limit: number;

  /** @param limit results for each node */
  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Callers share the result, so they must not change it. @param compute must read only the tables that it is given */
  async get(key: string, parts: Parts, compute: (tables: Tables, observe: Observe<Parts>) => Promise<Value>) {
    const { tables } = parts;
    const entries = this.#byNode.get(tables) ?? new BoundedMap(this.#limit);
    this.#byNode.set(tables, entries);
    const known = entries.get(key);
    if (known !== undefined && isCurrent(known, parts)) return known.value;
    const watches = new Set<RowWatch>();
    const observations: Entry<Value, Parts>['observations'][number][] = [];
    const value = await compute(watchReads(tables, watches), (read) => {
      const seen = read(parts);
      observations.push([read, seen]);
      return seen;
    });
    entries.set(key, { value, watches: [...watches], observations });
    return value;
  }
}

function isCurrent<Parts>({ watches, observations }: Entry<unknown, Parts>, parts: Parts): boolean {
  return !watches.some((watch) => watch.hasChanged) && observations.every(([read, seen]) => read(parts) === seen);
}

/** Each watch starts before its read, so a write during the query outdates the result. */
function watchReads(tables: Tables, watches: Set<RowWatch>): Tables {
  const watch = (table: TableName, key: string): Tables => {
    watches.add(tables.watch?.(table, key) ?? { hasChanged: true });
    return tables;
  };
  return {
    get: (table, key) => watch(table, key).get(table, key),
    held: (table, key) => watch(table, key).held?.(table, key),
    range: (table, range) => {
      const prefix = range?.prefix ?? '';
      return watch(table, prefix.slice(0, prefix.indexOf(KEY_SEPARATOR) + 1)).range(table, range);
    },
  };
}
