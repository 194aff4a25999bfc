import { ignoreError } from '#lib/ignore-error.ts';
import { hasCode } from '#protocols/errors.ts';
import { type EventId, EventIdSchema, type LogId, logKey, type Position } from '#protocols/ids.ts';
import { encodeRecord } from '#protocols/records/encode-record.ts';
import type { RecordType } from '#protocols/records/record.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { loadFacts } from '../queries/event-histories.ts';
import type { Fact } from '../tables/event-history.ts';
import { eachPage } from '../tables/rows.ts';

export interface ReissueParts {
  readonly journal: Journal;
  readonly tables: Tables;
  /** Called with the new position of each record, including those reissued earlier. */
  readonly moved?: (from: Position, to: Position) => void;
  /** Default: all open events. */
  readonly isIncluded?: (eventId: EventId) => boolean;
  /** Default: none. */
  readonly leftOut?: ReadonlySet<RecordType>;
}

/** Events read at a time. */
const PAGE_SIZE = 256;

/**
 * Rewrites the records about open events in a log to this node's current log: other nodes accept no more of the old one
 * (L2), or it is about to be truncated (L5). Idempotent: the same record twice is one fact, and records that were
 * already reissued are skipped.
 * @returns the number of records written
 */
export async function reissue(log: LogId, parts: ReissueParts): Promise<number> {
  let written = 0;
  for await (const rows of eachPage(parts.tables, 'open', { limit: PAGE_SIZE }))
    for (const [key] of rows) written += await reissueEvent(EventIdSchema.parse(key), log, parts);
  return written;
}

async function reissueEvent(eventId: EventId, log: LogId, parts: ReissueParts): Promise<number> {
  const { journal, tables, moved, isIncluded, leftOut } = parts;
  if (isIncluded?.(eventId) === false) return 0;
  const facts = await loadFacts(eventId, { journal, tables });
  const isLost = ({ position }: Fact) => logKey(position) === logKey(log);
  const surviving = new Map(facts.filter((fact) => !isLost(fact)).map((fact) => [contentKey(fact), fact.position]));
  let written = 0;
  // In log order, because an end must not precede its start.
  for (const fact of facts.filter(isLost).sort((a, b) => a.position.seq - b.position.seq)) {
    if (leftOut?.has(fact.record.type)) continue;
    const known = surviving.get(contentKey(fact));
    const to = known ?? (await tryAppend(fact, journal));
    if (to === undefined) continue;
    if (known === undefined) written += 1;
    moved?.(fact.position, to);
  }
  return written;
}

/** Returns undefined for a record that the credential of this node does not allow. Nodes that may write it keep it. */
async function tryAppend({ record }: Fact, journal: Journal): Promise<Position | undefined> {
  return ignoreError(journal.append(record), (error) => hasCode(error, 'record-refused'));
}

function contentKey({ record }: Fact): string {
  return Buffer.from(encodeRecord(record)).toString('latin1');
}
