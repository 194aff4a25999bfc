import { comparePositions, type EventId, logKey, type Position } from '../../../protocols/ids.ts';
import { type Decoded, isKeepable, type KeptRecord, type MeshRecord } from '../../../protocols/records/record.ts';
import { tableKey } from '../../ports/tables.ts';
import { type ClosedParts, isCut, isEventClosed, isKnown, isOld, storedAt } from '../tables/closed.ts';
import { eventIdOfRecord } from '../tables/event-history.ts';
import { copiesOf } from '../tables/kept.ts';
import { placesOf } from '../tables/places.ts';
import { getRow } from '../tables/rows.ts';
import { isInForce } from './in-force.ts';

/** What a record is needed for beyond the retention. */
export type WaitingItem =
  | { readonly kind: 'open-event' | 'dead-letter'; readonly eventId: EventId }
  | { readonly kind: 'conversation'; readonly subject: string };

/**
 * Whether the floor may pass a record (L10):
 * - over: it may
 * - young: not yet, nor anything after it
 * - end: once the record of its event is dropped in another log
 * - needed: once it has a copy. Without `item`, what it is about has ended, only not long enough ago
 * - unshared: once every peer has the record at `place`
 */
export type Verdict =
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
  readonly atWork: ReadonlySet<string>;
  /** Logs whose floors something else than an end has stopped. Absent: not known yet. */
  readonly stuck?: ReadonlySet<string> | undefined;
}

export interface VerdictsParts extends ClosedParts {
  /** Whether every peer has the record at a position. */
  readonly isShared: (position: Position) => boolean;
}

const OVER: Verdict = { is: 'over' };
const YOUNG: Verdict = { is: 'young' };

/** An event that is old within this part of the retention is waited for: copies would gain little. */
const SOON = 1 / 4;

/** Judges the records of one batch. It remembers which events have ended, so it must not outlast an `await`. */
export class Verdicts {
  readonly #facts: SweepFacts;
  readonly #parts: VerdictsParts;
  readonly #closed = new Map<EventId, boolean>();

  constructor(facts: SweepFacts, parts: VerdictsParts) {
    this.#facts = facts;
    this.#parts = parts;
  }

  of(position: Position, decoded: Decoded): Verdict {
    // This node will never read it.
    if (!decoded.ok) return OVER;
    const { record } = decoded;
    const original = originalOf(position, record);
    const isAged = isOld(record.at, this.#facts.cutoff);
    // This node may not have the other copies yet, which say that the event still waits.
    if (record.type === 'kept' && !isAged) return YOUNG;
    const verdict = this.#ofOriginal(original, position, isAged);
    if (verdict.is !== 'needed') return verdict;
    const copies = copiesOf(original.of, this.#parts.tables);
    const newer = copies
      .slice(copies.findIndex((copy) => comparePositions(copy, position) === 0) + 1)
      .filter((copy) => !isCut(copy, this.#parts));
    const [place] = newer;
    if (place === undefined) return isAged ? verdict : YOUNG;
    return newer.some(this.#parts.isShared) ? OVER : { is: 'unshared', place };
  }

  /** @param position where the record or its copy is stored */
  #ofOriginal({ of, record }: Original, position: Position, isAged: boolean): Verdict {
    const { cutoff, keepMs, letters } = this.#facts;
    const { tables } = this.#parts;
    const subject = record.type === 'conversation' ? record.conversationId : 'subject' in record ? record.subject : '';
    if (isInForce(record, of, tables)) return { is: 'needed', item: { kind: 'conversation', subject } };
    const eventId = 'eventId' in record ? record.eventId : eventIdOfRecord(record);
    if (eventId !== undefined && this.#isClosed(eventId)) return this.#ofEnded(record, eventId, position);
    if (eventId === undefined || !isKnown(eventId, tables) || !this.#isNeeded(record, of)) return isAged ? OVER : YOUNG;
    if (letters.has(eventId)) return { is: 'needed', item: { kind: 'dead-letter', eventId } };
    const settled = getRow(tables, 'settled', eventId);
    if (settled === undefined) return { is: 'needed', item: { kind: 'open-event', eventId } };
    return settled.at > cutoff && settled.at <= cutoff + SOON * keepMs ? YOUNG : { is: 'needed' };
  }

  /** Of the checkpoints of a session, only the newest counts. */
  #isNeeded(record: MeshRecord, of: Position): boolean {
    if (record.type !== 'session' || record.endedAt !== undefined) return isKeepable(record);
    const newest = getRow(this.#parts.tables, 'sessions', tableKey(record.eventId, record.slot));
    return newest !== undefined && comparePositions(newest, of) === 0;
  }

  /**
   * A node that has an event without its end takes the event for open, and a node that begins at our floors must not.
   * So the end stays until the event's own record is dropped, and likewise the answer to a dead letter.
   */
  #ofEnded({ type, at }: MeshRecord, eventId: EventId, position: Position): Verdict {
    if (type !== 'settled' && type !== 'dropped') return OVER;
    const { cutoff, keepMs, stuck } = this.#facts;
    const { tables } = this.#parts;
    const places = placesOf(eventId, tables, { types: [type === 'settled' ? 'event' : 'dead'] });
    const isBefore = (place: Position) => logKey(place) === logKey(position) && place.seq < position.seq;
    const left = storedAt(places, this.#parts).filter((place) => !isBefore(place));
    if (left.length === 0) return OVER;
    if (places.some((place) => copiesOf(place, tables).length > 0)) return { is: 'needed' };
    // Copies of an event in two logs could wait for each other, so that lasts only one more retention time.
    const isOverdue =
      isOld(at, cutoff - keepMs) && stuck !== undefined && !left.some((place) => stuck.has(logKey(place)));
    return isOverdue ? OVER : { is: 'end' };
  }

  #isClosed(eventId: EventId): boolean {
    const { cutoff, letters, atWork } = this.#facts;
    const answer =
      this.#closed.get(eventId) ??
      (!letters.has(eventId) && isEventClosed(eventId, cutoff, atWork, this.#parts.tables));
    this.#closed.set(eventId, answer);
    return answer;
  }
}

interface Original extends Pick<KeptRecord, 'of'> {
  readonly record: MeshRecord;
}

/** Returns what a `kept` record carries; any other record is its own original. */
export function originalOf(position: Position, record: MeshRecord): Original {
  return record.type === 'kept' ? { of: record.of, record: record.record } : { of: position, record };
}
