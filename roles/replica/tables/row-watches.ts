import type { TableName } from '#protocols/tables/tables.ts';
import { KEY_SEPARATOR, type RowWatch } from '../../ports/store/tables.ts';

/** About 40 MB. Beyond it, everything counts as changed. */
const MAX_WATCHES = 400_000;

/** Implements `Tables.watch`. */
export class RowWatches {
  readonly #byTable = new Map<TableName, Map<string, { hasChanged: boolean }>>();
  #size = 0;

  watch(table: TableName, key: string): RowWatch {
    if (this.#size >= MAX_WATCHES) this.changeAll();
    const watches = this.#byTable.getOrInsertComputed(table, () => new Map());
    if (!watches.has(key)) this.#size += 1;
    return watches.getOrInsertComputed(key, () => ({ hasChanged: false }));
  }

  change(table: TableName, key: string): void {
    const watches = this.#byTable.get(table);
    if (!watches?.size) return;
    for (const watched of [key, key.slice(0, key.indexOf(KEY_SEPARATOR) + 1), '']) {
      const watch = watches.get(watched);
      if (watch === undefined) continue;
      watch.hasChanged = true;
      watches.delete(watched);
      this.#size -= 1;
    }
  }

  changeAll(): void {
    for (const watches of this.#byTable.values()) for (const watch of watches.values()) watch.hasChanged = true;
    this.#byTable.clear();
    this.#size = 0;
  }
}
