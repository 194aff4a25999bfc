import type { EventId, LogId, Position } from '#protocols/ids.ts';
import type { OutcomeField, OutcomeItem } from '#protocols/records/outcome-records.ts';
import type { DecodedRecord, MeshRecord, RecordType } from '#protocols/records/record.ts';
import { RECORD_VERSION } from '#protocols/records/version.ts';
import type { TableName } from '#protocols/tables/tables.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { BulkTables, Tables } from '../../ports/store/tables.ts';
import { sortable, type TableOp, tableKey } from '../../ports/store/tables.ts';
import type { Row } from './rows.ts';

/** One record to be projected into the tables, readable or not. */
export interface ProjectionEntry {
  readonly position: Position;
  readonly decoded: DecodedRecord;
  /** Written by this node, in this boot or an earlier one. */
  readonly mine: boolean;
  /** Taken from a `kept` record. The original and other copies may be projected too, before or after it. */
  readonly isCopy?: boolean;
}

/** The tables including everything already projected, even if it is not written yet. */
export interface RowReader {
  get<T extends TableName>(table: T, key: string): Row<T> | undefined;
}

/** Computes rows that depend on other rows. */
export type RowChange = (rows: RowReader) => readonly TableOp[];

export interface ProjectFn {
  (entry: ProjectionEntry, rows: RowReader): readonly TableOp[];
  /** Types of the records that it needs to see. Default: all, and those that cannot be read. */
  readonly types?: readonly string[];
}

/**
 * Tables derived from the logs (L9). Each log arrives in its own order, but logs interleave in any order, and the rows
 * must be the same after every interleaving. So a projection keeps what is lowest, newest or a sum, never what came
 * last.
 */
export interface Projection {
  readonly name: string;
  /** Raised when the shape or meaning of the rows changes. The next start then rebuilds the tables. */
  readonly version: number;
  /** Tables that only this projection writes. It reads no others, so that each projection can be rebuilt on its own. */
  readonly tables: readonly TableName[];
  readonly project: ProjectFn;
  /**
   * True if records as old as those that `kept` records carry say nothing about these tables any more. `outdated`: only
   * the copies that carry the current state of a subject do.
   */
  readonly ignoresCopies?: true | 'outdated';
  /** Rows that a rebuild keeps because their records lie below a floor (L5). Default: none. */
  keeps?(table: TableName, key: string, row: unknown, isCut: (position: Position) => boolean): boolean;
  /** Rows that outlive the retention, also on nodes that join later (L10). They need `keeps`, but no `expire`. */
  readonly lasting?: LastingRows;
  /** Deletes old rows. Each sweep calls it before events expire. `EVENT_TABLES` and `TASK_TABLES` need none. */
  expire?(sweep: Sweep): Promise<void>;
  /** Returns the deletions of further rows that expire with an event, such as those of an index. */
  expireWithEvent?(eventId: EventId, tables: Pick<Tables, 'get'>): readonly TableOp[];
  /** Returns the deletions of rows that expire with a record. */
  expireWithRecord?(record: MeshRecord, position: Position): readonly TableOp[];
  /** Returns the row whose current state a record is, if nodes that join after the retention must learn of it (L10). */
  findRowInForce?(record: MeshRecord, position: Position, tables: Pick<Tables, 'get'>): RowInForce | undefined;
  /** Yields what is still open, with the events that must outlive the retention for it (L10). */
  listOpenSubjects?(tables: Tables, cutoff: number): AsyncIterable<OpenSubject>;
}

export interface OpenSubject {
  readonly subject: string;
  readonly eventIds: readonly EventId[];
}

export interface RowInForce {
  readonly table: TableName;
  readonly key: string;
  /** What `status` calls it if its record cannot be copied. */
  readonly name: string;
}

/** One round of retention. Times are wall-clock milliseconds. */
export interface Sweep extends ExpireParts {
  /** Whatever ended before this time is old. */
  readonly cutoff: number;
  readonly now: number;
}

export interface LastingSweep extends Sweep {
  /** Usage of earlier days is deleted, and so is whatever lasts as long as usage. */
  readonly firstKeptDay: string;
  /** Subjects that are open, or whose events still have copies. */
  readonly carriedSubjects: ReadonlySet<string>;
  readonly journal: Journal;
  /** Whether this node records items that are in no record yet. */
  readonly canRecord: boolean;
  /** Whether it also records old items again. */
  readonly canRenew: boolean;
}

export type LastingRows = { [F in OutcomeField]: LastingRowsOf<F> }[OutcomeField];

export interface LastingRowsOf<F extends OutcomeField> {
  /** The list of an `outcomes` record that carries the rows, and from which `project` restores them. */
  readonly field: F;
  /** Yields each row as kept or as expired. It may skip the kept rows where this node cannot record them. */
  iterate(sweep: LastingSweep): AsyncIterable<KeptRow<OutcomeItem<F>> | ExpiredRow>;
}

interface KeptRow<T> {
  readonly item: T;
  /** Time of the newest record with this item; absent if there is none yet. */
  readonly recordedAt?: number;
}

interface ExpiredRow {
  readonly deletions: readonly TableOp[];
  /** The subject whose line this outdates. */
  readonly subject?: string;
}

/**
 * Raised when this version can read records that the previous one stored as unreadable: with a new type, with a new field
 * in a strict schema, or with a value that was rejected. The next start then rebuilds all tables. Otherwise a node that
 * was upgraded late would never show such records.
 */
const RECORD_SCHEMA_VERSION = 8;

/** A new version of records also makes more records readable. */
export function storedVersion(projection: Projection): string {
  return `${projection.version}.${RECORD_VERSION}.${RECORD_SCHEMA_VERSION}`;
}

export interface EntryOf<T extends RecordType> {
  readonly position: Position;
  readonly record: Extract<MeshRecord, { type: T }>;
  readonly mine: boolean;
}

export type ProjectionHandlers = {
  readonly [T in RecordType]?: (entry: EntryOf<T>, rows: RowReader) => readonly TableOp[];
};

/** Returns a `project` function that calls the handler for the record's type and ignores records without one. */
export function byType(handlers: ProjectionHandlers): ProjectFn {
  const project: ProjectFn = ({ decoded, position, mine }, rows) => {
    if (!decoded.ok) return [];
    const { record } = decoded;
    // Key and record have the same type, but TypeScript cannot follow that through the union.
    const handler = handlers[record.type] as
      | ((entry: EntryOf<RecordType>, rows: RowReader) => readonly TableOp[])
      | undefined;
    return handler?.({ position, record, mine }, rows) ?? [];
  };
  return Object.assign(project, { types: Object.keys(handlers) });
}

/** Readers get this very object until it is flushed, so omit undefined properties as JSON does. */
export function put<T extends TableName>(table: T, key: string, value: Row<T>): TableOp {
  return { table, key, value };
}

export function remove(table: TableName, key: string): TableOp {
  return { table, key, value: undefined };
}

export function positionKey({ origin, epoch, seq }: Position): string {
  return tableKey(origin, epoch, sortable(seq));
}

export interface ExpireParts {
  readonly tables: BulkTables;
  readonly replica: {
    floorOf(log: LogId): { readonly length: number } | undefined;
    /** Writes rows that belong to no record. */
    note(ops: readonly TableOp[], change?: RowChange): Promise<void>;
  };
}
