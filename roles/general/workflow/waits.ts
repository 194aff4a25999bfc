import type { EventId, TaskId } from '#protocols/ids.ts';
import type { MeshRecord, RecordType } from '#protocols/records/record.ts';
import { isQuestionSubject } from '#protocols/work/question.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { countEventRecords, listRecordPositions } from '../../replica/tables/record-positions.ts';
import { getRow } from '../../replica/tables/rows.ts';

/** The children of a task that had not ended when it was parked. */
export interface AwaitedChildren {
  /** `records`: how many records about the event the task has seen. */
  readonly events: readonly { readonly id: EventId; readonly records: number }[];
  /** Wall clock at which the task continues without them. */
  readonly until: number;
}

export interface WaitParts {
  readonly runtime: Pick<Runtime, 'wall'>;
  readonly tables: Pick<Tables, 'get'>;
  /** Whether the partner org has decided about the task. Default: yes. */
  readonly isDecided?: (task: TaskId) => boolean;
}

/** When a parked task resumes. Resuming too early is harmless: the step runs again, and waits again. */
export interface WaitRule {
  /** Returns the task, or the subject of the tasks, that a committed record wakes. */
  readonly wakes?: (record: MeshRecord) => TaskId | { readonly subject: string } | undefined;
  /** Polled with each heartbeat, and when the task is parked. */
  readonly isOver?: (task: TaskId, parts: WaitParts, awaited?: AwaitedChildren) => boolean;
  /** Whether a committed record is a reason to poll at once. */
  readonly isNews?: (record: MeshRecord) => boolean;
}

export type WaitKind = 'pause' | 'approval' | 'partner' | 'run' | 'children';

/** Parks the task, possibly for days and without holding a worker. When it resumes, the same step runs again. */
export interface Wait {
  readonly wait: WaitKind;
  readonly awaited?: AwaitedChildren;
}

const TASK_ENDS: readonly RecordType[] = ['done', 'dead', 'superseded'];

/** No task resumes while an operator has paused its session, whatever it waits for. */
export const WAITS: Readonly<Record<WaitKind, WaitRule>> = {
  pause: { isOver: () => true },
  approval: {
    wakes: (record) => {
      // The owner's decision to start a development may arrive after the offer that follows from it.
      const startsDevelopment = record.type === 'distribution' && record.development !== undefined;
      return record.type === 'approval' || startsDevelopment ? { subject: record.subject } : undefined;
    },
  },
  // No record here shows what happens in another org.
  partner: { isOver: (task, { isDecided }) => isDecided?.(task) ?? true },
  run: {
    wakes: (record) => (record.type === 'run-ended' ? { eventId: record.eventId, slot: record.slot } : undefined),
    isNews: (record) => record.type === 'run-admitted',
    // The row of a replicated record may appear a little later than its commit.
    isOver: ({ eventId, slot }, { tables }) => {
      const row = getRow(tables, 'runs', tableKey(eventId, slot));
      return row?.ended !== undefined || (row?.requested !== undefined && row.interrupted !== undefined);
    },
  },
  children: {
    isNews: (record) => 'eventId' in record && isQuestionSubject(record.eventId ?? ''),
    // If another node has completed the task in the meantime, its questions never start.
    isOver: ({ eventId, slot }, parts, awaited) =>
      awaited === undefined ||
      haveChildrenEnded(awaited, parts) ||
      listRecordPositions(eventId, parts.tables, { types: ['done'], slot }).length > 0,
  },
};

/**
 * Waits for all, because a session that resumes often without progress counts as crashing. An end counts only with the
 * distribution behind it, which may come later: so a task that has seen the end resumes again only after more records.
 */
function haveChildrenEnded({ events, until }: AwaitedChildren, { tables, runtime }: WaitParts): boolean {
  if (runtime.wall() >= until) return true;
  const hasEnds = events.every(({ id }) => listRecordPositions(id, tables, { types: TASK_ENDS }).length > 0);
  return hasEnds && events.some(({ id, records }) => countEventRecords(id, tables) > records);
}

export function isWait(value: unknown): value is Wait {
  return typeof value === 'object' && value !== null && 'wait' in value;
}
