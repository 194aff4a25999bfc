import type { MeshRecord } from '../../../protocols/records/record.ts';
import { type Tables, tableKey } from '../../ports/tables.ts';
import { getRow } from '../tables/rows.ts';

type RecordOf<T extends MeshRecord['type']> = Extract<MeshRecord, { type: T }>;

/** A time so far ahead comes from a wrong clock (docs/rules.md, time). */
const WRONG_CLOCK_MS = 5 * 60_000;

/**
 * Returns what a person says, with a time after what it takes back. Of two contrary words the later one counts, and the
 * clock of the node that wrote the earlier one may be ahead.
 * @param now wall-clock time of this node
 */
export function datedAfter(record: MeshRecord, tables: Pick<Tables, 'get'>, now: number): MeshRecord {
  const replaced = replacedBy(record, tables, now);
  return replaced === undefined || replaced < record.at ? record : { ...record, at: replaced + 1 };
}

/** Returns the time of the contrary word that a record takes back; undefined if there is none. */
function replacedBy(record: MeshRecord, tables: Pick<Tables, 'get'>, now: number): number | undefined {
  switch (record.type) {
    case 'approval':
      return replacedVerdict(record, tables, now);
    case 'general-status': {
      const known = getRow(tables, 'generals', tableKey(record.cluster, record.general));
      return known?.status === record.status ? undefined : known?.at;
    }
    case 'session-order': {
      const { newest } = getRow(tables, 'session_orders', tableKey(record.eventId, record.slot)) ?? {};
      const isContrary = record.order !== 'steer' && newest !== undefined && newest.order !== record.order;
      return isContrary && newest.at > now + WRONG_CLOCK_MS ? newest.at : undefined;
    }
    default:
      return undefined;
  }
}

/**
 * A comment may be processed again, or late. So a comment that was counted before changes nothing, and an approval by
 * comment takes back a denial only if the clock behind that is clearly wrong. When in doubt, the text stays denied.
 */
function replacedVerdict(
  { subject, textHash, verdict, via, eventId, lapsed }: RecordOf<'approval'>,
  tables: Pick<Tables, 'get'>,
  now: number,
): number | undefined {
  const known = getRow(tables, 'approvals', tableKey(subject, textHash));
  if (known === undefined || known.verdict === verdict || lapsed === true) return undefined;
  if (eventId !== undefined && known.counted?.includes(eventId) === true) return undefined;
  const isLater = verdict === 'denied' || via === 'cli' || known.at > now + WRONG_CLOCK_MS;
  return isLater ? known.at : undefined;
}
