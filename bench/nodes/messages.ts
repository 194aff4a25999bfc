import type { MeshEvent } from '../../protocols/events/event.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';

/** Messages between the bench and one of its nodes: each has one answer. */
export interface Jobs {
  /** Reports the number of connected peers, and whether the node has received everything that it knows of. */
  readonly state: { readonly ask: object; readonly answer: NodeState };
  /** Appends event records to the node's own log as fast as possible. */
  readonly append: { readonly ask: AppendJob; readonly answer: Appended };
  /** Appends these records to the node's own log, all at once. */
  readonly records: { readonly ask: { readonly records: readonly MeshRecord[] }; readonly answer: object };
  /** Submits events and waits for their end; only for an orchestrator. */
  readonly drive: { readonly ask: DriveJob; readonly answer: Driven };
  /** Starts recording when records of these types are committed here, by event. */
  readonly trace: { readonly ask: { readonly types: readonly string[] }; readonly answer: object };
  /** Stops recording, and returns everything since `trace`. */
  readonly traced: { readonly ask: object; readonly answer: Traced };
  /** Resolves once this node's copy of the log has the given length. */
  readonly reach: { readonly ask: ReachJob; readonly answer: Reached };
  /** Waits for a node to become ready, then submits an alert and follows the results; only for an orchestrator. */
  readonly return: { readonly ask: ReturnJob; readonly answer: Returned };
  /** Returns the node's requests to the API server of its cluster; only for an orchestrator. */
  readonly jobsMade: { readonly ask: object; readonly answer: JobsMade };
  readonly memory: { readonly ask: object; readonly answer: MemoryUse };
  /** Writes a heap snapshot of the main thread. */
  readonly snapshot: { readonly ask: { readonly file: string }; readonly answer: object };
  /** Stops the node in an orderly way, so that its CPU profile is written. */
  readonly leave: { readonly ask: object; readonly answer: object };
}

export type JobName = keyof Jobs;

interface NodeState {
  readonly connected: number;
  readonly ready: boolean;
  /** Number of nodes that can receive or share work, including this one. */
  readonly live: number;
}

export interface AppendJob {
  readonly count: number;
  readonly inFlight: number;
  /** Milliseconds between two appends of one worker. Default: 0. */
  readonly everyMs?: number;
  /** Size of each record in bytes. */
  readonly bytes: number;
  /** Fills the records with text that the store cannot compress. */
  readonly isRandom?: boolean;
}

export interface Appended {
  readonly origin: string;
  readonly epoch: string;
  /** Length of the log afterwards. */
  readonly length: number;
  readonly lastEventId: string;
  /** When each append was called: event id → monotonic milliseconds. */
  readonly calledAt: ReadonlyMap<string, number>;
}

export interface DriveJob {
  readonly inFlight: number;
  readonly seconds: number;
  readonly warmupSeconds: number;
  /** Size of a task's event record in bytes. */
  readonly bytes: number;
}

/** Milliseconds for each event that ended within the measured seconds. */
export interface Driven {
  readonly seconds: number;
  readonly total: number;
  /** From the submitting call to the synced `done` record at this node. */
  readonly roundTrip: Float64Array;
  /** From the synced event record to the synced `done` record at this node. */
  readonly dispatch: Float64Array;
  /** From the submitting call to the synced `settled` record. */
  readonly whole: Float64Array;
  /** Event id → monotonic milliseconds; filled only with one event in flight. */
  readonly calledAt: ReadonlyMap<string, number>;
}

/** Event id → record type → monotonic milliseconds of its commit at this node. */
export interface Traced {
  readonly events: ReadonlyMap<string, Readonly<Record<string, number>>>;
}

export interface ReachJob {
  readonly origin: string;
  readonly epoch: string;
  readonly length: number;
  readonly lastEventId: string;
}

/** Monotonic milliseconds. */
export interface Reached {
  /** When the node first connected to the peer. */
  readonly connectedAt: number;
  /** When every record was verified and synced. */
  readonly syncedAt: number;
  /** When the tables contained the last record. */
  readonly projectedAt: number;
}

export interface ReturnJob {
  /** Name of the node that returns. */
  readonly node: string;
  readonly alert: MeshEvent;
  /** How many other events must settle before the answer. */
  readonly results: number;
}

/** Monotonic milliseconds. */
export interface Returned {
  readonly readyAt: number;
  readonly firstResultAt: number;
  readonly alertResultAt: number;
  readonly settledAt: number;
}

export interface JobsMade {
  /** Job name → monotonic milliseconds of the creating request and of its answer. */
  readonly jobs: ReadonlyMap<string, { readonly askedAt: number; readonly madeAt: number }>;
  /** Number of all requests. */
  readonly requests: number;
  /** Maximum number of simultaneous connections. */
  readonly connections: number;
}

interface MemoryUse {
  /** Live heap in bytes, after a collection if the process allows one. */
  readonly heapBytes: number;
  readonly rssBytes: number;
}
