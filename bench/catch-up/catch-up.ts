import { BenchMesh } from '../nodes/bench-mesh.ts';
import { round } from '../percentiles.ts';
import type { ByThread } from '../thread-cpu.ts';
import { readBare } from './bare.ts';

export interface CatchUpOptions {
  readonly records: number;
  /** Folder for CPU profiles of both processes. */
  readonly profileDir?: string;
  readonly tell: (line: string) => void;
}

export interface CatchUpReport {
  readonly case: 'catch-up';
  readonly records: number;
  readonly bytes: number;
  /** Seconds from the first connection until every record is verified and synced. */
  readonly syncedSeconds: number;
  /** Seconds from the first connection until the tables contain the last record. */
  readonly projectedSeconds: number;
  readonly recordsPerSecond: number;
  /** Seconds for a connection and a store that do nothing else (`bare`): the limit of this machine. */
  readonly bareSeconds: number;
  /** Microseconds per record, until the tables are complete. */
  readonly threadMicros?: ByThread;
}

const BYTES = 1_000;
/** Enough to fill commit groups while the log is written. */
const IN_FLIGHT = 512;
const WRITER = { name: 'writer', role: 'aggregator', generals: [] } as const;
const READER = { name: 'reader', role: 'aggregator', generals: [] } as const;
/** Without a secret, no webhooks are served. */
const OVERRIDES = { ingest: { github: { secrets: [] } } };

export async function runCatchUp(options: CatchUpOptions): Promise<CatchUpReport> {
  const { records, tell } = options;
  const ours = await runOurs(options);
  const bareSeconds = round(await readBare({ bytes: records * BYTES, recordBytes: BYTES }));
  const { syncedSeconds, projectedSeconds } = ours;
  tell(
    `${records} records: synced after ${syncedSeconds} s (bare ${bareSeconds}), projected after ${projectedSeconds} s`,
  );
  return { case: 'catch-up', records, bytes: BYTES, ...ours, bareSeconds };
}

/** Starts an empty node beside one with a long log. Both are aggregators, which do not process events from others. */
async function runOurs({ records, profileDir, tell }: CatchUpOptions) {
  const mesh = await BenchMesh.prepare({
    nodes: [WRITER, READER],
    overrides: OVERRIDES,
    profileDir,
  });
  try {
    const writer = await mesh.startNode(WRITER.name);
    tell(`writing ${records} records of ${BYTES} bytes`);
    // The reader would need 150 ms to receive the times of all records.
    const { calledAt: _, ...log } = await writer.ask('append', { count: records, inFlight: IN_FLIGHT, bytes: BYTES });
    const reader = await mesh.startNode(READER.name);
    const threads = mesh.threadCpu();
    const { connectedAt, syncedAt, projectedAt } = await threads.during(() => reader.ask('reach', log));
    return {
      syncedSeconds: round((syncedAt - connectedAt) / 1_000),
      projectedSeconds: round((projectedAt - connectedAt) / 1_000),
      recordsPerSecond: Math.round((records * 1_000) / (syncedAt - connectedAt)),
      threadMicros: threads.microsPer(records),
    };
  } finally {
    await mesh.stop();
  }
}
