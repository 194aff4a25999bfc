import { errorMessage } from '#protocols/errors.ts';
import type { RunEndedRecord, RunRequestedRecord } from '#protocols/records/run-records.ts';
import { deriveRunId } from '#protocols/work/run.ts';
import { type QueueRuntime, WorkQueue } from '#roles/background/work-queue.ts';
import type { Blobs } from '#roles/ports/store/blobs.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { readRecord } from '#roles/replica/queries/stored-records.ts';
import { positionKey } from '#roles/replica/tables/projection.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

export interface ReplicateArtifactsParts {
  readonly journal: Pick<Journal, 'onCommit' | 'read'>;
  readonly tables: Pick<Tables, 'get'>;
  readonly blobs: Pick<Blobs, 'get'>;
  readonly runtime: QueueRuntime;
}

/**
 * Replicates the artifacts of runs that other nodes ended. They are on the disk of that node, which may be a Pod, so
 * the other orchestrators of its cluster fetch them as soon as they learn of the end.
 */
export function replicateArtifacts(cluster: string, parts: ReplicateArtifactsParts): void {
  // Sequential, because a node that was offline receives many end records at once.
  const queue = new WorkQueue('cannot copy the artifacts of a run', parts.runtime);
  parts.journal.onCommit((entries) => {
    for (const { position, decoded, own } of entries) {
      if (!decoded.ok) continue;
      const { record } = decoded;
      // The logs of two nodes arrive in any order: the end may come before the request that names the cluster.
      if (record.type !== 'run-requested' && (record.type !== 'run-ended' || own)) continue;
      queue.schedule(positionKey(position), () => fetchArtifacts(record, cluster, parts));
    }
  });
}

/** Never rejects. The artifacts can still be fetched later, while the other node exists. */
async function fetchArtifacts(
  record: RunEndedRecord | RunRequestedRecord,
  cluster: string,
  parts: ReplicateArtifactsParts,
) {
  const { eventId, slot } = record;
  const { tables, blobs, runtime } = parts;
  try {
    const row = getRow(tables, 'runs', tableKey(eventId, slot));
    if (row?.requested?.cluster !== cluster) return;
    const end = record.type === 'run-ended' ? record : await readRecord(row.ended, 'run-ended', parts);
    for (const name of [end?.output, end?.patch, end?.sealed]) if (name !== undefined) await blobs.get(name, eventId);
  } catch (error) {
    runtime.log.warn(
      { run: deriveRunId(eventId, slot), problem: errorMessage(error) },
      'cannot copy the artifacts of a run; they are fetched when needed',
    );
  }
}
