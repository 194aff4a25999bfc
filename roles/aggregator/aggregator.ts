import { MeshError } from '../../protocols/errors.ts';
import type { EventId, Position } from '../../protocols/ids.ts';
import type { Source } from '../../protocols/names.ts';
import type { AlertsState } from '../../protocols/records/record.ts';
import { timestamp } from '../../protocols/time.ts';
import type { Blobs } from '../ports/blobs.ts';
import type { Copies } from '../ports/copies.ts';
import type { Delivery, Ingest, IngestStats, Outcome, Refusal } from '../ports/ingest.ts';
import type { Journal } from '../ports/journal.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import type { Tables } from '../ports/tables.ts';
import { macId } from '../replica/tables/events.ts';
import { repositoryKey, withKnownName } from '../replica/tables/repository-names.ts';
import { getRow } from '../replica/tables/rows.ts';
import { newsOf } from './alerts/known-alerts.ts';
import { ReportedWorkflows } from './github/reported-workflows.ts';
import { readStats } from './stats.ts';
import { type EventDelivery, eventRecord } from './written-delivery.ts';

/**
 * Most events that may wait for their sync at once. Each takes about 3 kB. If the disk falls further behind than this,
 * the node answers 503 instead of filling its memory.
 */
const IN_FLIGHT_LIMIT = 4_096;

/** GitHub waits 10 s for an answer; a running node stores a record within milliseconds (I1). */
const COPY_DEADLINE_MS = 5_000;

/** Most repository names kept in memory, 100 bytes each. */
const NAMES_KEPT = 10_000;

export interface AggregatorOptions {
  /** Default 4096. */
  readonly inFlightLimit?: number;
  /**
   * How long another node may take to store its copy, milliseconds. Default 5 000. A larger value keeps senders waiting
   * longer while no other node is there.
   */
  readonly copyDeadlineMs?: number;
}

export interface AggregatorParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly blobs: Pick<Blobs, 'keep'>;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /**
   * With `ack: peer`, nothing is acknowledged before another node has stored it too. Absent: this disk is enough (`ack:
   * disk`).
   */
  readonly copies?: Copies;
}

/**
 * An event on its way to disk. `stored` resolves to its position, or to undefined if it was not stored; it never
 * rejects.
 */
interface InFlight {
  readonly eventId: EventId;
  readonly stored: Promise<Position | undefined>;
}

type Acknowledged = Extract<Outcome, { status: 'accepted' | 'duplicate' }>;

/** Stores what `readDelivery` has verified, once, and acknowledges it only when it is synced (I1, I2). */
export class Aggregator implements Ingest {
  readonly #parts: AggregatorParts;
  readonly #inFlightLimit: number;
  readonly #copyDeadlineMs: number;
  /** By every key that identifies an event. */
  readonly #inFlight = new Map<string, InFlight>();
  #writing = 0;
  /** Repositories whose current name is also the one in their subjects, which is true for most events. */
  readonly #names = new Map<string, string>();
  /** Deliveries that are on this disk and wait for a copy on another node. */
  readonly #uncopied = new Set<Promise<boolean>>();
  readonly #workflows = new ReportedWorkflows();
  readonly #closedFor = new Set<string>();
  readonly #deliveries = { accepted: 0, duplicate: 0, ping: 0, 'not-ours': 0, refused: 0 };

  constructor(options: AggregatorOptions, parts: AggregatorParts) {
    this.#parts = parts;
    this.#inFlightLimit = options.inFlightLimit ?? IN_FLIGHT_LIMIT;
    this.#copyDeadlineMs = options.copyDeadlineMs ?? COPY_DEADLINE_MS;
  }

  get closed(): string | undefined {
    const [reason] = this.#closedFor;
    if (reason !== undefined) return reason;
    if (this.#uncopied.size >= this.#inFlightLimit) return 'the other nodes are behind with their copies';
    return this.#writing >= this.#inFlightLimit ? 'the disk is behind' : undefined;
  }

  /** Deliveries that are not acknowledged yet. */
  get waiting(): { readonly disk: number; readonly copy: number } {
    return { disk: this.#writing, copy: this.#uncopied.size };
  }

  /** Refuses all events until `open` is called with the same reason, such as a full disk or a shutdown. */
  close(reason: string): void {
    this.#closedFor.add(reason);
  }

  open(reason: string): void {
    this.#closedFor.delete(reason);
  }

  /** Resolves once everything that was on its way to a disk has arrived, or has run out of time. */
  async drained(): Promise<void> {
    while (this.#inFlight.size + this.#uncopied.size > 0) {
      await Promise.all([...[...this.#inFlight.values()].map(({ stored }) => stored), ...this.#uncopied]);
    }
  }

  async admit(delivery: Delivery, source: Source): Promise<Outcome> {
    const outcome = delivery.status === 'event' ? await this.#admitEvent(delivery) : delivery;
    this.#deliveries[outcome.status] += 1;
    this.#parts.meter.count('mindmesh_ingest_deliveries_total', { source, outcome: outcome.status });
    if (outcome.status === 'refused') this.#parts.meter.count('mindmesh_ingest_refused_total', { code: outcome.code });
    return outcome;
  }

  stats(): Promise<IngestStats> {
    return readStats(this.#parts.tables, this.#deliveries);
  }

  /**
   * There must be no `await` between the first check and adding the event to those in flight, or two copies could both
   * find nothing.
   */
  #admitEvent(delivery: EventDelivery): Outcome | Promise<Outcome> {
    const reason = this.closed;
    if (reason !== undefined) return { status: 'refused', code: 'overloaded', facts: { reason } };
    return delivery.alerts === undefined ? this.#admitNews(delivery) : this.#admitAlerts(delivery, delivery.alerts);
  }

  /** An alert notification is compared with the previous one of its group, so that one must be stored first. */
  #admitAlerts(delivery: EventDelivery, alerts: AlertsState): Outcome | Promise<Outcome> {
    const { id, subject } = delivery.event;
    const before = this.#inFlight.get(groupKey(subject));
    if (before !== undefined) return before.stored.then(() => this.#admitEvent(delivery));
    const { tables, runtime } = this.#parts;
    const last = getRow(tables, 'alert_groups', subject);
    const isKnown = getRow(tables, 'ids', id) !== undefined;
    const news = newsOf({ ...delivery, alerts }, { last, isKnown, now: timestamp(runtime) });
    if (news !== undefined || last === undefined) return this.#admitNews(news ?? delivery);
    return this.#acknowledge(last, { status: 'duplicate', eventId: last.eventId });
  }

  #admitNews(delivery: EventDelivery): Outcome | Promise<Outcome> {
    const { event, mac, act } = delivery;
    const first = keysOf(delivery).flatMap((key) => this.#inFlight.get(key) ?? [])[0];
    if (first !== undefined) return this.#awaitFirst(first, delivery);
    const { tables } = this.#parts;
    const known = getRow(tables, 'ids', event.id);
    if (known) return this.#acknowledge(known, { status: 'duplicate', eventId: event.id });
    const copy = getRow(tables, 'ids', macId(mac));
    if (copy) return this.#isCopy(copy, event.id);
    const [original] = (act && getRow(tables, 'acts', act)) || [];
    const position = original && getRow(tables, 'ids', original);
    return position ? this.#acknowledge(position, { status: 'duplicate', eventId: original }) : this.#append(delivery);
  }

  /** Answers a repeat only once the first delivery is safe. If the first one fails, each repeat tries on its own. */
  async #awaitFirst({ stored, eventId }: InFlight, delivery: EventDelivery): Promise<Outcome> {
    const position = await stored;
    return position ? this.#acknowledge(position, { status: 'duplicate', eventId }) : this.#admitEvent(delivery);
  }

  /** The same body was stored before: answers with the id that it has here. */
  async #isCopy(position: Position, otherwise: EventId): Promise<Outcome> {
    const decoded = await this.#parts.journal.read(position);
    const isEvent = decoded?.ok && decoded.record.type === 'event';
    return this.#acknowledge(position, { status: 'duplicate', eventId: isEvent ? decoded.record.event.id : otherwise });
  }

  /**
   * The record is on this disk. With `ack: peer` it is acknowledged only once another node has stored it too (I1), but
   * it stays here either way.
   */
  #acknowledge(position: Position, outcome: Acknowledged): Outcome | Promise<Outcome> {
    const { copies } = this.#parts;
    return copies === undefined ? outcome : this.#awaitCopy(copies, position, outcome);
  }

  async #awaitCopy(copies: Copies, position: Position, outcome: Acknowledged): Promise<Outcome> {
    const { runtime, meter } = this.#parts;
    const ms = this.#copyDeadlineMs;
    const waiting = copies.stored(position, { peers: 1, withinMs: ms });
    this.#uncopied.add(waiting);
    const started = runtime.monotonic();
    try {
      return (await waiting) ? outcome : { status: 'refused', code: 'copy-missing', facts: { ms } };
    } finally {
      this.#uncopied.delete(waiting);
      meter.observe('mindmesh_ingest_copy_seconds', (runtime.monotonic() - started) / 1_000);
    }
  }

  async #append(delivery: EventDelivery): Promise<Outcome> {
    const { event } = delivery;
    const writing = this.#write(this.#named(withEvent(delivery, this.#workflows.alarmOnce(event))));
    const keys = keysOf(delivery);
    const entry = { eventId: event.id, stored: this.#hasStored(writing, keys) };
    for (const key of keys) this.#inFlight.set(key, entry);
    try {
      return await this.#acknowledge(await writing, { status: 'accepted', eventId: event.id });
    } catch (error) {
      return refusalOf(error);
    }
  }

  /** A delivery is read without tables, and so without the earlier names of its repository. */
  #named(delivery: EventDelivery): EventDelivery {
    const key = repositoryKey(delivery.event);
    if (key !== undefined && this.#names.get(key) === delivery.event.repository) return delivery;
    const event = withKnownName(delivery.event, this.#parts.tables);
    if (event === delivery.event && key !== undefined) this.#remember(key, event.repository);
    return withEvent(delivery, event);
  }

  #remember(repository: string, name: string): void {
    if (getRow(this.#parts.tables, 'repositories', repository) === undefined) return;
    if (this.#names.size >= NAMES_KEPT) this.#names.clear();
    this.#names.set(repository, name);
  }

  /** Stores the body first if the record holds only a part of it: whatever a record names must exist. */
  async #write(delivery: EventDelivery): Promise<Position> {
    const { journal, runtime, blobs } = this.#parts;
    const { event, written, whole } = delivery;
    const record = eventRecord(delivery, delivery.at ?? written?.at ?? runtime.wall());
    if (whole !== undefined) await blobs.keep(whole, event.id);
    return journal.append(record, written?.bytes);
  }

  /**
   * Resolves once the event is no longer in flight, so that waiting repeats find it stored, or may try on their own.
   */
  async #hasStored(writing: Promise<Position>, keys: readonly string[]): Promise<Position | undefined> {
    this.#writing += 1;
    try {
      return await writing;
    } catch {
      // The first delivery reports the error; a repeat only needs to know that it must try on its own.
      return undefined;
    } finally {
      this.#writing -= 1;
      for (const key of keys) this.#inFlight.delete(key);
    }
  }
}

/** Another event has to be encoded again. */
function withEvent(delivery: EventDelivery, event: EventDelivery['event']): EventDelivery {
  if (event === delivery.event) return delivery;
  const { written, ...rest } = delivery;
  return { ...rest, event, ...(written && { at: written.at }) };
}

/** Returns the event's ids, its act, and its group of alerts. */
function keysOf({ event, mac, act, alerts }: EventDelivery): string[] {
  return [event.id, macId(mac), ...(act ? [`act:${act}`] : []), ...(alerts ? [groupKey(event.subject)] : [])];
}

function groupKey(subject: string): string {
  return `alerts:${subject}`;
}

function refusalOf(error: unknown): Refusal {
  if (!(error instanceof MeshError)) throw error;
  return { status: 'refused', code: error.code, facts: error.facts };
}
