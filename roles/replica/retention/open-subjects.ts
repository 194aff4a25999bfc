// A pull request may stay open, and an alert may fire, for longer than the retention. The few events that its state is
// derived from are then carried above the floor like dead letters, so that every view and every node still reads them.

import type { EventId } from '#protocols/ids.ts';
import type { RecordType } from '#protocols/records/record.ts';
import { getEventRow } from '../queries/subject-events.ts';
import { type ClosedParts, findStoredPositions } from '../tables/closed.ts';
import { getKeptCopies } from '../tables/kept.ts';
import type { Projection } from '../tables/projection.ts';
import { listRecordPositions } from '../tables/record-positions.ts';
import { getRow } from '../tables/rows.ts';

/** `subjects` applies to pull requests and to alerts separately; the others apply to each subject. */
export const CARRIED_LIMITS = { subjects: 5_000, events: 100, actions: 1_000 } as const;

/** What happened and what came of it. A copy of `accepted` could make a node that has forgotten the task run it again. */
export const CARRIED_TYPES: ReadonlySet<RecordType> = new Set([
  'event',
  'distribution',
  'done',
  'superseded',
  'dead',
  'retried',
  'dropped',
  'session-order',
  'intended',
  'effect',
  'settled',
]);

export interface OpenSubjects {
  /** The events to carry, each with its subject. */
  readonly events: ReadonlyMap<string, string>;
  readonly subjects: ReadonlySet<string>;
  /** Subjects with an event that has a copy, which lasts for one more retention after the subject has closed. */
  readonly copied: ReadonlySet<string>;
}

interface OpenSubjectsParts extends ClosedParts {
  /** Whether this node writes `kept` records. */
  readonly writesCopies: boolean;
  readonly projections: readonly Projection[];
}

/** Wall-clock milliseconds. */
interface Ages {
  readonly cutoff: number;
  /** A copy from before this time should have been dropped long ago. */
  readonly overdueAt: number;
}

export async function findOpenSubjects({ cutoff, overdueAt }: Ages, parts: OpenSubjectsParts): Promise<OpenSubjects> {
  const { writesCopies, projections, tables } = parts;
  const events = new Map<string, string>();
  const subjects = new Set<string>();
  const copied = new Set<string>();
  if (!writesCopies) return { events, subjects, copied };
  for (const { listOpenSubjects } of projections) {
    for await (const { subject, eventIds } of listOpenSubjects?.(tables, cutoff) ?? []) {
      subjects.add(subject);
      for (const eventId of eventIds) if (isWhole(eventId, parts)) events.set(eventId, subject);
    }
  }
  for (const [eventId] of await tables.range('kept_events')) {
    const row = getEventRow(eventId as EventId, tables);
    if (row === undefined) continue;
    const { subject } = row;
    copied.add(subject);
    // Floors that wait for each other must not wait for ever.
    const copies = listRecordPositions(row.eventId, tables, { types: ['event'] }).flatMap((position) =>
      getKeptCopies(position, tables),
    );
    if (copies.every(({ at }) => at <= overdueAt)) continue;
    // The event that closed a subject must outlast the copies of earlier ones, or the subject would look open again.
    const newest = getRow(tables, 'pulls', subject) ?? getRow(tables, 'alert_groups', subject);
    if (newest !== undefined && newest.eventId !== eventId) events.set(newest.eventId, subject);
  }
  return { events, subjects, copied };
}

/** A node that was offline may have missed the end of a subject. Its peers have then dropped their records of the event. */
function isWhole(eventId: EventId, parts: ClosedParts): boolean {
  const positions = listRecordPositions(eventId, parts.tables, { types: [...CARRIED_TYPES] });
  return positions.every((position) => findStoredPositions([position], parts).length > 0);
}
