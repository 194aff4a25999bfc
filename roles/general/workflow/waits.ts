import type { EventId, SlotId } from '../../../protocols/ids.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import { type Tables, tableKey } from '../../ports/tables.ts';
import { getRow } from '../../replica/tables/rows.ts';

interface TaskRef {
  readonly eventId: EventId;
  readonly slot: SlotId;
}

export interface WaitParts {
  readonly tables: Pick<Tables, 'get'>;
  /** Whether the partner org has decided about the task. Default: yes. */
  readonly isDecided?: ((task: TaskRef) => boolean) | undefined;
}

/** When a parked task resumes. Resuming too early is harmless: the step runs again, and waits again. */
export interface WaitRule {
  /** Returns the task, or the subject of the tasks, that a committed record wakes. */
  readonly wakes?: (record: MeshRecord) => TaskRef | { readonly subject: string } | undefined;
  /** Polled with each heartbeat, and when the task is parked. */
  readonly isOver?: (task: TaskRef, parts: WaitParts) => boolean;
}

export type WaitKind = 'pause' | 'approval' | 'partner' | 'run';

/** Parks the task, possibly for days and without holding a worker. When it resumes, the same step runs again. */
export interface Wait {
  readonly wait: WaitKind;
}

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
    // The row of a replicated record may appear a little later than its commit.
    isOver: ({ eventId, slot }, { tables }) => getRow(tables, 'runs', tableKey(eventId, slot))?.ended !== undefined,
  },
};

export function isWait(value: unknown): value is Wait {
  return typeof value === 'object' && value !== null && 'wait' in value;
}
