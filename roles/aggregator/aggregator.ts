import { BoundedMap } from '#lib/bounded-map.ts';
import { MeshError } from '#protocols/errors.ts';
import type { EventId, Position } from '#protocols/ids.ts';
import type { Source } from '#protocols/names.ts';
import type { AlertsState } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import type { Delivery, DeliveryRefusal, Ingest, IngestOutcome, IngestStats } from '../ports/ingest.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import type { Blobs } from '../ports/store/blobs.ts';
import type { Journal } from '../ports/store/journal.ts';
import type { Tables } from '../ports/store/tables.ts';
import { findLastReport, REMINDER_LIMITS } from '../replica/tables/alert-reminders.ts';
import { macId } from '../replica/tables/events.ts';
import { repositoryIdKey } from '../replica/tables/repository-keys.ts';
import { withKnownName } from '../replica/tables/repository-names.ts';
import { getRow } from '../replica/tables/rows.ts';
import type { Acknowledger } from './acknowledger.ts';
import { dedupeAlerts } from './alerts/known-alerts.ts';
import { ReportedWorkflows } from './github/reported-workflows.ts';
import type { ActMatcher } from './poll/act-matcher.ts';
import { type EventDelivery, toEventRecord } from './prepare-delivery.ts';
import { readStats } from './stats.ts';

/**
 * Maximum number of events that wait for their sync. Each takes about 3 kB. If the disk falls further behind, the node
 * returns 503 instead of filling its memory.
 */
const IN_FLIGHT_LIMIT = 4_096;

/** Size of the cache of repository names, 100 bytes each. */
const MAX_CACHED_NAMES = 10_000;

export interface AggregatorOptions {
  /** Default 4096. */
  readonly inFlightLimit?: number;
}

export interface AggregatorParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly blobs: Pick<Blobs, 'keep'>;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /** Waits for a second disk. Absent: this disk is enough. */
  readonly acknowledger?: Acknowledger;
  /** If absent, a partial delivery is stored as it is. */
  readonly completer?: Completer;
  /** Absent if nothing is polled. */
  readonly matcher?: ActMatcher;
}

export interface Completer {
  /**
   * Returns the events that a partial delivery stands for, with the missing data added. Deliveries of one subject
   * resolve in the order of the calls. Never rejects.
   */
  complete(delivery: EventDelivery): Promise<readonly [EventDelivery, ...EventDelivery[]]>;
}

/**
 * An event that is being written. `stored` resolves to its position, or to undefined if it was not stored; it never
 * rejects.
 */
interface InFlightEvent {
  readonly eventId: EventId;
  readonly stored: Promise<Position | undefined>;
}

/** The outcome of a delivery as far as this disk is concerned. */
interface Admission {
  readonly outcome: IngestOutcome;
  /** The records that hold its events. */
  readonly positions: readonly Position[];
}

/** Stores what `readDelivery` has verified, once, and acknowledges it only when it is synced (I1, I2). */
export class Aggregator implements Ingest {
  readonly #parts: AggregatorParts;
  readonly #inFlightLimit: number;
  /** By every key that identifies an event. */
  readonly #inFlight = new Map<string, InFlightEvent>();
  #writing = 0;
  /** Repositories whose current name is also the one in their subjects, which is true for most events. */
  readonly #names = new BoundedMap<string, string>(MAX_CACHED_NAMES);
  /** Deliveries that are on this disk and await replication to another node. */
  #unreplicated = 0;
  /** Deliveries that have no outcome yet. */
  readonly #pending = new Set<Promise<IngestOutcome>>();
  readonly #workflows = new ReportedWorkflows();
  readonly #closeReasons = new Set<string>();
  readonly #deliveries = { accepted: 0, duplicate: 0, ping: 0, 'not-ours': 0, refused: 0 };

  constructor(options: AggregatorOptions, parts: AggregatorParts) {
    this.#parts = parts;
    this.#inFlightLimit = options.inFlightLimit ?? IN_FLIGHT_LIMIT;
  }

  get closed(): string | undefined {
    const [reason] = this.#closeReasons;
    if (reason !== undefined) return reason;
    // A short wait for copies ends by itself, and must not turn a slow peer into refused webhooks.
    if (this.#parts.acknowledger?.isCopyRequired && this.#unreplicated >= this.#inFlightLimit)
      return 'too many events are waiting for replication to other nodes';
    return this.#writing >= this.#inFlightLimit ? 'too many events are waiting for the disk' : undefined;
  }

  /** Deliveries that are not acknowledged yet. */
  get waiting(): { readonly disk: number; readonly copy: number } {
    return { disk: this.#writing, copy: this.#unreplicated };
  }

  /** Rejects all events until `open` is called with the same reason, such as a full disk or a shutdown. */
  close(reason: string): void {
    this.#closeReasons.add(reason);
  }

  open(reason: string): void {
    this.#closeReasons.delete(reason);
  }

  /** Resolves once all pending writes and replications have completed or timed out. */
  async drained(): Promise<void> {
    while (this.#pending.size > 0) await Promise.allSettled(this.#pending);
  }

  async admit(delivery: Delivery, source: Source | 'slack'): Promise<IngestOutcome> {
    const outcome = delivery.status === 'event' ? await this.#track(this.#storeAndConfirm(delivery)) : delivery;
    this.#deliveries[outcome.status] += 1;
    this.#parts.meter.count('mindmesh_ingest_deliveries_total', { source, outcome: outcome.status });
    if (outcome.status === 'refused') this.#parts.meter.count('mindmesh_ingest_refused_total', { code: outcome.code });
    return outcome;
  }

  stats(): Promise<IngestStats> {
    return readStats(this.#parts.tables, this.#deliveries);
  }

  #track(admitting: Promise<IngestOutcome>): Promise<IngestOutcome> {
    this.#pending.add(admitting);
    return admitting.finally(() => this.#pending.delete(admitting));
  }

  /** The wait for a second disk comes last, so that deliveries that are stored one after another wait together. */
  async #storeAndConfirm(delivery: EventDelivery): Promise<IngestOutcome> {
    const { acknowledger } = this.#parts;
    const { outcome, positions } = await this.#admitEvent(delivery);
    if (acknowledger === undefined || outcome.status === 'refused') return outcome;
    this.#unreplicated += 1;
    try {
      await Promise.all(positions.map((position) => acknowledger.confirm(position)));
      return outcome;
    } catch (error) {
      return toRefusal(error);
    } finally {
      this.#unreplicated -= 1;
    }
  }

  /**
   * There must be no `await` between the first check and adding the event to those in flight, or two copies could both
   * find nothing.
   */
  #admitEvent(delivery: EventDelivery): Admission | Promise<Admission> {
    const reason = this.closed;
    if (reason !== undefined)
      return { outcome: { status: 'refused', code: 'overloaded', facts: { reason } }, positions: [] };
    const { completer } = this.#parts;
    if (delivery.partial !== undefined && completer !== undefined) return this.#admitPartial(delivery, completer);
    return delivery.alerts === undefined ? this.#admitAct(delivery) : this.#admitAlerts(delivery, delivery.alerts);
  }

  /** Acknowledges only once all its events are stored, such as a review and each of its remarks. */
  async #admitPartial(delivery: EventDelivery, completer: Completer): Promise<Admission> {
    const [first, ...others] = await completer.complete(delivery);
    const admissions = await Promise.all([this.#admitAct(first), ...others.map((each) => this.#admitAct(each))]);
    const find = (wanted: IngestOutcome['status']) => admissions.find(({ outcome }) => outcome.status === wanted);
    const { outcome } = find('refused') ?? find('accepted') ?? admissions[0];
    return { outcome, positions: admissions.flatMap(({ positions }) => positions) };
  }

  /** An alert notification is compared with the previous one of its group, so that one must be stored first. */
  #admitAlerts(delivery: EventDelivery, alerts: AlertsState): Admission | Promise<Admission> {
    const { id, subject } = delivery.event;
    const pending = this.#inFlight.get(groupKey(subject));
    if (pending !== undefined) return pending.stored.then(() => this.#admitEvent(delivery));
    const { tables, runtime } = this.#parts;
    const last = getRow(tables, 'alert_groups', subject);
    const isKnown = getRow(tables, 'ids', id) !== undefined;
    const changed = dedupeAlerts({ ...delivery, alerts }, { last, isKnown, now: timestamp(runtime) });
    if (changed !== undefined || last === undefined) return this.#admitOnce(changed ?? delivery);
    // The event of a standing alert expires, and then no peer can confirm a copy of it.
    const duplicate = toDuplicate(last.eventId, getRow(tables, 'ids', last.eventId) && last);
    return this.#recordReminder(subject).then(() => duplicate);
  }

  async #recordReminder(subject: string): Promise<void> {
    const { journal, tables, runtime } = this.#parts;
    const at = timestamp(runtime);
    if (at - (findLastReport(subject, tables) ?? at) < REMINDER_LIMITS.pauseMs) return;
    try {
      await journal.append({ type: 'outcomes', at, remarks: [], reminded: subject });
    } catch (error) {
      // The alert itself is stored, and the next reminder is recorded instead.
      if (!(error instanceof MeshError)) throw error;
    }
  }

  #admitAct(delivery: EventDelivery): Admission | Promise<Admission> {
    return this.#parts.matcher?.run(delivery, (keyed) => this.#admitOnce(keyed)) ?? this.#admitOnce(delivery);
  }

  #admitOnce(delivery: EventDelivery): Admission | Promise<Admission> {
    const { event, mac, act } = delivery;
    const first = listDedupKeys(delivery).flatMap((key) => this.#inFlight.get(key) ?? [])[0];
    if (first !== undefined) return this.#awaitFirst(first, delivery);
    const { tables } = this.#parts;
    const known = getRow(tables, 'ids', event.id);
    if (known) return toDuplicate(event.id, known);
    const copy = getRow(tables, 'ids', macId(mac));
    if (copy) return this.#identifyDuplicate(copy, event.id);
    const [original] = (act && getRow(tables, 'acts', act)) || [];
    const position = original && getRow(tables, 'ids', original);
    return position ? toDuplicate(original, position) : this.#append(delivery);
  }

  /**
   * Acknowledges a duplicate only once the first delivery is durable. If the first one fails, each duplicate retries on
   * its own.
   */
  async #awaitFirst({ stored, eventId }: InFlightEvent, delivery: EventDelivery): Promise<Admission> {
    const position = await stored;
    return position ? toDuplicate(eventId, position) : this.#admitEvent(delivery);
  }

  /** The same body was stored before: responds with the id of the stored event. */
  async #identifyDuplicate(position: Position, fallbackId: EventId): Promise<Admission> {
    const decoded = await this.#parts.journal.read(position);
    const isEvent = decoded?.ok && decoded.record.type === 'event';
    return toDuplicate(isEvent ? decoded.record.event.id : fallbackId, position);
  }

  async #append(delivery: EventDelivery): Promise<Admission> {
    const { event } = delivery;
    const writing = this.#write(this.#resolveName(withEvent(delivery, this.#workflows.dedupeAlarm(event))));
    const keys = listDedupKeys(delivery);
    const entry = { eventId: event.id, stored: this.#trackWrite(writing, keys) };
    for (const key of keys) this.#inFlight.set(key, entry);
    try {
      return { outcome: { status: 'accepted', eventId: event.id }, positions: [await writing] };
    } catch (error) {
      return { outcome: toRefusal(error), positions: [] };
    }
  }

  /** Applies the repository's known name: a delivery is parsed without tables, and so without earlier names. */
  #resolveName(delivery: EventDelivery): EventDelivery {
    const key = repositoryIdKey(delivery.event);
    if (key !== undefined && this.#names.get(key) === delivery.event.repository) return delivery;
    const event = withKnownName(delivery.event, this.#parts.tables);
    if (event === delivery.event && key !== undefined) this.#cacheName(key, event.repository);
    return withEvent(delivery, event);
  }

  #cacheName(repository: string, name: string): void {
    if (getRow(this.#parts.tables, 'repositories', repository) === undefined) return;
    this.#names.set(repository, name);
  }

  /** Stores the full body first if the record is truncated: a blob that a record references must exist. */
  async #write(delivery: EventDelivery): Promise<Position> {
    const { journal, runtime, blobs } = this.#parts;
    const { event, written, whole } = delivery;
    const record = toEventRecord(delivery, delivery.at ?? written?.at ?? runtime.wall());
    if (whole !== undefined) await blobs.keep(whole, event.id);
    return journal.append(record, written?.bytes);
  }

  /** Resolves once the event is no longer in flight, so that waiting duplicates find it stored or can retry. */
  async #trackWrite(writing: Promise<Position>, keys: readonly string[]): Promise<Position | undefined> {
    this.#writing += 1;
    try {
      return await writing;
    } catch {
      // The first delivery reports the error; a duplicate only needs to know that it must retry.
      return undefined;
    } finally {
      this.#writing -= 1;
      for (const key of keys) this.#inFlight.delete(key);
    }
  }
}

/** Drops the encoded bytes if the event has changed. */
function withEvent(delivery: EventDelivery, event: EventDelivery['event']): EventDelivery {
  if (event === delivery.event) return delivery;
  const { written, ...rest } = delivery;
  return { ...rest, event, ...(written && { at: written.at }) };
}

/** Returns the event's ids, its act, and its group of alerts. */
function listDedupKeys({ event, mac, act, alerts }: EventDelivery): string[] {
  return [event.id, macId(mac), ...(act ? [`act:${act}`] : []), ...(alerts ? [groupKey(event.subject)] : [])];
}

function groupKey(subject: string): string {
  return `alerts:${subject}`;
}

function toDuplicate(eventId: EventId, position: Position | undefined): Admission {
  return { outcome: { status: 'duplicate', eventId }, positions: position === undefined ? [] : [position] };
}

function toRefusal(error: unknown): DeliveryRefusal {
  if (!(error instanceof MeshError)) throw error;
  return { status: 'refused', code: error.code, facts: error.facts };
}
