import { KeyedMutex } from '../../../lib/keyed-mutex.ts';
import type { EventId } from '../../../protocols/ids.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { type BulkTables, KEY_SEPARATOR, newestFirst, tableKey } from '../../ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '../../replica/queries/event-histories.ts';
import { getEventRow } from '../../replica/queries/subject-events.ts';
import type { Replica } from '../../replica/replica.ts';
import { remove } from '../../replica/tables/projection.ts';
import { listRecordPositions } from '../../replica/tables/record-positions.ts';
import { getRow, type Row } from '../../replica/tables/rows.ts';
import { FACETS, putSummary, type StaleTable, type SummaryRows } from '../../replica/tables/summaries.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { loadFindings, type RemarkLoader } from './findings.ts';
import { type EventSummary, isCounted, omitTexts, summarizeEvent } from './summary.ts';
import { loadEventCost } from './summary-cost.ts';

export interface SummarySourceParts extends EventHistoryParts {
  readonly redact: Redact;
  readonly loadRemarks: RemarkLoader;
}

export interface SummaryWriterParts extends SummarySourceParts {
  readonly journal: EventHistoryParts['journal'] & Pick<Replica, 'derive'>;
  readonly tables: BulkTables;
  readonly runtime: Pick<Runtime, 'soon'>;
}

/** Computes the summary of an event from the logs, as it is stored: without undefined properties. */
export async function computeSummary(row: Row<'events'>, parts: SummarySourceParts): Promise<EventSummary> {
  const history = await loadEventHistory(row.eventId, parts);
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
   * @returns whether any had a mark
   */
  async update(ids: readonly string[], subjects: readonly string[] = []): Promise<boolean> {
    if (this.#readMarks('stale_events', ids).length + this.#readMarks('stale_subjects', subjects).length === 0)
      return false;
    await this.#mutex.run('', () => this.#update(ids, subjects));
    return true;
  }

  async #update(ids: readonly string[], staleSubjects: readonly string[]): Promise<void> {
    const { journal, tables } = this.#parts;
    // The marks are read before anything else, so a record that the summaries miss changes its mark.
    const eventMarks = this.#readMarks('stale_events', ids);
    const stale = eventMarks.map(({ key }) => key as EventId);
    const subjects = new Set([
      ...this.#readMarks('stale_subjects', staleSubjects).map(({ key }) => key),
      // A review may fix or repeat the remarks of any other review of its pull request.
      ...stale.flatMap((id) => (this.#hasResults(id) && getEventRow(id, tables)?.subject) || []),
    ]);
    const marks = [...eventMarks, ...this.#readMarks('stale_subjects', [...subjects])];
    const summarized = await this.#summarize(new Set([...stale, ...(await this.#loadIdsWithRemarks(subjects))]));
    await journal.derive((rows) => [
      ...summarized
        // An event may have expired meanwhile.
        .filter(([{ at, eventId }]) => rows.get('events', tableKey(newestFirst(at), eventId)) !== undefined)
        .flatMap(([event, summary]) => putSummary(event, summary, rows)),
      ...marks.flatMap(({ table, key, count }) => (rows.get(table, key) === count ? [remove(table, key)] : [])),
    ]);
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

  /** One at a time and by age: neighbours share segments of the log, and concurrent reads would all miss its cache. */
  async #summarize(ids: ReadonlySet<EventId>): Promise<(readonly [Row<'events'>, SummaryRows])[]> {
    const { tables, runtime } = this.#parts;
    const remarks = new Map<string, ReturnType<RemarkLoader>>();
    const loadRemarks: RemarkLoader = (subject) => remarks.getOrInsertComputed(subject, this.#parts.loadRemarks);
    const events = [...ids].flatMap((id) => getEventRow(id, tables) ?? []).sort((a, b) => a.at - b.at);
    const summarized: (readonly [Row<'events'>, SummaryRows])[] = [];
    for (const event of events) {
      const summary = await computeSummary(event, { ...this.#parts, loadRemarks });
      const counted = isCounted(summary) ? omitTexts(summary) : undefined;
      summarized.push([event, { summary, counted, hasRemarks: summary.hasRemarks }]);
      // Cached reads do not yield to the event loop, and webhooks must not wait for a whole batch.
      if (runtime.soon !== undefined) await new Promise<void>((resolve) => runtime.soon?.(resolve));
    }
    return summarized;
  }
}
