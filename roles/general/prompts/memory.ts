import { type EventId, generalOfSlot, type SlotId } from '../../../protocols/ids.ts';
import { askingOrgOf } from '../../../protocols/lent-work.ts';
import type { Answer } from '../../../protocols/result.ts';
import type { Journal } from '../../ports/journal.ts';
import type { Tables } from '../../ports/tables.ts';
import { loadFacts } from '../../replica/queries/event-histories.ts';
import { decidedIdsOf, lineOf } from '../../replica/queries/subject-events.ts';
import type { Row } from '../../replica/tables/rows.ts';

/** An earlier answer of the same general about the same subject. */
export interface Remembered {
  readonly eventId: EventId;
  readonly kind: string;
  /** Wall-clock milliseconds. */
  readonly at: number;
  readonly summary: string;
  readonly findings: readonly string[];
}

export interface MemoryParts {
  readonly journal: Journal;
  readonly tables: Tables;
}

/** The current task: its own answer is not an earlier one. */
export interface Work {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly subject: string;
}

/** An answer to another event of the subject. */
export interface EarlierAnswer {
  readonly line: Row<'events'>;
  readonly slot: SlotId;
  readonly answer: Answer;
}

const MOST_REMEMBERED = 3;
const SUMMARY_CHARS = 1_000;

/**
 * Returns the newest answers of a general to other events of a subject, oldest first. They are records, so every node
 * has them.
 */
export async function remember(of: Work, parts: MemoryParts): Promise<readonly Remembered[]> {
  const found: Remembered[] = [];
  for await (const { line, answer } of earlierAnswers(of, parts)) {
    const { eventId, kind, at } = line;
    const titles = answer.findings.map(({ severity, title }) => `${severity}: ${title}`);
    found.unshift({
      eventId,
      kind,
      at,
      summary: answer.summary.slice(0, SUMMARY_CHARS),
      findings: titles.slice(0, 10),
    });
    if (found.length === MOST_REMEMBERED) break;
  }
  return found;
}

/**
 * Yields earlier answers, newest first. One general has several slots: a broadcast names its cluster, other strategies
 * do not.
 */
export async function* earlierAnswers(of: Work, parts: MemoryParts): AsyncGenerator<EarlierAnswer> {
  const general = generalOfSlot(of.slot);
  // Callers stop after a few, so lines are read one by one.
  for (const id of await decidedIdsOf(of.subject, parts.tables)) {
    const line = lineOf(id, parts.tables);
    if (line === undefined) continue;
    // A repository could have a name that makes its subjects look like those of another org.
    const isOfSameOrg = askingOrgOf(line.eventId) === askingOrgOf(of.eventId);
    if (line.eventId === of.eventId || !isOfSameOrg) continue;
    for (const { record } of await loadFacts(line.eventId, parts, { types: ['done'] })) {
      // An answer to another org is encrypted.
      if (record.type !== 'done' || record.result.sealed !== undefined) continue;
      if (generalOfSlot(record.slot) !== general) continue;
      yield { line, slot: record.slot, answer: record.result.answer };
    }
  }
}
