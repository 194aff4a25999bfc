import { PULLS } from '../../agents/review/tables/pulls.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { Epoch, Position } from '../../protocols/ids.ts';
import type { DecodedRecord, MeshRecord } from '../../protocols/records/record.ts';
import type { TableName } from '../../protocols/tables/tables.ts';
import type { CommittedRecord, Journal } from '../../roles/ports/store/journal.ts';
import type { KeyRange, TableOp, Tables } from '../../roles/ports/store/tables.ts';
import { CONNECTIONS } from '../../roles/replica/tables/connections.ts';
import { EVENTS } from '../../roles/replica/tables/events.ts';
import { CARDS } from '../../roles/replica/tables/nodes.ts';
import { REPOSITORIES } from '../../roles/replica/tables/repositories.ts';
import { getRow } from '../../roles/replica/tables/rows.ts';
import { epochNumber, peerNamed } from './cards.ts';

/** In-memory tables with the projections of events, repositories and pull requests. */
export class MemoryTables implements Tables {
  readonly #rows = new Map<TableName, Map<string, string>>();

  get(table: TableName, key: string): unknown {
    const json = this.#rows.get(table)?.get(key);
    return json === undefined ? undefined : JSON.parse(json);
  }

  async range(table: TableName, { prefix = '', after = '', limit = Infinity }: KeyRange = {}) {
    const rows = [...(this.#rows.get(table) ?? [])];
    return rows
      .filter(([key]) => key.startsWith(prefix) && key > after)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .slice(0, limit)
      .map(([key, json]) => [key, JSON.parse(json)] as const);
  }

  project(position: Position, record: MeshRecord): void {
    const reader = { get: <T extends TableName>(table: T, key: string) => getRow(this, table, key) };
    for (const { project } of [EVENTS, REPOSITORIES, CONNECTIONS, PULLS, CARDS]) {
      const ops = project({ position, decoded: { ok: true, record }, mine: true }, reader);
      for (const { table, key, value } of ops) this.write(table, key, value);
    }
  }

  readonly note = async (ops: readonly TableOp[]): Promise<void> => {
    for (const { table, key, value } of ops) this.write(table, key, value);
  };

  write(table: TableName, key: string, value: unknown): void {
    const rows = this.#rows.get(table) ?? new Map<string, string>();
    this.#rows.set(table, rows);
    if (value === undefined) rows.delete(key);
    else rows.set(key, JSON.stringify(value));
  }
}

interface Waiting {
  readonly record: MeshRecord;
  readonly resolve: (position: Position) => void;
  readonly reject: (error: MeshError) => void;
}

/**
 * In-memory log whose disk syncs when the test says so. Records that are not synced do not exist yet. Without
 * `{ held: true }` each append is synced automatically, a few promises later.
 */
export class MemoryJournal implements Journal {
  readonly epoch: Epoch = epochNumber(1);
  readonly tables = new MemoryTables();
  readonly records: MeshRecord[] = [];
  readonly #held: boolean;
  readonly #listeners: ((entries: readonly CommittedRecord[]) => void)[] = [];
  #waiting: Waiting[] = [];

  constructor({ held = false }: { held?: boolean } = {}) {
    this.#held = held;
  }

  /** Number of appends that wait for `sync` or `fail`. */
  get waiting(): number {
    return this.#waiting.length;
  }

  append(record: MeshRecord): Promise<Position> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ record, resolve, reject });
      if (!this.#held) setImmediate(() => this.sync());
    });
  }

  /** Writes everything appended so far to the disk, including the tables, and then resolves the appends. */
  sync(): void {
    const group = this.#take().map((waiting) => ({ ...waiting, position: this.#store(waiting.record) }));
    const entries = group.map(({ record, position }) => ({
      position,
      decoded: { ok: true, record } as const,
      own: true,
    }));
    for (const listener of this.#listeners) listener(entries);
    for (const { resolve, position } of group) resolve(position);
  }

  /** Fails the pending write: nothing of it reaches the disk. */
  fail(): void {
    const error = new MeshError('store-write-failed', { dir: 'memory', problem: 'the test said so' });
    for (const { reject } of this.#take()) reject(error);
  }

  onCommit(listener: (entries: readonly CommittedRecord[]) => void): void {
    this.#listeners.push(listener);
  }

  async read({ seq }: Position): Promise<DecodedRecord | undefined> {
    const record = this.records[seq];
    return record === undefined ? undefined : { ok: true, record };
  }

  #take(): Waiting[] {
    const taken = this.#waiting;
    this.#waiting = [];
    return taken;
  }

  #store(record: MeshRecord): Position {
    const position = { origin: peerNamed('memory'), epoch: this.epoch, seq: this.records.length };
    this.records.push(record);
    this.tables.project(position, record);
    return position;
  }
}
