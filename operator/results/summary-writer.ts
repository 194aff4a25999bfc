import { KeyedMutex } from '#lib/keyed-mutex.ts';
import type { EventId } from '#protocols/ids.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { type BulkTables, KEY_SEPARATOR, newestFirst, tableKey } from '#roles/ports/store/tables.ts';
import { loadEventCost } from '#roles/replica/queries/event-cost.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import type { Replica } from '#roles/replica/replica.ts';
import { remove } from '#roles/replica/tables/projection.ts';
import { listRecordPositions } from '#roles/replica/tables/record-positions.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';
import { FACETS, markStale, putSummary, type StaleTable, type SummaryRows } from '#roles/replica/tables/summaries.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { loadFindings, type RemarkLoader } from './findings.ts';
import { isInert } from './subject-line.ts';
import { type EventSummary, isCounted, omitTexts, summarizeEvent } from './summary.ts';

export interface SummarySourceParts extends EventHistoryParts {
  readonly redact: Redact;
  readonly loadRemarks: RemarkLoader;
}

export interface SummaryWriterParts extends SummarySourceParts {
  readonly journal: EventHistoryParts['journal'] & Pick<Replica, 'derive' | 'rebuilds'>;
  readonly tables: BulkTables;
  readonly runtime: Pick<Runtime, 'soon'>;
}

/** An event whose summary could not be computed. It stays marked as stale. */
export interface SummaryFailure {
  readonly event: Row<'events'>;
  readonly error: unknown;
}

export interface SummaryUpdate {
  /** Whether any mark was dealt with. */
  readonly hasProgress: boolean;
  readonly failures: readonly SummaryFailure[];
}

/** Computes the summary of an event from the logs, as it is stored: without undefined properties. */
export async function computeSummary(row: Row<'events'>, parts: SummarySourceParts): Promise<EventSummary> {
  // Without `isOffline`: no record would make the summary stale when the node returns.
  const history = await loadEventHistory(row.eventId, { journal: parts.journal, tables: parts.tables });
  const summary = summarizeEvent(row, history, await loadFindings(history, parts.loadRemarks), parts.redact);
  return JSON.parse(JSON.stringify({ ...summary, cost: await loadEventCost(history, parts.tables) }));
}

/** Replaces summaries that are marked as stale. */
export class SummaryWriter {
  readonly #parts: SummaryWriterParts;
  readonly #mutex = new KeyedMutex();

  constructor(parts: SummaryWriterParts) {
    this.#parts = parts;
  }

  /**
   * Updates those of the events and subjects that have a mark, in one write. Updates run one at a time, or an older
   * summary could replace a newer one.
   */
  async update(ids: readonly string[], subjects: readonly string[] = []): Promise<SummaryUpdate> {
    if (this.#readMarks('stale_events', ids).length + this.#readMarks('stale_subjects', subjects).length === 0)
      return { hasProgress: false, failures: [] };
    return this.#mutex.run('', () => this.#update(ids, subjects));
  }

  async #update(ids: readonly string[], staleSubjects: readonly string[]): Promise<SummaryUpdate> {
    const { journal, tables } = this.#parts;
    const { rebuilds } = journal;
    // The marks are read before anything else, so a record that the summaries miss changes its mark.
    const eventMarks = this.#readMarks('stale_events', ids);
    const stale = eventMarks.map(({ key }) => key as EventId);
    const subjects = new Set([
      ...this.#readMarks('stale_subjects', staleSubjects).map(({ key }) => key),
      // A review may fix or repeat the remarks of any other review of its pull request.
      ...stale.flatMap((id) => (this.#hasResults(id) && getEventRow(id, tables)?.subject) || []),
    ]);
    const marks = [...eventMarks, ...this.#readMarks('stale_subjects', [...subjects])];
    const { summarized, failures } = await this.#summarize(
      new Set([...stale, ...(await this.#loadIdsWithRemarks(subjects))]),
    );
    const failed = new Set<string>(failures.map(({ event }) => event.eventId));
    const cleared = marks.filter(({ key }) => !failed.has(key));
    await journal.derive((rows) => {
      // A rebuild resets the marks, so they do not show what it changed.
      if (journal.rebuilds !== rebuilds) return [];
      // An event may have expired meanwhile.
      const isHere = ({ at, eventId }: Row<'events'>) =>
        rows.get('events', tableKey(newestFirst(at), eventId)) !== undefined;
      return [
        ...summarized.flatMap(([event, summary]) => (isHere(event) ? putSummary(event, summary, rows) : [])),
        // It may have been stale only by the mark of its subject.
        ...failures.flatMap(({ event }) => (isHere(event) ? [markStale('stale_events', event.eventId, rows)] : [])),
        ...cleared.flatMap(({ table, key }) => (table === 'stale_subjects' ? markStale('stale_lines', key, rows) : [])),
        ...cleared.flatMap(({ table, key, count }) => (rows.get(table, key) === count ? [remove(table, key)] : [])),
      ];
    });
    if (journal.rebuilds !== rebuilds) return this.#update(ids, staleSubjects);
    return { hasProgress: cleared.length > 0, failures };
  }

  #readMarks(table: StaleTable, keys: readonly string[]) {
    return keys.flatMap((key) => {
      const count = getRow(this.#parts.tables, table, key);
      return count === undefined ? [] : [{ table, key, count }];
    });
  }

  #hasResults(id: EventId): boolean {
    return listRecordPositions(id, this.#parts.tables, { types: ['done', 'dead'] }).length > 0;
  }

  async #loadIdsWithRemarks(subjects: ReadonlySet<string>): Promise<EventId[]> {
    const prefixes = [...subjects].map((subject) => tableKey(FACETS.remarks(subject), ''));
    const rows = await this.#parts.tables.beginningWith('event_index', prefixes);
    return rows.map(([key]) => key.slice(key.lastIndexOf(KEY_SEPARATOR) + 1) as EventId);
  }

  /** One at a time and by age, so that neighbours find their shared segment of the log in its cache. */
  async #summarize(ids: ReadonlySet<EventId>) {
    const { tables, runtime } = this.#parts;
    const remarks = new Map<string, ReturnType<RemarkLoader>>();
    const loadRemarks: RemarkLoader = (subject) => remarks.getOrInsertComputed(subject, this.#parts.loadRemarks);
    const events = [...ids].flatMap((id) => getEventRow(id, tables) ?? []).sort((a, b) => a.at - b.at);
    const summarized: (readonly [Row<'events'>, SummaryRows])[] = [];
    const failures: SummaryFailure[] = [];
    for (const event of events) {
      try {
        const summary = await computeSummary(event, { ...this.#parts, loadRemarks });
        const counted = isCounted(summary) ? omitTexts(summary) : undefined;
        summarized.push([event, { summary, counted, hasRemarks: summary.hasRemarks, isInert: isInert(summary) }]);
      } catch (error) {
        failures.push({ event, error });
      }
      // Cached reads do not yield to the event loop, and webhooks must not wait for a whole batch.
      if (runtime.soon !== undefined) await new Promise<void>((resolve) => runtime.soon?.(resolve));
    }
    return { summarized, failures };
  }
}
