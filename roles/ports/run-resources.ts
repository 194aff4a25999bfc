import type { EventId } from '../../protocols/ids.ts';
import type { RunCondition, RunId, RunPhase, RunTask } from '../../protocols/run.ts';

/**
 * Where people of a cluster see its runs and request new ones: Kubernetes objects
 * (docs/decisions/0005-a-run-is-records.md).
 */
export interface RunBoard {
  /** Returns all run objects; undefined while they are unknown. */
  list(): readonly RunNote[] | undefined;
  /** Calls `listener` when a person has changed something there, and once `list` is known. */
  onChange(listener: () => void): void;
  /** Keeps the object until its run has ended, even if a person deletes it. */
  hold(note: RunNote, signal: AbortSignal): Promise<void>;
  /**
   * Updates the object of this run. Creates it if it is missing and the run has not ended. A repeat changes nothing.
   */
  show(run: ShownRun, signal: AbortSignal): Promise<void>;
}

export interface RunNote {
  /** Id of the event from which the run follows. The same for every reader at any time. */
  readonly eventId: EventId;
  readonly task: RunTask;
  /** When the object was created; wall clock, milliseconds. */
  readonly at: number;
  /** Absent until a node has processed the object. */
  readonly phase?: RunPhase;
  /** True if somebody deletes the object: the run is no longer wanted. */
  readonly isTakenDown: boolean;
}

export interface ShownRun {
  readonly eventId: EventId;
  readonly task: RunTask;
  readonly phase: RunPhase;
  readonly message: string;
  readonly conditions: readonly ShownCondition[];
  readonly attempt: number;
  /** Absent until a general has accepted the run. */
  readonly run?: RunId;
  readonly job?: string;
  readonly pullRequestUrl?: string;
  /** Wall clock, milliseconds. */
  readonly endedAt?: number;
  /** True if the run has ended and nothing is left of its job. */
  readonly isCleared?: boolean;
}

interface ShownCondition {
  readonly type: RunCondition;
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
}
