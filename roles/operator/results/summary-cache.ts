import { sumBy } from '../../../lib/sum.ts';
import { compareText, type EventId } from '../../../protocols/ids.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import { HOUR_MS } from '../../../protocols/time.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { newestFirst, tableKey } from '../../ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '../../replica/queries/event-histories.ts';
import { getEventRow } from '../../replica/queries/subject-events.ts';
import { getRecordEventId } from '../../replica/tables/event-history.ts';
import { type Row, rangeRows } from '../../replica/tables/rows.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { loadFindings, type RemarkLoader } from './findings.ts';
import { type EventSummary, isCounted, summarizeEvent } from './summary.ts';
import { loadEventCost } from './summary-cost.ts';

export interface SummaryCacheOptions {
  /** Older events may expire at any time, so they are not cached. */
  readonly keepMs: number;
  readonly maxBytes?: number;
}

export interface SummaryCacheParts extends EventHistoryParts {
  readonly runtime: Pick<Runtime, 'wall' | 'after'>;
  readonly redact: Redact;
  readonly loadRemarks: RemarkLoader;
}

const DEFAULT_MAX_BYTES = 96 * 2 ** 20;
/** Estimates for objects and their short strings. */
const OVERHEAD_BYTES = { event: 600, task: 150, finding: 300 } as const;
const IDLE_MS = 24 * HOUR_MS;
/** With more changes than this nobody is watching, and reloading the first page is faster. */
const MAX_STALE_EVENTS = 10_000;
const PAGE_SIZE = 256;

/** Key in the table `events`. */
export function toSortKey({ line }: EventSummary): string {
  return tableKey(newestFirst(line.at), line.eventId);
}

/**
 * A contiguous run of summaries of the newest events. It grows as far as queries read; the rest is read from the store
 * each time. Unlike a table, it adds no cost to ingest, and uses no memory on nodes that are never queried.
 */
export class SummaryCache {
  readonly #options: SummaryCacheOptions;
  readonly #parts: SummaryCacheParts;
  /** Newest first. */
  #ordered: EventSummary[] = [];
  #bytes = 0;
  readonly #byId = new Map<EventId, EventSummary>();
  /** What has changed since the last refresh. Undefined while changes are not followed. */
  #stale: { readonly events: Set<EventId>; readonly subjects: Set<string> } | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  #cancelExpiry: (() => void) | undefined;

  constructor(options: SummaryCacheOptions, parts: SummaryCacheParts) {
    this.#options = options;
    this.#parts = parts;
    parts.journal.onCommit((entries) => {
      if (this.#stale === undefined) return;
      for (const { decoded } of entries) if (decoded.ok) this.#markStale(decoded.record);
    });
  }

  /** Yields all summaries that follow a sort key, in batches. */
  async *scan(after = ''): AsyncGenerator<readonly EventSummary[]> {
    await this.refresh();
    for (let key = after; ; ) {
      const batch = await this.#serialize(() => this.#readAfter(key));
      const last = batch.at(-1);
      if (last === undefined) return;
      yield batch;
      key = toSortKey(last);
    }
  }

  /** Returns the events since a time that count for a figure, newest first. */
  async counted(since: number): Promise<EventSummary[]> {
    const events: EventSummary[] = [];
    for await (const batch of this.scan()) {
      for (const summary of batch) {
        if (summary.line.at < since) return events;
        if (isCounted(summary)) events.push(summary);
      }
    }
    return events;
  }

  /** Returns the summaries of those events that are here, newest first. */
  async getAll(ids: Iterable<EventId>): Promise<EventSummary[]> {
    await this.refresh();
    const distinct = [...new Set(ids)];
    const cached = distinct.flatMap((id) => this.#byId.get(id) ?? []);
    const loaded = await this.#load(distinct.filter((id) => !this.#byId.has(id)));
    return [...cached, ...loaded].sort(compareSummaries);
  }

  /** Catches up with the records that were committed until now. */
  refresh(): Promise<void> {
    this.#cancelExpiry?.();
    this.#cancelExpiry = this.#parts.runtime.after(IDLE_MS, () => this.#drop());
    return this.#serialize(async () => {
      const stale = this.#stale;
      if (stale === undefined) this.#clear();
      this.#stale = { events: new Set(), subjects: new Set() };
      if (stale !== undefined && stale.events.size + stale.subjects.size > 0)
        await this.#reload(stale.events, stale.subjects);
      this.#trim();
    });
  }

  #markStale(record: MeshRecord): void {
    if (record.type === 'kept') this.#markStale(record.record);
    // An action may be a verdict on remarks.
    const eventId = record.type === 'action' || record.type === 'usage' ? record.eventId : getRecordEventId(record);
    if (eventId !== undefined) this.#stale?.events.add(eventId);
    if (record.type === 'outcomes') for (const { subject } of record.remarks) this.#stale?.subjects.add(subject);
    if ((this.#stale?.events.size ?? 0) > MAX_STALE_EVENTS) this.#drop();
  }

  async #reload(events: Set<EventId>, subjects: Set<string>): Promise<void> {
    const oldest = this.#ordered.at(-1);
    if (oldest === undefined) return;
    for (const id of events) subjects.add(getEventRow(id, this.#parts.tables)?.subject ?? '');
    for (const { line, hasRemarks } of this.#ordered)
      if (hasRemarks && subjects.has(line.subject)) events.add(line.eventId);
    const loaded = await this.#load([...events]);
    for (const id of events) this.#forget(this.#byId.get(id));
    this.#ordered = this.#ordered.filter(({ line }) => !events.has(line.eventId));
    // An event that is older than all others would leave a gap.
    this.#append(loaded.filter((summary) => compareSummaries(summary, oldest) <= 0));
    this.#ordered.sort(compareSummaries);
  }

  async #readAfter(after: string): Promise<readonly EventSummary[]> {
    const oldest = this.#ordered.at(-1);
    const end = oldest === undefined ? '' : toSortKey(oldest);
    if (after < end) return this.#ordered.slice(this.#ordered.findIndex((each) => toSortKey(each) > after));
    const rows = await rangeRows(this.#parts.tables, 'events', { after, limit: PAGE_SIZE });
    const page = await this.#summarize(rows.map(([, row]) => row));
    if (after === end && this.#stale !== undefined) this.#append(page);
    this.#trim();
    return page;
  }

  #load(ids: readonly EventId[]): Promise<EventSummary[]> {
    return this.#summarize(ids.flatMap((id) => getEventRow(id, this.#parts.tables) ?? []));
  }

  /** One at a time: neighbours share segments of the log, and concurrent reads would all miss the segment cache. */
  async #summarize(rows: readonly Row<'events'>[]): Promise<EventSummary[]> {
    const { loadRemarks, redact } = this.#parts;
    const summaries: EventSummary[] = [];
    for (const row of rows) {
      const history = await loadEventHistory(row.eventId, this.#parts);
      const summary = summarizeEvent(row, history, await loadFindings(history, loadRemarks), redact);
      summaries.push({ ...summary, cost: await loadEventCost(history, this.#parts.tables) });
    }
    return summaries;
  }

  #append(summaries: readonly EventSummary[]): void {
    for (const summary of summaries) {
      this.#ordered.push(summary);
      this.#byId.set(summary.line.eventId, summary);
      this.#bytes += estimateBytes(summary);
    }
  }

  #forget(summary: EventSummary | undefined): void {
    if (summary !== undefined && this.#byId.delete(summary.line.eventId)) this.#bytes -= estimateBytes(summary);
  }

  #trim(): void {
    const { keepMs, maxBytes = DEFAULT_MAX_BYTES } = this.#options;
    const cutoff = this.#parts.runtime.wall() - keepMs;
    const isExcess = (oldest?: EventSummary) =>
      oldest !== undefined && (this.#bytes > maxBytes || oldest.line.at < cutoff);
    while (isExcess(this.#ordered.at(-1))) this.#forget(this.#ordered.pop());
  }

  #drop(): void {
    this.#stale = undefined;
    void this.#serialize(async () => this.#clear());
  }

  #clear(): void {
    this.#ordered = [];
    this.#byId.clear();
    this.#bytes = 0;
  }

  /** Steps run one at a time. One that fails may have lost changes, so the cache is cleared. */
  #serialize<T>(step: () => Promise<T>): Promise<T> {
    const done = this.#queue.then(step);
    this.#queue = done.catch(() => this.#clear());
    return done;
  }
}

function compareSummaries({ line: a }: EventSummary, { line: b }: EventSummary): number {
  return b.at - a.at || compareText(a.eventId, b.eventId);
}

function estimateBytes({ words, tasks, findings }: EventSummary): number {
  const ofFindings = sumBy(findings, ({ detail }) => OVERHEAD_BYTES.finding + detail.length);
  return OVERHEAD_BYTES.event + words.length + tasks.length * OVERHEAD_BYTES.task + ofFindings;
}
