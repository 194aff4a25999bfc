import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { Permission } from '#protocols/repositories/permission.ts';
import { isWrittenByPerson } from '#roles/policy/approvers.ts';
import { type EventHistoryParts, loadFacts } from '#roles/replica/queries/event-histories.ts';
import { getAuthorLookup, getPermissionLookup } from '#roles/replica/queries/permissions.ts';
import { getEventRow, loadDecidedEvents } from '#roles/replica/queries/subject-events.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

/** A comment or review, as an event reports that its own author wrote, edited or deleted it. */
export interface RecordedStatement {
  readonly event: MeshEvent;
  readonly id: string;
  readonly author: string;
  readonly body: string;
  /** Of its author. Absent if it was not looked up. */
  readonly permission?: Permission;
}

export interface RecordedStatements {
  /** Newest first. */
  readonly statements: readonly RecordedStatement[];
  /** False if events of the pull request have expired, or it is older than the mesh's first event about it. */
  readonly isComplete: boolean;
}

/** Matches the types of events about comments and reviews, whatever their action. */
const STATEMENT_TYPE = /_(?:comment|review)(?:\.|$)/;

/**
 * Returns what people have written on a pull request according to the records. Sends no request.
 * @param current the event of the task, whose records may not have arrived
 */
export async function loadRecordedStatements(
  subject: string,
  current: MeshEvent,
  parts: EventHistoryParts,
): Promise<RecordedStatements> {
  const { tables } = parts;
  const rows = (await loadDecidedEvents(subject, tables)).filter(({ eventId }) => eventId !== current.id);
  const earlier = await Promise.all(
    rows.filter(({ type }) => STATEMENT_TYPE.test(type)).map(({ eventId }) => loadEvent(eventId, parts)),
  );
  const own = current.subject === subject ? [current] : [];
  const statements = [...own, ...earlier].flatMap((event) => (event && toStatement(event, parts)) ?? []);
  // The opening event may outlive later ones as a dead letter. Requests for reviews outlive their events.
  const reviewed = Object.keys(getRow(tables, 'reviews', subject) ?? {}) as EventId[];
  const hasExpired = reviewed.some((id) => id !== current.id && getEventRow(id, tables) === undefined);
  const hasOpening = [...own, ...rows].some(({ kind }) => kind === 'pr_created');
  return { statements, isComplete: hasOpening && !hasExpired && !earlier.includes(undefined) };
}

async function loadEvent(eventId: EventId, parts: EventHistoryParts): Promise<MeshEvent | undefined> {
  const [fact] = await loadFacts(eventId, parts, { types: ['event'] });
  return fact?.record.type === 'event' ? fact.record.event : undefined;
}

function toStatement(event: MeshEvent, { tables }: EventHistoryParts): RecordedStatement | undefined {
  const statement = event.data.comment ?? event.data.review;
  if (statement === undefined || !isWrittenByPerson(event, statement)) return undefined;
  const { id, author, body } = statement;
  const lookups = [getPermissionLookup(event.id, tables), getAuthorLookup(event, tables)];
  const permission = lookups.find((lookup) => lookup?.login === author)?.permission;
  return { event, id: String(id), author, body, permission };
}
