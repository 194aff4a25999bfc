import { comparePositions, type EventId, logKey, type Position } from '#protocols/ids.ts';
import { type DecodedRecord, isKeepable, type KeptRecord, type MeshRecord } from '#protocols/records/record.ts';
import { tableKey } from '../../ports/store/tables.ts';
import {
  type ClosedParts,
  findStoredPositions,
  isBelowFloor,
  isEventClosed,
  isEventKnown,
  isOld,
} from '../tables/closed.ts';
import { getRecordEventId } from '../tables/event-history.ts';
import { getKeptCopies } from '../tables/kept.ts';
import type { Projection, RowInForce } from '../tables/projection.ts';
import { listRecordPositions } from '../tables/record-positions.ts';
import { getRow } from '../tables/rows.ts';
import { isInForce } from './in-force.ts';
import { CARRIED_TYPES, type OpenSubjects } from './open-subjects.ts';

/** What a record is needed for beyond the retention. */
export type WaitingItem =
  | { readonly kind: 'open-event' | 'dead-letter'; readonly eventId: EventId }
  | { readonly kind: 'conversation'; readonly subject: string }
  | { readonly kind: 'open-subject'; readonly subject: string }
  | ({ readonly kind: 'row' } & RowInForce);

/**
 * Whether the floor may pass a record (L10):
 * - over: it may
 * - young: not yet, nor anything after it
 * - end: once the record of its event is dropped in another log
 * - needed: once it has a copy. Without `item`, its event has ended, but too recently
 * - unshared: once every peer has the record at `place`
 */
export type RetentionVerdict =
  | { readonly is: 'over' }
  | { readonly is: 'young' | 'end' }
  | { readonly is: 'needed'; readonly item?: WaitingItem }
  | { readonly is: 'unshared'; readonly place: Position };

export interface SweepFacts {
  /** Whatever ended before this time is old; wall-clock milliseconds. */
  readonly cutoff: number;
  /** How long ended things are kept, milliseconds. */
  readonly keepMs: number;
  /** Events that stay for their dead letters. */
  readonly letters: ReadonlySet<string>;
  readonly carried: OpenSubjects['events'];
  readonly atWork: ReadonlySet<string>;
  /** Logs whose floors were stopped by something other than an end. Absent: not known yet. */
  readonly stuck?: ReadonlySet<string>;
}

export interface RetentionClassifierParts extends ClosedParts {
  readonly projections: readonly Projection[];
  /** Whether every peer has the record at a position. */
  readonly isShared: (position: Position) => boolean;
}

const OVER: RetentionVerdict = { is: 'over' };
const YOUNG: RetentionVerdict = { is: 'young' };

/** An event that expires within this share of the retention is waited for: copies would gain little. */
const NEAR_EXPIRY_SHARE = 1 / 4;

/** Classifies the records of one batch. It caches which events have ended, so it must not outlast an `await`. */
export class RetentionClassifier {
  readonly #facts: SweepFacts;
  readonly #parts: RetentionClassifierParts;
  readonly #closed = new Map<EventId, boolean>();

  constructor(facts: SweepFacts, parts: RetentionClassifierParts) {
    this.#facts = facts;
    this.#parts = parts;
  }

  classify(position: Position, decoded: DecodedRecord): RetentionVerdict {
    // This node will never read it.
    if (!decoded.ok) return OVER;
    const { record } = decoded;
    const original = unwrapKept(position, record);
    const isAged = isOld(record.at, this.#facts.cutoff);
    // This node may not have the other copies yet, which say that the event still waits.
    if (record.type === 'kept' && !isAged) return YOUNG;
    const verdict = this.#classifyOriginal(original, position, isAged);
    if (verdict.is !== 'needed') return verdict;
    const copies = getKeptCopies(original.of, this.#parts.tables);
    const newer = copies
      .slice(copies.findIndex((copy) => comparePositions(copy, position) === 0) + 1)
      .filter((copy) => !isBelowFloor(copy, this.#parts));
    const [place] = newer;
    if (place === undefined) return isAged ? verdict : YOUNG;
    return newer.some(this.#parts.isShared) ? OVER : { is: 'unshared', place };
  }

  /** @param position where the record or its copy is stored */
  #classifyOriginal({ of, record }: OriginalRecord, position: Position, isAged: boolean): RetentionVerdict {
    const { cutoff, keepMs, letters, carried } = this.#facts;
    const { tables } = this.#parts;
    for (const { findRowInForce } of this.#parts.projections) {
      const row = findRowInForce?.(record, of, tables);
      if (row !== undefined) return { is: 'needed', item: { kind: 'row', ...row } };
    }
    if (isInForce(record, of, tables)) return { is: 'needed', item: toConversationItem(record) };
    const eventId = 'eventId' in record ? record.eventId : getRecordEventId(record);
    if (eventId !== undefined && this.#isClosed(eventId)) {
      const subject = CARRIED_TYPES.has(record.type) ? carried.get(eventId) : undefined;
      if (subject !== undefined) return { is: 'needed', item: { kind: 'open-subject', subject } };
      return this.#classifyEnded(record, eventId, position);
    }
    if (eventId === undefined || !isEventKnown(eventId, tables) || !this.#isNeeded(record, of))
      return isAged ? OVER : YOUNG;
    if (letters.has(eventId)) return { is: 'needed', item: { kind: 'dead-letter', eventId } };
    const settled = getRow(tables, 'settled', eventId);
    if (settled === undefined) return { is: 'needed', item: { kind: 'open-event', eventId } };
    return settled.at > cutoff && settled.at <= cutoff + NEAR_EXPIRY_SHARE * keepMs ? YOUNG : { is: 'needed' };
  }

  /** Of the checkpoints of a session, only the newest counts. */
  #isNeeded(record: MeshRecord, of: Position): boolean {
    if (record.type !== 'session' || record.endedAt !== undefined) return isKeepable(record);
    const newest = getRow(this.#parts.tables, 'sessions', tableKey(record.eventId, record.slot));
    return newest !== undefined && comparePositions(newest, of) === 0;
  }

  /**
   * A node that has an event without its end treats the event as open, and a node that starts at our floors must not.
   * So the end stays until the event's own record is dropped, and likewise the resolution of a dead letter.
   */
  #classifyEnded({ type, at }: MeshRecord, eventId: EventId, position: Position): RetentionVerdict {
    if (type !== 'settled' && type !== 'dropped') return OVER;
    const { cutoff, keepMs, stuck } = this.#facts;
    const { tables } = this.#parts;
    const positions = listRecordPositions(eventId, tables, { types: [type === 'settled' ? 'event' : 'dead'] });
    // An event that is written as settled directly follows its end, so it can never be dropped first.
    const last = position.seq + (type === 'settled' && getRow(tables, 'ids', eventId)?.at === at ? 1 : 0);
    const isDroppedToo = (stored: Position) => logKey(stored) === logKey(position) && stored.seq <= last;
    const remaining = findStoredPositions(positions, this.#parts).filter((stored) => !isDroppedToo(stored));
    if (remaining.length === 0) return OVER;
    if (positions.some((stored) => getKeptCopies(stored, tables).length > 0)) return { is: 'needed' };
    // Copies of an event in two logs could deadlock, so the wait lasts only one more retention period.
    const isOverdue =
      isOld(at, cutoff - keepMs) && stuck !== undefined && !remaining.some((stored) => stuck.has(logKey(stored)));
    return isOverdue ? OVER : { is: 'end' };
  }

  #isClosed(eventId: EventId): boolean {
    const { cutoff, letters, atWork } = this.#facts;
    const isClosed =
      this.#closed.get(eventId) ??
      (!letters.has(eventId) && isEventClosed(eventId, cutoff, atWork, this.#parts.tables));
    this.#closed.set(eventId, isClosed);
    return isClosed;
  }
}

function toConversationItem(record: MeshRecord): WaitingItem {
  const subject = record.type === 'conversation' ? record.conversationId : 'subject' in record ? record.subject : '';
  return { kind: 'conversation', subject };
}

interface OriginalRecord extends Pick<KeptRecord, 'of'> {
  readonly record: MeshRecord;
}

/** Returns what a `kept` record carries; any other record is its own original. */
export function unwrapKept(position: Position, record: MeshRecord): OriginalRecord {
  return record.type === 'kept' ? { of: record.of, record: record.record } : { of: position, record };
}
