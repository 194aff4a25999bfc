import { hasCode } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { ModelClassSchema, type UsageTotalsRecord } from '#protocols/records/agent-records.ts';
import { withVersion } from '#protocols/records/version.ts';
import { timestamp } from '#protocols/time.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Journal } from '../../ports/store/journal.ts';
import { KEY_SEPARATOR, type Tables, tableKey } from '../../ports/store/tables.ts';
import { eachRow, getRow, type Row } from '../tables/rows.ts';
import { addFigures, maxUsage, USAGE_BY_CHANGE, USAGE_CUT, USAGE_HELD } from '../tables/usage.ts';
import { findCopyBlocker, isOrchestrator, type MeshState } from './holds.ts';

export interface UsageTotalsOptions {
  readonly self?: PeerId;
  /** Records from before this time are dropped; wall-clock milliseconds. */
  readonly cutoff: number;
}

export interface UsageTotalsParts {
  readonly replica: Pick<Journal, 'append'>;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall'>;
  readonly mesh?: MeshState;
}

/** Allows one kilobyte per sum. */
const MAX_SUMS_PER_RECORD = 200;

type UsageSum = readonly [key: string, row: Row<'usage'>];

/**
 * Records the sums of usage whose records are dropped, so that new nodes and backups still get them from the logs
 * (L10). The sums stay in the tables, so what cannot be written now is written at a later sweep.
 */
export async function recordUsageTotals({ self, cutoff }: UsageTotalsOptions, parts: UsageTotalsParts): Promise<void> {
  const { replica, tables, runtime, mesh } = parts;
  if (!isOrchestrator(self, mesh) || findCopyBlocker(mesh) !== undefined) return;
  const sums: UsageSum[] = [];
  const write = () => replica.append(buildTotalsRecord(sums.splice(0), timestamp(runtime)));
  try {
    for await (const sum of iterateDueSums(cutoff, tables)) if (sums.push(sum) === MAX_SUMS_PER_RECORD) await write();
    if (sums.length > 0) await write();
  } catch (error) {
    // This node's credential does not allow it, which is reported as a separate concern.
    if (!hasCode(error, 'record-refused')) throw error;
  }
}

/**
 * Yields all totals that this node knows, for a backup, because some may not be in any log yet. They are dated as
 * old, so a restored orchestrator records them at its first sweep.
 */
export async function* streamUsageTotals(tables: Tables): AsyncGenerator<UsageTotalsRecord> {
  const sums: UsageSum[] = [];
  for await (const sum of iterateDueSums(Number.POSITIVE_INFINITY, tables)) {
    if (sums.push(sum) === MAX_SUMS_PER_RECORD) yield buildTotalsRecord(sums.splice(0), 0);
  }
  if (sums.length > 0) yield buildTotalsRecord(sums, 0);
}

/** Yields the sums that are larger here than in any record, and those whose records are old. */
async function* iterateDueSums(cutoff: number, tables: Tables): AsyncGenerator<UsageSum> {
  for (const section of [USAGE_CUT, USAGE_BY_CHANGE]) {
    for await (const [key, cut] of eachRow(tables, 'usage', { prefix: tableKey(section, '') })) {
      // The whole day: a node that has only its last calls cannot add the two.
      const own =
        section === USAGE_CUT
          ? addFigures(getRow(tables, 'usage', USAGE_HELD + key.slice(USAGE_CUT.length)), cut, 1)
          : cut;
      const recorded = getRow(tables, 'usage_totals', key);
      if (own.calls > (recorded?.calls ?? 0)) yield [key, maxUsage(own, recorded)];
    }
  }
  for await (const [key, { at, ...row }] of eachRow(tables, 'usage_totals')) if (at <= cutoff) yield [key, row];
}

function buildTotalsRecord(sums: readonly UsageSum[], at: number): UsageTotalsRecord {
  const record: UsageTotalsRecord = withVersion({ type: 'usage-totals', at, days: [], pulls: [] });
  for (const [key, row] of sums) {
    const [section, day = '', name = '', repository = '', provider = '', model = '', modelClass] =
      key.split(KEY_SEPARATOR);
    if (section === USAGE_BY_CHANGE) record.pulls.push({ day, pull: name, ...row });
    else
      record.days.push({
        day,
        general: name,
        repository,
        provider,
        model,
        modelClass: ModelClassSchema.parse(modelClass),
        ...row,
      });
  }
  return record;
}
