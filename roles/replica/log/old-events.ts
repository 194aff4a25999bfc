import { computeDigest, type EventId, type LogId, logKey, type PeerId } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import { decodeEpochTime } from '#protocols/records/next-epoch.ts';
import type { RecordType } from '#protocols/records/record.ts';
import { KEPT_DIGEST_LENGTH, MAX_KEPT_DIGESTS } from '#protocols/wire/log-sync.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { TableOp } from '../../ports/store/tables.ts';
import type { DeletionParts } from '../tables/expire-events.ts';
import { buildEventDeletions, findOpenBelowFloor, isReceivedAfter } from '../tables/expire-events.ts';
import { getNewestPosition } from '../tables/kept.ts';
import type { RowChange } from '../tables/projection.ts';
import { getRow } from '../tables/rows.ts';
import { expireSummaries } from '../tables/summaries.ts';
import { reissue } from './reissue.ts';

export interface OldEventsParts extends DeletionParts {
  readonly journal: Journal;
  readonly runtime: Pick<Runtime, 'wall' | 'log'>;
  /** Writes table rows that no record causes. */
  note(ops: readonly TableOp[], change?: RowChange): Promise<void>;
}

export interface OldEventsOptions {
  readonly self: PeerId;
  readonly keepMs: number;
}

/** Records that state whether their writer holds a task. They would be false in another node's log. */
const HOLDER_RECORD_TYPES: ReadonlySet<RecordType> = new Set(['accepted', 'started', 'failed', 'handed-back']);

/**
 * Forgets old events that are open only on this node, because their ends lie below a floor (L5). Keeps younger ones,
 * and those that a peer still keeps (L10).
 */
export class OldEvents {
  readonly #options: OldEventsOptions;
  readonly #parts: OldEventsParts;
  readonly #listeners: ((events: readonly EventId[]) => void)[] = [];
  /** Events whose rows are being deleted. */
  readonly #forgetting = new Set<EventId>();
  /** By peer: digests of the events that it keeps below its floors. */
  readonly #keptByPeer = new Map<PeerId, ReadonlySet<string>>();
  /** By log: the highest floor that any peer announced. */
  readonly #announced = new Map<string, number>();

  constructor(options: OldEventsOptions, parts: OldEventsParts) {
    this.#options = options;
    this.#parts = parts;
  }

  onForgotten(listener: (events: readonly EventId[]) => void): void {
    this.#listeners.push(listener);
  }

  async listKeptDigests(): Promise<readonly string[]> {
    const rows = await this.#parts.tables.range('kept_events', { limit: MAX_KEPT_DIGESTS });
    return rows.map(([eventId]) => computeDigest([eventId], KEPT_DIGEST_LENGTH));
  }

  setKeptDigests(peer: PeerId, digests: readonly string[]): void {
    if (digests.length === 0) this.#keptByPeer.delete(peer);
    else this.#keptByPeer.set(peer, new Set(digests));
  }

  onAnnounced(floor: SignedHead): void {
    this.#announced.set(logKey(floor), Math.max(floor.length, this.#announced.get(logKey(floor)) ?? 0));
  }

  onRetired(log: LogId): void {
    this.#announced.delete(logKey(log));
  }

  isDisputed(eventId: EventId): boolean {
    const { tables } = this.#parts;
    const open = getRow(tables, 'open', eventId);
    const position = open && getNewestPosition(open, tables);
    return (
      position !== undefined && position.seq < (this.#announced.get(logKey(position)) ?? 0) && !this.#isKept(eventId)
    );
  }

  #isKept(eventId: EventId): boolean {
    const digest = computeDigest([eventId], KEPT_DIGEST_LENGTH);
    return this.#keptByPeer.values().some((digests) => digests.has(digest));
  }

  /** Rewrites the records about young open events to this node's own log, before a jump drops them. */
  async rescue(floor: SignedHead): Promise<void> {
    const { tables, runtime, journal } = this.#parts;
    const cutoff = this.#cutoff();
    const isYoung = (eventId: EventId) => isReceivedAfter(eventId, cutoff, tables);
    const exclusions = floor.origin === this.#options.self ? {} : { leftOut: HOLDER_RECORD_TYPES };
    const records = await reissue(floor, { journal, tables, isIncluded: isYoung, ...exclusions });
    if (records > 0)
      runtime.log.warn(
        { log: logKey(floor), records },
        'reissued the records of open events that a peer has already expired; no action is needed',
      );
  }

  async forgetBelow(floor: SignedHead): Promise<void> {
    const { tables, note } = this.#parts;
    const below = await findOpenBelowFloor(floor, this.#cutoff(), tables);
    // Several peers may announce the same floor at once.
    const forgotten = below.filter((eventId) => !this.#forgetting.has(eventId) && !this.#isKept(eventId));
    if (forgotten.length === 0) return;
    for (const eventId of forgotten) this.#forgetting.add(eventId);
    await note(await buildEventDeletions(forgotten, this.#parts), expireSummaries(forgotten));
    for (const eventId of forgotten) this.#forgetting.delete(eventId);
    for (const listener of this.#listeners) listener(forgotten);
  }

  /** Returns for how many more milliseconds the records that follow the first `length` of a log are kept at least. */
  async keptForMs(log: LogId, length: number): Promise<number> {
    const last = length === 0 ? undefined : await this.#parts.journal.read({ ...log, seq: length - 1 });
    return (last?.ok ? last.record.at : decodeEpochTime(log.epoch)) - this.#cutoff();
  }

  /** Events received before this time may be forgotten. */
  #cutoff(): number {
    return this.#parts.runtime.wall() - this.#options.keepMs;
  }
}
