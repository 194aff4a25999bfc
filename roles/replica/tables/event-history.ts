import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId, PeerId, Position, SlotId } from '#protocols/ids.ts';
import type {
  DistributionRecord,
  EffectRecord,
  Failure,
  MeshRecord,
  RecordType,
  SlotPlan,
} from '#protocols/records/record.ts';
import type { Result } from '#protocols/work/result.ts';
import type { TASK_STATES } from '#protocols/work/task-states.ts';

/**
 * A record about an event. Records come from many logs in any order, and some of them twice. So a history is a set of
 * facts, and every query folds the whole set: the order of arrival never changes a result.
 */
export interface Fact {
  readonly position: Position;
  readonly record: MeshRecord;
}

export type FactOf<T extends RecordType> = { position: Position; record: Extract<MeshRecord, { type: T }> };

export function filterByType<T extends RecordType>(facts: readonly Fact[], type: T): FactOf<T>[] {
  return facts.filter((fact): fact is FactOf<T> => fact.record.type === type);
}

/**
 * Progress of a task:
 * - offered: decided, but nobody has taken the task
 * - accepted: in a general's inbox
 * - running: an execution has begun
 * - failed: the last execution failed, and another may follow
 * - done: an execution succeeded
 * - superseded: a newer event made the task obsolete
 * - dead: failed permanently
 */
export type RecordedTaskState = (typeof TASK_STATES)[number];

export interface Attempt {
  readonly number: number;
  readonly by: PeerId;
  readonly startedAt: number;
  readonly failed?: Failure & { readonly at: number };
}

/** An effect outside the mesh, combined from the records of all nodes. */
export interface EffectHistory extends Pick<EffectRecord, 'key' | 'kind' | 'target'> {
  /** Nodes that were about to perform it, once for each time. */
  readonly intended: readonly { readonly by: PeerId; readonly at: number }[];
  /** The latest report of it; absent while no node has seen it in place. */
  readonly done?: { readonly by: PeerId; readonly at: number; readonly ref: EffectRecord['ref'] };
  /** Number of duplicates that were removed. */
  readonly removed: number;
}

/** The work for one slot of one event. */
export interface Task {
  readonly slot: SlotId;
  readonly general: string;
  readonly cluster?: string;
  readonly plan: SlotPlan;
  readonly state: RecordedTaskState;
  /** Open, and paused by a person. Orders are no facts of the event, so only `withPauses` sets it. */
  readonly isPaused?: true;
  /** Its node is offline. That is in no record either, so only `loadEventHistory` sets it. */
  readonly isOffline?: true;
  /** The last acceptance that was not handed back. */
  readonly accepted?: { readonly by: PeerId; readonly at: number };
  /** Nodes that accepted the task and shut down before starting it (W8), once for each time. */
  readonly handedBack: readonly PeerId[];
  readonly attempts: readonly Attempt[];
  readonly effects: readonly EffectHistory[];
  readonly done?: { readonly by: PeerId; readonly at: number; readonly result: Result };
  readonly superseded?: { readonly by: EventId; readonly at: number };
  /** `dropped`: an operator removed it from the list. */
  readonly dead?: { readonly at: number; readonly reason: string; readonly dropped: boolean };
  /** How often an operator retried the task. */
  readonly round: number;
  /** The latest retry: when it happened, and how many executions had begun by then. */
  readonly retried?: { readonly at: number; readonly attempts: number };
}

export type EventOutcome = Extract<MeshRecord, { type: 'settled' }>['outcome'];

export interface EventHistory {
  readonly eventId: EventId;
  /** The copy that counts: the one with the lowest position (I2). */
  readonly event?: MeshEvent;
  readonly position?: Position;
  readonly receivedAt?: number;
  /** Identifies what happened, whichever webhook reported it. */
  readonly act?: string;
  /** Set by `withCommand`. `by` is empty if the person is not known. */
  readonly command?: { readonly name: string; readonly by: string };
  /** The latest decision. */
  readonly distribution?: DistributionRecord;
  readonly distributedBy?: PeerId;
  readonly tasks: readonly Task[];
  /** Effects for all tasks together, or for the event itself. Absent: none. */
  readonly effects?: readonly EffectHistory[];
  readonly settled?: { readonly at: number; readonly outcome: EventOutcome };
  readonly settledBy?: PeerId;
  /** How often operators retried slots of the event, summed over all slots. */
  readonly retries: number;
}

/** Returns the event that a record is about, or undefined for records about nodes and generals. */
export function getRecordEventId(record: MeshRecord): EventId | undefined {
  switch (record.type) {
    case 'event':
      return record.event.id;
    case 'distribution':
    case 'accepted':
    case 'started':
    case 'done':
    case 'failed':
    case 'handed-back':
    case 'superseded':
    case 'dead':
    case 'retried':
    case 'dropped':
    case 'intended':
    case 'effect':
    case 'run-requested':
    case 'run-admitted':
    case 'run-begun':
    case 'run-ended':
    case 'asked':
    case 'settled':
      return record.eventId;
    // Checkpoints are large, and only the newest counts. So they are found through the table `sessions` and are not
    // part of the history.
    case 'session':
    // Side reports of agents, and people's orders to them, have their own tables.
    case 'usage':
    case 'usage-totals':
    case 'outcomes':
    case 'lesson':
    case 'action':
    case 'conversation':
    case 'code-generation':
    case 'approval-asked':
    case 'approval':
    case 'override':
    case 'session-order':
    // A copy counts at the position of its original.
    case 'kept':
    case 'card':
    case 'general-status':
    case 'node-forgotten':
      return undefined;
  }
}

/**
 * Returns the outcome of an event whose tasks have all ended. An event that a rule dropped has no tasks, and superseded
 * work is done for the newer event: in both cases nothing is left undone.
 */
export function combineTaskOutcomes(tasks: readonly Task[]): EventOutcome {
  const done = tasks.filter(({ state }) => state === 'done' || state === 'superseded').length;
  if (done === tasks.length) return 'done';
  return done === 0 ? 'dead' : 'partly';
}

/** True if nothing more will happen to the task. */
export function isEnded(task: Task): boolean {
  return task.state === 'done' || task.state === 'superseded' || task.state === 'dead';
}

/** Returns the node that has the task, or had it last. */
export function findLastNode({ state, done, attempts, accepted }: Task): PeerId | undefined {
  return state === 'accepted' ? accepted?.by : (done?.by ?? attempts.at(-1)?.by ?? accepted?.by);
}

/** Returns the node that has accepted a task or runs it. */
export function findActiveNode(task: Task): PeerId | undefined {
  return task.state === 'accepted' || task.state === 'running' ? findLastNode(task) : undefined;
}

/** Returns the latest failure. Failures from before an operator's retry do not count. */
export function findLastFailure({ attempts, retried }: Pick<Task, 'attempts' | 'retried'>): Attempt['failed'] {
  return attempts.slice(retried?.attempts ?? 0).findLast(({ failed }) => failed !== undefined)?.failed;
}

/**
 * Returns the wall-clock time before which a retry is useless, as reported by the last execution. It may have passed.
 */
export function getRetryTime(task: Pick<Task, 'state' | 'attempts' | 'retried'>): number | undefined {
  const failure = task.state === 'failed' ? findLastFailure(task) : undefined;
  // If a service was unavailable, another node may run the task at any time.
  return failure?.away === undefined ? failure?.notBefore : undefined;
}
