import type { EventId } from '#protocols/ids.ts';
import type { RunCondition, RunId, RunPhase, RunTask } from '#protocols/work/run.ts';

/**
 * The Kubernetes objects through which a cluster's users see its runs and request new ones
 * (docs/decisions/0005-a-run-is-records.md).
 */
export interface RunResources {
  /** Returns all run objects; undefined while they are unknown. */
  list(): readonly ObservedRunResource[] | undefined;
  /** Calls `listener` when a person has changed an object, and once `list` is known. */
  onChange(listener: () => void): void;
  /** Keeps the object until its run has ended, even if a person deletes it. */
  hold(resource: ObservedRunResource, signal: AbortSignal): Promise<void>;
  /** Updates the object of this run. Creates it if it is missing and the run has not ended. Idempotent. */
  show(run: RunResourceStatus, signal: AbortSignal): Promise<void>;
}

export interface ObservedRunResource {
  /** Id of the event that starts the run. The same for every reader at any time. */
  readonly eventId: EventId;
  readonly task: RunTask;
  /** When the object was created; wall clock, milliseconds. */
  readonly at: number;
  /** Absent until a node has processed the object. */
  readonly phase?: RunPhase;
  /** True if the object is being deleted: the run is no longer wanted. */
  readonly isBeingDeleted: boolean;
}

export interface RunResourceStatus {
  readonly eventId: EventId;
  readonly task: RunTask;
  readonly phase: RunPhase;
  readonly message: string;
  readonly conditions: readonly RunResourceCondition[];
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

/** A condition in the form of Kubernetes. Programs read the reason, which is one word. */
export interface RunResourceCondition {
  readonly type: RunCondition;
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
}
