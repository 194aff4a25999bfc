import type { EventId, SlotId } from '#protocols/ids.ts';
import type { Candidate } from '#protocols/records/record.ts';
import type { Priority } from '#protocols/work/dispatch.ts';
import type { HeadState } from '../../policy/supersede.ts';
import type { TaskNeeds } from '../routing/needs.ts';
import type { Assignment } from './offer-sender.ts';
import type { TaskDeadlines, TaskState } from './state.ts';

/** One task of an event that this node owns. */
export interface TaskEntry {
  readonly key: string;
  readonly slot: SlotId;
  readonly cluster: string | undefined;
  /** Set if only the newest event of its kind counts (W2). */
  readonly head: HeadState | undefined;
  readonly repository: string;
  readonly priority: Priority;
  needs: TaskNeeds | undefined;
  /** The nodes that the decision considered, also those that it did not rank because they were full or unavailable. */
  candidates: readonly Candidate[];
  /** Monotonic time since which no node has held the task. Unsuccessful offers do not reset it. */
  since: number;
  assignment: Assignment;
  state: TaskState;
  /** The node that holds the task waits for something and has room for other tasks meanwhile. */
  isParked: boolean;
}

/** What the scheduler needs to know about a task besides its records. */
export interface TaskTerms {
  readonly head?: HeadState;
  readonly repository?: string;
  /** Absent until the event itself has arrived. */
  readonly needs?: TaskNeeds;
  /** Monotonic deadlines for retries; called only for a new task. */
  readonly deadlines: () => TaskDeadlines;
}

export function taskKey(eventId: EventId, slot: SlotId): string {
  return `${eventId}\u0000${slot}`;
}
