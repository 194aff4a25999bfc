import { MeshError } from '#protocols/errors.ts';
import type { RunRequestedRecord } from '#protocols/records/run-records.ts';
import { deriveRunId } from '#protocols/work/run.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Row } from '#roles/replica/tables/rows.ts';

interface RequestParts {
  readonly journal: Pick<Journal, 'read'>;
}

/** @throws MeshError `not-found` */
export async function loadRunRequest(row: Row<'runs'>, { journal }: RequestParts): Promise<RunRequestedRecord> {
  const decoded = row.requested && (await journal.read(row.requested));
  if (decoded?.ok && decoded.record.type === 'run-requested') return decoded.record;
  throw new MeshError(
    'not-found',
    { what: 'request of the run', id: deriveRunId(row.eventId, row.slot) },
    { fix: 'This node cannot read the request. Upgrade the node if others are newer, or start the run again.' },
  );
}

/** Returns the request of the next attempt. It has the time of the first, so the run keeps its turn on its branches. */
export async function buildNextRequest(
  row: Row<'runs'>,
  lost: number,
  parts: RequestParts,
): Promise<RunRequestedRecord> {
  return { ...(await loadRunRequest(row, parts)), attempt: row.attempt + 1, lost };
}
