import { comparePositions, type EventId, type Position } from '#protocols/ids.ts';
import type { UsageRecord } from '#protocols/records/agent-records.ts';
import type { DecodedRecord, EventRecord, KeptRecord, MeshRecord } from '#protocols/records/record.ts';
import type { TableOp } from '../../ports/store/tables.ts';
import { COUNTERS } from '../tables/events.ts';
import type { Projection } from '../tables/projection.ts';
import { positionKey, put, type RowReader, remove } from '../tables/projection.ts';
import type { Row } from '../tables/rows.ts';
import { countUnpricedCalls, getSummarizedEventId, markStale } from '../tables/summaries.ts';
import { cutUsage } from '../tables/usage.ts';

/**
 * Collects the rows that change when records are dropped below a floor (L5). Their share of the counters moves to rows
 * that a rebuild keeps. The positions of an event's records are deleted with the event, or now if the event is already
 * forgotten.
 */
export class CutRows {
  readonly #events = new Set<EventId>();
  readonly #counts = new Map<string, number>();
  readonly #usage: UsageRecord[] = [];
  /** Remaining entries of the rows of `kept`. */
  readonly #copies = new Map<string, Row<'kept'>>();
  readonly #removed: TableOp[] = [];
  readonly #projections: readonly Projection[];
  readonly #isCut: (position: Position) => boolean;

  /** @param isCut whether a position lies below the floor of its log once these records are dropped */
  constructor(projections: readonly Projection[], isCut: (position: Position) => boolean) {
    this.#projections = projections;
    this.#isCut = isCut;
  }

  add(position: Position, decoded: DecodedRecord, rows: RowReader): void {
    if (decoded.ok) this.#addRecord(position, decoded.record, rows);
    else this.#count(decoded.isRefused ? COUNTERS.refused : COUNTERS.unreadable);
  }

  #addRecord(position: Position, record: MeshRecord, rows: RowReader): void {
    const eventId = getSummarizedEventId(record);
    if (eventId !== undefined) this.#events.add(eventId);
    this.#count(COUNTERS.records(record.type));
    if (record.type === 'usage') this.#usage.push(record);
    for (const { expireWithRecord } of this.#projections)
      if (expireWithRecord) this.#removed.push(...expireWithRecord(record, position));
    if (record.type === 'event' && this.#getCopies(position, rows).length === 0) this.#addEvent(position, record, rows);
    if (record.type === 'kept') this.#addCopy(position, record, rows);
  }

  #addCopy(position: Position, { of, record }: KeptRecord, rows: RowReader): void {
    const remaining = this.#getCopies(of, rows).filter((copy) => comparePositions(copy, position) !== 0);
    this.#copies.set(positionKey(of), remaining);
    if (remaining.length > 0 || record.type !== 'event') return;
    this.#removed.push(remove('kept_events', record.event.id));
    if (this.#isCut(of)) this.#addEvent(of, record, rows);
  }

  #getCopies(position: Position, rows: RowReader): Row<'kept'> {
    const key = positionKey(position);
    return this.#copies.get(key) ?? rows.get('kept', key) ?? [];
  }

  /** A rebuild counts an event as long as a log holds its record or a copy of it. */
  #addEvent(position: Position, record: EventRecord, rows: RowReader): void {
    const counted = rows.get('ids', record.event.id);
    if (counted === undefined || comparePositions(counted, position) !== 0) return;
    this.#count(COUNTERS.events);
    this.#count(COUNTERS.kind(record.event.kind));
  }

  ops(rows: RowReader): readonly TableOp[] {
    const counts = [...this.#counts].flatMap(([key, by]) => {
      const remaining = (rows.get('counters', key) ?? 0) - by;
      const cut = (rows.get('counters', COUNTERS.cut(key)) ?? 0) + by;
      return [
        remaining === 0 ? remove('counters', key) : put('counters', key, remaining),
        put('counters', COUNTERS.cut(key), cut),
      ];
    });
    const events = [...this.#events].flatMap((id) =>
      rows.get('ids', id) === undefined
        ? [remove('facts', id), remove('stale_events', id)]
        : [markStale('stale_events', id, rows)],
    );
    const copies = [...this.#copies].map(([key, remaining]) =>
      remaining.length === 0 ? remove('kept', key) : put('kept', key, remaining),
    );
    return [
      ...events,
      ...copies,
      ...this.#removed,
      ...counts,
      ...cutUsage(this.#usage, rows),
      ...countUnpricedCalls(this.#usage, -1, rows),
    ];
  }

  #count(key: string): void {
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
  }
}
