import { digestOf, type EventId, type LogId, logKey, type PeerId } from '../../../protocols/ids.ts';
import type { SignedHead } from '../../../protocols/records/log-chain.ts';
import type { RecordType } from '../../../protocols/records/record.ts';
import { KEPT_DIGITS, MAX_KEPT } from '../../../protocols/wire/log-sync.ts';
import type { Journal } from '../../ports/journal.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { BulkTables, TableOp } from '../../ports/tables.ts';
import { isYounger, openBelow, rowsOfEvents } from '../tables/expire-events.ts';
import { newestPlaceOf } from '../tables/kept.ts';
import { getRow } from '../tables/rows.ts';
import { startOf } from './next-epoch.ts';
import { reissue } from './reissue.ts';

export interface OldEventsParts {
  readonly journal: Journal;
  readonly tables: BulkTables;
  readonly runtime: Pick<Runtime, 'wall' | 'log'>;
  /** Writes table rows that no record causes. */
  note(ops: readonly TableOp[]): Promise<void>;
}

export interface OldEventsOptions {
  readonly self: PeerId;
  readonly keepMs: number;
}

/** These say that their writer holds a task, or no longer does. In the log of another node they would be false. */
const OF_HOLDER: ReadonlySet<RecordType> = new Set(['accepted', 'started', 'failed', 'handed-back']);

/**
 * Forgets old events that are open here alone, because their ends lie below a floor (L5). Keeps younger ones, and those
 * that a peer still keeps (L10).
 */
export class OldEvents {
  readonly #options: OldEventsOptions;
  readonly #parts: OldEventsParts;
  readonly #listeners: ((events: readonly EventId[]) => void)[] = [];
  /** Events whose rows are being deleted. */
  readonly #forgetting = new Set<EventId>();
  /** By peer: digests of the events that it keeps below its floors. */
  readonly #keptBy = new Map<PeerId, ReadonlySet<string>>();
  /** By log: the highest floor that any peer named. */
  readonly #announced = new Map<string, number>();

  constructor(options: OldEventsOptions, parts: OldEventsParts) {
    this.#options = options;
    this.#parts = parts;
  }

  onForgotten(listener: (events: readonly EventId[]) => void): void {
    this.#listeners.push(listener);
  }

  async kept(): Promise<readonly string[]> {
    const rows = await this.#parts.tables.range('kept_events', { limit: MAX_KEPT });
    return rows.map(([eventId]) => digestOf([eventId], KEPT_DIGITS));
  }

  keptBy(peer: PeerId, digests: readonly string[]): void {
    if (digests.length === 0) this.#keptBy.delete(peer);
    else this.#keptBy.set(peer, new Set(digests));
  }

  announced(floor: SignedHead): void {
    this.#announced.set(logKey(floor), Math.max(floor.length, this.#announced.get(logKey(floor)) ?? 0));
  }

  retired(log: LogId): void {
    this.#announced.delete(logKey(log));
  }

  isDisputed(eventId: EventId): boolean {
    const { tables } = this.#parts;
    const open = getRow(tables, 'open', eventId);
    const place = open && newestPlaceOf(open, tables);
    return place !== undefined && place.seq < (this.#announced.get(logKey(place)) ?? 0) && !this.#isKept(eventId);
  }

  #isKept(eventId: EventId): boolean {
    const digest = digestOf([eventId], KEPT_DIGITS);
    return this.#keptBy.values().some((digests) => digests.has(digest));
  }

  /** Writes the records about young open events again, in this node's own log, before a jump drops them. */
  async rescue(floor: SignedHead): Promise<void> {
    const { tables, runtime, journal } = this.#parts;
    const cutoff = this.#cutoff();
    const isYoung = (eventId: EventId) => isYounger(eventId, cutoff, tables);
    const ofOther = floor.origin === this.#options.self ? {} : { leftOut: OF_HOLDER };
    const records = await reissue(floor, { journal, tables, isIncluded: isYoung, ...ofOther });
    if (records > 0) runtime.log.warn({ log: logKey(floor), records }, 'records of open events kept despite a floor');
  }

  async forgetBelow(floor: SignedHead): Promise<void> {
    const { tables, note } = this.#parts;
    const below = await openBelow(floor, this.#cutoff(), tables);
    // Several peers may announce the same floor at once.
    const forgotten = below.filter((eventId) => !this.#forgetting.has(eventId) && !this.#isKept(eventId));
    if (forgotten.length === 0) return;
    for (const eventId of forgotten) this.#forgetting.add(eventId);
    await note(await rowsOfEvents(forgotten, tables));
    for (const eventId of forgotten) this.#forgetting.delete(eventId);
    for (const listener of this.#listeners) listener(forgotten);
  }

  /** Returns for how many more milliseconds the records that follow the first `length` of a log are kept at least. */
  async keptForMs(log: LogId, length: number): Promise<number> {
    const last = length === 0 ? undefined : await this.#parts.journal.read({ ...log, seq: length - 1 });
    return (last?.ok ? last.record.at : startOf(log.epoch)) - this.#cutoff();
  }

  /** Events received before this time may be forgotten. */
  #cutoff(): number {
    return this.#parts.runtime.wall() - this.#options.keepMs;
  }
}
