import { findTerms, type Term } from '#protocols/display/search.ts';
import { compareText, type EventId } from '#protocols/ids.ts';
import { isListedAsKind } from '#protocols/work/thread-command.ts';
import { type BulkTables, newestFirst, tableKey } from '#roles/ports/store/tables.ts';
import { loadStaleKeys } from '#roles/replica/queries/stale-summaries.ts';
import { loadDecidedEventIds } from '#roles/replica/queries/subject-events.ts';
import { createRepositoryMatcher, resolveKnownSubject } from '#roles/replica/tables/repository-names.ts';
import { eachPage, eachRow, getRow, type Row } from '#roles/replica/tables/rows.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { type CandidateFilter, isSelective, iterateCandidates } from '../events/candidates.ts';
import type { KeyedItem } from '../paging.ts';
import { SubjectLines } from './subject-lines.ts';
import { type EventSummary, isCounted, omitTexts } from './summary.ts';
import { type SummaryFailure, type SummaryUpdate, SummaryWriter, type SummaryWriterParts } from './summary-writer.ts';

export interface SummaryRange extends CandidateFilter {
  /** Only events that follow this sort key. */
  readonly after?: string;
  readonly since?: number;
  readonly until?: number;
  /** Only the events that count for a figure, and without their texts. */
  readonly isCountedOnly?: boolean;
}

/** Events summarised in one write. */
const BATCH_SIZE = 64;
/** Stored summaries read at a time. */
const PAGE_SIZE = 256;

/**
 * Reads the stored summaries of events. A query first updates the stale ones that it needs, so its result reflects
 * every record that was committed before it. It fails only if a summary that it needs cannot be computed.
 */
export class Summaries {
  readonly lines: SubjectLines;
  readonly #tables: BulkTables;
  readonly #redact: Redact;
  readonly #writer: SummaryWriter;

  constructor(parts: SummaryWriterParts) {
    this.#tables = parts.tables;
    this.#redact = parts.redact;
    this.#writer = new SummaryWriter(parts);
    this.lines = new SubjectLines(this, parts);
  }

  /** Yields summaries in batches, newest first: a superset of those that match the filter. */
  async *scan(range: SummaryRange = {}): AsyncGenerator<readonly EventSummary[]> {
    const { after = '', since = 0, isCountedOnly = false } = range;
    const isStored = (isCountedOnly || !isSelective(range)) && (await this.catchUp());
    const batches = isStored
      ? this.#readStored(isCountedOnly ? 'counted_summaries' : 'summaries', after)
      : this.#readEach(iterateCandidates(range, after, this.#tables), range);
    for await (const batch of batches) {
      const recent = batch.filter(({ line }) => line.at >= since);
      yield isCountedOnly && !isStored ? recent.filter(isCounted).map(omitTexts) : recent;
      if (recent.length < batch.length) return;
    }
  }

  /** Returns the events since a time that count for a figure, newest first and without their texts. May include other repositories. */
  async counted(since: number, repository?: string): Promise<EventSummary[]> {
    return (await Array.fromAsync(this.scan({ since, repository, isCountedOnly: true }))).flat();
  }

  /** Returns the summaries of those events that are here, newest first. */
  async getAll(ids: Iterable<EventId>): Promise<EventSummary[]> {
    const { summaries, failures } = await this.#load(ids);
    if (failures[0] !== undefined) throw failures[0].error;
    return summaries;
  }

  async #load(ids: Iterable<EventId>): Promise<{ summaries: EventSummary[]; failures: SummaryFailure[] }> {
    const distinct = [...new Set(ids)];
    const updates = await Array.fromAsync(this.#updateAll(distinct, []));
    // Any other event of a subject may have changed its remarks.
    const places = distinct.flatMap((id) => getRow(this.#tables, 'summarized', id) ?? []);
    for (const subject of new Set(places.flatMap(({ hasRemarks, subject }) => (hasRemarks ? [subject] : [])))) {
      const related = await loadDecidedEventIds(subject, this.#tables, Number.POSITIVE_INFINITY);
      updates.push(...(await Array.fromAsync(this.#updateAll(related, [subject]))));
    }
    const failed = new Map(updates.flatMap(({ failures }) => failures).map((each) => [each.event.eventId, each]));
    return {
      summaries: distinct.flatMap((id) => (failed.has(id) ? [] : (this.#get(id) ?? []))).sort(compareSummaries),
      failures: distinct.flatMap((id) => failed.get(id) ?? []),
    };
  }

  /**
   * Returns the terms that an event has, or none if they are fewer than `least`. The text is masked again, because the
   * node may know more secrets now, and a search would reveal them letter by letter.
   */
  findTerms(text: string, kinds: readonly string[], terms: readonly Term[], least = 1): readonly Term[] {
    const found = findTerms(terms, text, kinds);
    if (found.length === 0 || found.length < least) return [];
    const masked = this.#redact(text);
    return masked === text ? found : findTerms(found, masked, kinds);
  }

  /**
   * Updates stale summaries, the newest first if there are many, and then stale lines.
   * Yields after each batch; some may remain at the end.
   * @throws after all batches, if a summary could not be computed
   */
  async *fill(): AsyncGenerator<void> {
    const isBehind = async () => !(await loadStaleKeys('stale_events', this.#tables)).isAll;
    for await (const ids of (await isBehind()) ? batchIds(eachRow(this.#tables, 'events')) : []) {
      if (!(await this.#writer.update(ids)).hasProgress) continue;
      yield;
      if (!(await isBehind())) break;
    }
    const [events, subjects] = await this.#loadStale();
    let failure: SummaryFailure | undefined;
    for await (const { hasProgress, failures } of this.#updateAll(events.keys, subjects.keys)) {
      failure ??= failures[0];
      if (hasProgress) yield;
    }
    if (failure !== undefined) throw failure.error;
    yield* this.lines.fill();
  }

  /** Updates all stale summaries, unless there are too many. Returns whether all are current. */
  async catchUp(): Promise<boolean> {
    const [events, subjects] = await this.#loadStale();
    if (!events.isAll || !subjects.isAll) return false;
    const updates = await Array.fromAsync(this.#updateAll(events.keys, subjects.keys));
    return updates.every(({ failures }) => failures.length === 0);
  }

  #loadStale() {
    return Promise.all([loadStaleKeys('stale_events', this.#tables), loadStaleKeys('stale_subjects', this.#tables)]);
  }

  async *#updateAll(ids: readonly string[], subjects: readonly string[]): AsyncGenerator<SummaryUpdate> {
    for (let from = 0; from < Math.max(ids.length, subjects.length); from += BATCH_SIZE) {
      const to = from + BATCH_SIZE;
      yield await this.#writer.update(ids.slice(from, to), subjects.slice(from, to));
    }
  }

  async *#readStored(table: 'summaries' | 'counted_summaries', after: string): AsyncGenerator<EventSummary[]> {
    for await (const page of eachPage(this.#tables, table, { after, limit: PAGE_SIZE }))
      yield page.map(([, summary]) => summary as EventSummary);
  }

  async *#readEach(rows: AsyncIterable<KeyedItem<Row<'events'>>>, range: SummaryRange): AsyncGenerator<EventSummary[]> {
    for await (const ids of batchIds(rows)) {
      const { summaries, failures } = await this.#load(ids);
      const needed = failures.find(({ event }) => this.#isInRange(event, range));
      // A page may be full before it reaches the event that failed.
      yield needed === undefined ? summaries : summaries.filter(({ line }) => line.at > needed.event.at);
      if (needed !== undefined) throw needed.error;
    }
  }

  #isInRange(event: Row<'events'>, { since = 0, until, kind, subject, repository }: SummaryRange): boolean {
    return (
      event.at >= since &&
      (until === undefined || event.at < until) &&
      (kind === undefined || isListedAsKind(event, kind)) &&
      (subject === undefined || event.subject === resolveKnownSubject(subject, this.#tables)) &&
      createRepositoryMatcher(repository, this.#tables)(event)
    );
  }

  #get(id: EventId): EventSummary | undefined {
    const place = getRow(this.#tables, 'summarized', id);
    return place && (this.#tables.get('summaries', tableKey(newestFirst(place.at), id)) as EventSummary | undefined);
  }
}

async function* batchIds(rows: AsyncIterable<KeyedItem<Row<'events'>>>): AsyncGenerator<EventId[]> {
  const ids: EventId[] = [];
  for await (const [, { eventId }] of rows) if (ids.push(eventId) === BATCH_SIZE) yield ids.splice(0);
  if (ids.length > 0) yield ids;
}

function compareSummaries({ line: a }: EventSummary, { line: b }: EventSummary): number {
  return b.at - a.at || compareText(a.eventId, b.eventId);
}
