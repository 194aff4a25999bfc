import { hasTrait } from '#protocols/generals.ts';
import { type EventId, generalOfSlot, type SlotId } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { parseRequestingOrg } from '#protocols/orgs/lent-work.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Answer, Result } from '#protocols/work/result.ts';
import { type EventHistoryParts, loadFacts } from '#roles/replica/queries/event-histories.ts';
import { getEventRow, loadDecidedEventIds } from '#roles/replica/queries/subject-events.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

/** An earlier answer of the same general about the same subject. */
export interface MemoryEntry {
  readonly eventId: EventId;
  readonly kind: string;
  /** Wall-clock milliseconds. */
  readonly at: number;
  readonly summary: string;
  readonly findings: readonly string[];
}

/** The current task: its own answer is not an earlier one. */
export interface CurrentTask {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly subject: string;
}

/** An answer to another event of the subject. */
export interface EarlierAnswer {
  readonly line: Row<'events'>;
  readonly slot: SlotId;
  readonly isFromLeads?: true;
  readonly answer: Answer;
  readonly engine: Result['engine'];
  readonly codeFrom?: Result['codeFrom'];
  readonly explained?: Result['explained'];
}

const MAX_MEMORY_ENTRIES = 3;
const MAX_SUMMARY_CHARS = 1_000;

/**
 * Returns the newest answers of a general to other events of a subject, oldest first. They are records, so every node
 * has them.
 * @param task has the type of its event, because a task can start before that event's record has reached this node
 */
export async function loadMemory(
  task: CurrentTask & { readonly type: string },
  parts: EventHistoryParts,
): Promise<readonly MemoryEntry[]> {
  // An investigation recalls endings instead, which have no replaced diagnosis and none of another environment.
  if (isMonitoringAlert(task) && hasTrait(generalOfSlot(task.slot), 'investigates-alerts')) return [];
  const entries: MemoryEntry[] = [];
  for await (const { line, answer, engine, isFromLeads } of readEarlierAnswers(task, parts)) {
    if (isAboutOtherAlerts(line.eventId, task.eventId, parts)) continue;
    // The model gets current leads, and must be free to repeat them.
    if (isFromLeads) continue;
    // A note that the task was skipped is no answer.
    if (!getAnswerer({ engine }).judges && answer.findings.length === 0) continue;
    const { eventId, kind, at } = line;
    const titles = answer.findings.map(({ severity, title }) => `${severity}: ${title}`);
    entries.unshift({
      eventId,
      kind,
      at,
      summary: answer.summary.slice(0, MAX_SUMMARY_CHARS),
      findings: titles.slice(0, 10),
    });
    if (entries.length === MAX_MEMORY_ENTRIES) break;
  }
  return entries;
}

/** The subject of an alert is its group, which unrelated alerts may share. */
function isAboutOtherAlerts(earlier: EventId, current: EventId, { tables }: EventHistoryParts): boolean {
  const [theirs, ours] = [earlier, current].map(
    (id) => getRow(tables, 'alert_decisions', id)?.keys.filter((key) => key.startsWith('alert:')) ?? [],
  );
  return Boolean(theirs?.length && ours?.length && !ours.some((key) => theirs.includes(key)));
}

/**
 * Yields earlier answers, newest first. One general has several slots: a broadcast names its cluster, other strategies
 * do not.
 */
export async function* readEarlierAnswers(task: CurrentTask, parts: EventHistoryParts): AsyncGenerator<EarlierAnswer> {
  const general = generalOfSlot(task.slot);
  // Callers stop after a few, so rows are read one by one.
  for (const id of await loadDecidedEventIds(task.subject, parts.tables)) {
    const line = getEventRow(id, parts.tables);
    if (line === undefined) continue;
    // A repository could have a name that makes its subjects look like those of another org.
    const isSameOrg = parseRequestingOrg(line.eventId) === parseRequestingOrg(task.eventId);
    if (line.eventId === task.eventId || !isSameOrg) continue;
    for (const { record } of await loadFacts(line.eventId, parts, { types: ['done'] })) {
      // An answer to another org is encrypted.
      if (record.type !== 'done' || record.result.sealed !== undefined) continue;
      if (generalOfSlot(record.slot) !== general) continue;
      const { answer, engine, codeFrom, explained, isFromLeads } = record.result;
      yield { line, slot: record.slot, answer, engine, codeFrom, explained, isFromLeads };
    }
  }
}
