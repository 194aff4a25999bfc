import type { MeshRecord } from '#protocols/records/record.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { isFromForge, isPolled } from '../../policy/forges/forges.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { getRow } from '../../replica/tables/rows.ts';

/** An older record arrives with a catch-up, and the rounds find its consequences. Includes the skew of clocks. */
const MAX_AGE_MS = MINUTE_MS;

/** What a record shows about a repository: the mesh has written to it, or how its latest event arrived. */
export interface PollHint {
  readonly repository: string;
  readonly sign: 'write' | 'webhook' | 'poll';
}

/** Reads a record of any node, because the node that writes to a forge need not be the one that polls it. */
export function readPollHint(record: MeshRecord, wall: number, tables: Tables): PollHint | undefined {
  if (Math.abs(wall - record.at) > MAX_AGE_MS) return undefined;
  if (record.type === 'event') {
    const { event } = record;
    // A webhook may send only what polling cannot find, such as pushes.
    if (!isFromForge(event) || (event.data.pullRequest ?? event.data.issue) === undefined) return undefined;
    return { repository: event.repository, sign: isPolled(event) ? 'poll' : 'webhook' };
  }
  const repository = findWrittenRepository(record, tables);
  return typeof repository === 'string' ? { repository, sign: 'write' } : undefined;
}

function findWrittenRepository(record: MeshRecord, tables: Tables): unknown {
  if (record.type === 'effect') return record.target.repository;
  // A coding agent pushes by itself, without an effect.
  if (record.type !== 'run-ended' || record.left?.sha === undefined) return undefined;
  return getRow(tables, 'runs', tableKey(record.eventId, record.slot))?.requested?.repository;
}
