import type { SlotId } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { PHASE_BY_OUTCOME, type RunPhase } from '#protocols/work/run.ts';
import type { RecordedTaskState } from '../tables/event-history.ts';

/**
 * State of a session, the work of one general on one event:
 * - running: an execution began, or continues after a pause, a wait or a restart
 * - failed: the execution failed, and another may follow
 * - paused, cancelled: by a person
 * - done: the general has a result
 */
export const SESSION_STATES = ['running', 'failed', 'paused', 'cancelled', 'done'] as const;
type SessionState = (typeof SESSION_STATES)[number];

/** States that a record puts tasks, sessions and runs in. */
export interface Transitions {
  readonly tasks?: readonly RecordedTaskState[];
  readonly session?: SessionState;
  readonly run?: RunPhase;
}

/** What was known when the record was written. */
export interface PriorState {
  /** Slots in earlier decisions about the event. */
  readonly slots?: ReadonlySet<SlotId>;
  /** The slot has a run that has not ended. */
  readonly hasRun?: boolean;
}

/** A task that had ended elsewhere leaves the inbox of its node with such a failure. */
const ENDED_ELSEWHERE_CODES: readonly string[] = ['superseded', 'session-cancelled'];

export function deriveTransitions(record: MeshRecord, { slots, hasRun = false }: PriorState = {}): Transitions {
  switch (record.type) {
    case 'distribution':
      return { tasks: record.slots.filter(({ slot }) => !slots?.has(slot)).map(() => 'offered') };
    case 'accepted':
      return record.attempt === undefined
        ? { tasks: ['accepted'] }
        : { tasks: ['accepted', 'running'], session: 'running' };
    case 'started':
      return { tasks: ['running'], session: 'running' };
    case 'failed':
      return ENDED_ELSEWHERE_CODES.includes(record.code) ? {} : { tasks: ['failed'], session: 'failed' };
    case 'done':
      return { tasks: ['done'], session: 'done' };
    case 'handed-back':
    case 'retried':
      return { tasks: ['offered'] };
    case 'superseded':
    case 'dead':
      return { tasks: [record.type] };
    case 'session':
      return record.resumed > 0 && record.endedAt === undefined ? { session: 'running' } : {};
    case 'session-order':
      if (record.order === 'pause') return { session: 'paused', ...(hasRun && { run: 'Suspended' }) };
      return record.order === 'cancel' ? { session: 'cancelled' } : {};
    case 'run-requested':
      return { run: 'Locked' };
    case 'run-admitted':
      return record.lost === undefined ? { run: 'Pending' } : {};
    case 'run-begun':
      return { run: 'Running' };
    case 'run-ended':
      return { run: PHASE_BY_OUTCOME[record.outcome] };
    case 'event':
    case 'dropped':
    case 'intended':
    case 'effect':
    case 'settled':
    case 'usage':
    case 'usage-totals':
    case 'outcomes':
    case 'lesson':
    case 'action':
    case 'conversation':
    case 'code-generation':
    case 'approval-asked':
    case 'asked':
    case 'approval':
    case 'override':
    case 'kept':
    case 'card':
    case 'general-status':
    case 'node-forgotten':
      return {};
  }
}
