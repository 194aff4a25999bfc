import type { Level } from 'level';
import { type LogId, logKey } from '#protocols/ids.ts';
import { TABLES, type TableName } from '#protocols/tables/tables.ts';
import { sortable } from '#roles/ports/store/tables.ts';

/** Sublevels of the store, besides one for each of `TABLES`. Once released, a name is never reused for anything else. */
export const SUBLEVELS = {
  /**
   * (origin, epoch, seq of the first record) → the records of one commit group or batch, and the signed head after
   * them. Primary data.
   */
  segments: 'segments',
  /** (origin, epoch) → the head after which the log begins. Primary data. */
  floors: 'floors',
  /** (name, part number) → a part of a body that is too large for a record. Primary data. */
  blobs: 'blobs',
  /** Name of a blob → its time, its size and the event it belongs to. Primary data. */
  blobNotes: 'blobNotes',
  /** (`note` or `text`, hash of the request) → the age and size of a model response, or the response. May be lost. */
  modelCache: 'modelCache',
  /** `schema` → version of this layout. */
  meta: 'meta',
} as const;

export type Database = Level<string, Buffer>;
export type ByteSublevel = ReturnType<typeof openBytes>;

/** The handles of an open database. */
export type Sublevels = Awaited<ReturnType<typeof openSublevels>>;

/** Options for reading from a snapshot. */
export interface ReadOptions {
  readonly snapshot?: ReturnType<Database['snapshot']>;
}

function openBytes(db: Database, name: string) {
  return db.sublevel<string, Buffer>(name, { valueEncoding: 'buffer' });
}

/** Opens all sublevels first, because synchronous reads do not wait for that. */
export async function openSublevels(db: Database) {
  const json = (name: string) => db.sublevel<string, unknown>(name, { valueEncoding: 'json' });
  const tables = new Map<TableName, ReturnType<typeof json>>(TABLES.map((name) => [name, json(name)]));
  const segments = openBytes(db, SUBLEVELS.segments);
  const floors = openBytes(db, SUBLEVELS.floors);
  const blobs = openBytes(db, SUBLEVELS.blobs);
  const blobNotes = json(SUBLEVELS.blobNotes);
  const modelCache = json(SUBLEVELS.modelCache);
  const meta = json(SUBLEVELS.meta);
  await Promise.all(
    [segments, floors, blobs, blobNotes, modelCache, meta, ...tables.values()].map((sublevel) => sublevel.open()),
  );
  return {
    segments,
    floors,
    blobs,
    blobNotes,
    modelCache,
    meta,
    snapshot: () => db.snapshot(),
    table: (name: TableName) => tables.get(name) ?? json(name),
  };
}

/** Returns the key of a position in a log. Its width is fixed, so byte order is log order. */
export function segmentRowKey(log: LogId, seq: number): string {
  return `${logKey(log)}/${sortable(seq)}`;
}

export interface SegmentRowPosition {
  readonly log: string;
  readonly seq: number;
}

export function parseSegmentRowKey(key: string): SegmentRowPosition {
  const separator = key.lastIndexOf('/');
  return { log: key.slice(0, separator), seq: Number(key.slice(separator + 1)) };
}

/** Returns the upper bound of all keys with this prefix: no key sorts after the last code point. */
export function prefixUpperBound(prefix: string): string {
  return `${prefix}\u{10ffff}`;
}
