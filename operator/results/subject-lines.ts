import { KeyedMutex } from '#lib/keyed-mutex.ts';
import type { EventId } from '#protocols/ids.ts';
import { compareKeys, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { Remembered } from '#roles/replica/queries/remembered.ts';
import { loadAllSubjectEventIds } from '#roles/replica/queries/subject-events.ts';
import { remove } from '#roles/replica/tables/projection.ts';
import { eachPage, getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { type LineList, putLine } from '#roles/replica/tables/summaries.ts';
import { type ListedLine, toListedLine } from './later-states.ts';
import { type EventSummary, toSortKey } from './summary.ts';
import type { SummaryWriterParts } from './summary-writer.ts';

/** Lines that are written at a time. */
const BATCH_SIZE = 64;
/** Lines that are read at a time. */
const PAGE_SIZE = 512;

/** The first page of each list, which every open dashboard polls. */
const POLLED = new Remembered<readonly ListedLine[], { readonly tables: Tables }>(8);

interface SummarySource {
  catchUp(): Promise<boolean>;
  getAll(ids: Iterable<EventId>): Promise<EventSummary[]>;
  scan(range: { readonly after: string }): AsyncIterable<readonly EventSummary[]>;
}

/** The stored line of each subject. Like a summary, a line is current or marked as stale (L9). */
export class SubjectLines {
  readonly #summaries: SummarySource;
  readonly #parts: SummaryWriterParts;
  readonly #mutex = new KeyedMutex();

  constructor(summaries: SummarySource, parts: SummaryWriterParts) {
    this.#summaries = summaries;
    this.#parts = parts;
  }

  /** Yields the lines that follow a key in batches, in the order of their keys: a superset of the list. */
  async *scan(list: LineList, after: string): AsyncGenerator<readonly ListedLine[]> {
    const isStored = await this.#summaries.catchUp();
    if (isStored) await Array.fromAsync(this.fill());
    const expired = await POLLED.get('expired', this.#parts, listOpenWithoutEvents);
    const rest = expired.filter(({ key }) => compareKeys(key, after) > 0);
    for await (const batch of isStored ? this.#readStored(list, after) : this.#derive(after)) {
      const due = rest.splice(0, rest.findLastIndex(({ key }) => compareKeys(key, batch.at(-1)?.key ?? '') < 0) + 1);
      yield due.length === 0 ? batch : [...batch, ...due].sort(compareLines);
    }
    yield rest;
  }

  /** Replaces the lines that are marked as stale. Yields after each batch. */
  async *fill(): AsyncGenerator<void> {
    for await (const page of eachPage(this.#parts.tables, 'stale_lines', { limit: BATCH_SIZE })) {
      // One at a time, or an older line could replace a newer one.
      yield await this.#mutex.run('', () => this.#update(page.map(([subject]) => subject)));
    }
  }

  async #update(subjects: readonly string[]): Promise<void> {
    const { journal, tables } = this.#parts;
    const { rebuilds } = journal;
    const updates: { subject: string; mark: number; line: ListedLine | undefined }[] = [];
    for (const subject of subjects) {
      // Read first, so that a summary that the line misses changes the mark.
      const mark = getRow(tables, 'stale_lines', subject);
      if (mark !== undefined) updates.push({ subject, mark, line: await this.#compute(subject) });
    }
    await journal.derive((rows) =>
      (journal.rebuilds === rebuilds ? updates : []).flatMap(({ subject, mark, line }) => [
        ...putLine(subject, line, rows),
        ...(rows.get('stale_lines', subject) === mark ? [remove('stale_lines', subject)] : []),
      ]),
    );
    // A rebuild resets the marks, so they do not show what it changed.
    if (journal.rebuilds !== rebuilds) await this.#update(subjects);
  }

  async #compute(subject: string): Promise<ListedLine | undefined> {
    const { tables } = this.#parts;
    const events = await this.#summaries.getAll(await loadAllSubjectEventIds(subject, tables));
    return events.length === 0 ? undefined : JSON.parse(JSON.stringify(toListedLine(subject, events, tables)));
  }

  async *#readStored(list: LineList, start: string): AsyncGenerator<readonly ListedLine[]> {
    const prefix = tableKey(list, '');
    for (let after: string | undefined = start; after !== undefined;) {
      const range = { prefix, after: prefix + after, limit: PAGE_SIZE };
      const read = async (tables: Tables) =>
        (await tables.range('subject_lines', range)).map(([, row]) => row as ListedLine);
      const page: readonly ListedLine[] = await (after === ''
        ? POLLED.get(list, this.#parts, read)
        : read(this.#parts.tables));
      yield page;
      after = page[PAGE_SIZE - 1]?.key;
    }
  }

  /** While many summaries are missing, as after an upgrade, a page waits only for those of its own subjects. */
  async *#derive(after: string): AsyncGenerator<readonly ListedLine[]> {
    const lines = new Map<string, ListedLine | undefined>();
    for await (const batch of this.#summaries.scan({ after })) {
      for (const summary of batch) {
        const { subject } = summary.line;
        const line = lines.get(subject) ?? (await this.#compute(subject));
        lines.set(subject, line);
        if (line?.key === toSortKey(summary)) yield [line];
      }
    }
  }
}

/** Releases up to 0.5.0 let all events of an open pull request or a firing alert expire. */
async function listOpenWithoutEvents(tables: Tables): Promise<ListedLine[]> {
  const lines: ListedLine[] = [];
  const firing = (await rangeRows(tables, 'alert_groups')).filter(([, { alerts }]) => alerts?.on.length);
  for (const [subject] of [...(await tables.range('open_pulls')), ...firing]) {
    if (tables.get('line_keys', subject) !== undefined && tables.get('stale_lines', subject) === undefined) continue;
    if ((await loadAllSubjectEventIds(subject, tables)).length === 0) lines.push(toListedLine(subject, [], tables));
  }
  return lines.sort(compareLines);
}

function compareLines(a: ListedLine, b: ListedLine): number {
  return compareKeys(a.key, b.key);
}
