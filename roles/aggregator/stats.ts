import type { IngestStats } from '../ports/ingest.ts';
import type { Tables } from '../ports/store/tables.ts';
import { COUNTERS, readCount } from '../replica/tables/events.ts';
import { rangeRows } from '../replica/tables/rows.ts';

const MAX_RECENT_EVENTS = 10;
const KIND_PREFIX = COUNTERS.kind('');

/** Reads the counters of the projections. @param deliveries copied, because the caller keeps counting */
export async function readStats(tables: Tables, deliveries: IngestStats['deliveries']): Promise<IngestStats> {
  const kinds = await listCountedKinds(tables);
  const recent = await rangeRows(tables, 'events', { limit: MAX_RECENT_EVENTS });
  return {
    total_events: readCount(tables, COUNTERS.events),
    event_types: Object.fromEntries([...kinds].map((kind) => [kind, readCount(tables, COUNTERS.kind(kind))])),
    recent_events: recent.map(([, { eventId, at, kind, type, subject, repository, actor }]) => ({
      id: eventId,
      at,
      kind,
      type,
      subject,
      repository,
      actor,
    })),
    deliveries: { ...deliveries },
  };
}

async function listCountedKinds(tables: Tables): Promise<ReadonlySet<string>> {
  const prefixes = [KIND_PREFIX, COUNTERS.cut(KIND_PREFIX)];
  const rows = await Promise.all(prefixes.map((prefix) => rangeRows(tables, 'counters', { prefix })));
  return new Set(rows.flatMap((each, i) => each.map(([key]) => key.slice(prefixes[i]?.length))));
}
