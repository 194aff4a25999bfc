import type { MeshRecord } from '#protocols/records/record.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { getRow } from '../tables/rows.ts';

type RecordOf<T extends MeshRecord['type']> = Extract<MeshRecord, { type: T }>;

/** A time this far ahead comes from a wrong clock (docs/rules.md, time). */
const MAX_CLOCK_SKEW_MS = 5 * 60_000;

/**
 * Returns a person's decision with a timestamp after that of the decision it overrides. Of two conflicting decisions
 * the later one wins, and the clock of the node that wrote the earlier one may be ahead.
 * @param now wall-clock time of this node
 */
export function ensureLaterTimestamp(record: MeshRecord, tables: Pick<Tables, 'get'>, now: number): MeshRecord {
  const overriddenAt = findOverriddenTime(record, tables, now);
  return overriddenAt === undefined || overriddenAt < record.at ? record : { ...record, at: overriddenAt + 1 };
}

/** Returns the time of the conflicting decision that a record overrides; undefined if there is none. */
function findOverriddenTime(record: MeshRecord, tables: Pick<Tables, 'get'>, now: number): number | undefined {
  switch (record.type) {
    case 'approval':
      return findOverriddenVerdictTime(record, tables, now);
    case 'general-status': {
      const current = getRow(tables, 'generals', tableKey(record.cluster, record.general));
      return current?.status === record.status ? undefined : current?.at;
    }
    case 'session-order': {
      const { newest } = getRow(tables, 'session_orders', tableKey(record.eventId, record.slot)) ?? {};
      const isContrary = record.order !== 'steer' && newest !== undefined && newest.order !== record.order;
      return isContrary && newest.at > now + MAX_CLOCK_SKEW_MS ? newest.at : undefined;
    }
    default:
      return undefined;
  }
}

/**
 * A comment may be processed again, or late. So a comment that was counted before changes nothing, and an approval by
 * comment overrides a denial only if the denial's clock is clearly wrong. When in doubt, the text stays denied.
 */
function findOverriddenVerdictTime(
  { subject, textHash, verdict, via, eventId, lapsed }: RecordOf<'approval'>,
  tables: Pick<Tables, 'get'>,
  now: number,
): number | undefined {
  const current = getRow(tables, 'approvals', tableKey(subject, textHash));
  if (current === undefined || current.verdict === verdict || lapsed === true) return undefined;
  if (eventId !== undefined && current.counted?.includes(eventId) === true) return undefined;
  const isLater = verdict === 'denied' || via === 'cli' || current.at > now + MAX_CLOCK_SKEW_MS;
  return isLater ? current.at : undefined;
}
