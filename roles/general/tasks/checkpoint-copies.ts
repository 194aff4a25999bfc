import { asMeshError, errorMessage } from '#protocols/errors.ts';
import type { PeerId, Position } from '#protocols/ids.ts';
import type { SessionRecord } from '#protocols/records/record.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Blobs } from '../../ports/store/blobs.ts';
import type { Journal } from '../../ports/store/journal.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { loadEventHistory } from '../../replica/queries/event-histories.ts';
import { getRow } from '../../replica/tables/rows.ts';

export interface CheckpointCopiesParts {
  readonly blobs: Pick<Blobs, 'get'>;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'log'>;
}

/** Number of nodes, besides the executing one, that hold the state of its session. */
const COPIES = 2;

/**
 * Replicates session states that are too large for a record. Only the executing node has them on its disk, so the next
 * nodes in order fetch them as soon as they see the record, and one can continue if that node is unavailable.
 */
export function copyCheckpoints(self: PeerId, parts: CheckpointCopiesParts): void {
  parts.journal.onCommit((entries) => {
    for (const { position, decoded, own } of entries) {
      if (!own && decoded.ok && decoded.record.type === 'session') void copy(decoded.record, { position, self }, parts);
    }
  });
}

interface CopyContext {
  readonly position: Position;
  readonly self: PeerId;
}

/** Never rejects. The next checkpoint is another chance, and the executing node usually comes back. */
async function copy(record: SessionRecord, context: CopyContext, parts: CheckpointCopiesParts): Promise<void> {
  const { eventId, slot, stateRef } = record;
  const { blobs, tables, runtime } = parts;
  if (stateRef === undefined) return;
  try {
    if (!(await isStandby(record, context, parts))) return;
    // The session may have continued or ended while this node was offline.
    if (getRow(tables, 'sessions', tableKey(eventId, slot))?.stateRef !== stateRef) return;
    await blobs.get(stateRef, eventId, 'checkpoint');
  } catch (error) {
    const { code } = asMeshError(error);
    runtime.log.warn(
      { eventId, slot, blob: stateRef, code, problem: errorMessage(error) },
      'cannot replicate a checkpoint; the task continues, and no action is needed',
    );
  }
}

async function isStandby(
  { eventId, slot }: SessionRecord,
  { position, self }: CopyContext,
  parts: CheckpointCopiesParts,
) {
  const { tasks } = await loadEventHistory(eventId, parts);
  const candidates = tasks.find((task) => task.slot === slot)?.plan.candidates ?? [];
  const next = candidates
    .flatMap(({ peer, rank }) => (rank === undefined || peer === position.origin ? [] : [{ peer, rank }]))
    .sort((a, b) => a.rank - b.rank);
  return next.slice(0, COPIES).some(({ peer }) => peer === self);
}
