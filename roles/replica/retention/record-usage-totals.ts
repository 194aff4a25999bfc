import { hasCode } from '../../../protocols/errors.ts';
import type { PeerId } from '../../../protocols/ids.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import { ModelClassSchema, type UsageTotalsRecord } from '../../../protocols/records/agent-records.ts';
import { timestamp } from '../../../protocols/time.ts';
import type { Journal } from '../../ports/journal.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { KEY_SEPARATOR, type Tables, tableKey } from '../../ports/tables.ts';
import { eachRow, getRow, type Row } from '../tables/rows.ts';
import { CUT, HELD, largerOf, OF_CHANGE, sumOf } from '../tables/usage.ts';
import { isOrchestrator, type MeshState, obstacleIn } from './holds.ts';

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

/** Most sums in one record, which leaves each a kilobyte. */
const SUMS = 200;

type Sum = readonly [key: string, row: Row<'usage'>];

/**
 * Records the sums of usage whose records are dropped, so that the logs still tell new nodes and backups of it (L10).
 * The sums stay in the tables, so what cannot be written now is written at a later sweep.
 */
export async function recordUsageTotals({ self, cutoff }: UsageTotalsOptions, parts: UsageTotalsParts): Promise<void> {
  const { replica, tables, runtime, mesh } = parts;
  if (!isOrchestrator(self, mesh) || obstacleIn(mesh) !== undefined) return;
  const sums: Sum[] = [];
  const write = () => replica.append(recordOf(sums.splice(0), timestamp(runtime)));
  try {
    for await (const sum of dueSums(cutoff, tables)) if (sums.push(sum) === SUMS) await write();
    if (sums.length > 0) await write();
  } catch (error) {
    // The credential of this node does not allow it, which is a concern of its own.
    if (!hasCode(error, 'record-refused')) throw error;
  }
}

/**
 * Yields all totals that this node knows, for a backup: its logs lack those that no orchestrator could record yet. They
 * count as old, so a restored orchestrator records them at its first sweep.
 */
export async function* knownUsageTotals(tables: Tables): AsyncGenerator<UsageTotalsRecord> {
  const sums: Sum[] = [];
  for await (const sum of dueSums(Number.POSITIVE_INFINITY, tables)) {
    if (sums.push(sum) === SUMS) yield recordOf(sums.splice(0), 0);
  }
  if (sums.length > 0) yield recordOf(sums, 0);
}

/** Yields the sums that are larger here than in any record, and those whose records are old. */
async function* dueSums(cutoff: number, tables: Tables): AsyncGenerator<Sum> {
  for (const where of [CUT, OF_CHANGE]) {
    for await (const [key, cut] of eachRow(tables, 'usage', { prefix: tableKey(where, '') })) {
      // The whole day: a node that has only its last calls cannot add the two.
      const own = where === CUT ? sumOf(getRow(tables, 'usage', HELD + key.slice(CUT.length)), cut, 1) : cut;
      const recorded = getRow(tables, 'usage_totals', key);
      if (own.calls > (recorded?.calls ?? 0)) yield [key, largerOf(own, recorded)];
    }
  }
  for await (const [key, { at, ...row }] of eachRow(tables, 'usage_totals')) if (at <= cutoff) yield [key, row];
}

function recordOf(sums: readonly Sum[], at: number): UsageTotalsRecord {
  const record: UsageTotalsRecord = { v: WIRE_VERSION, type: 'usage-totals', at, days: [], pulls: [] };
  for (const [key, row] of sums) {
    const [where, day = '', name = '', repository = '', provider = '', model = '', size] = key.split(KEY_SEPARATOR);
    if (where === OF_CHANGE) record.pulls.push({ day, pull: name, ...row });
    else
      record.days.push({
        day,
        general: name,
        repository,
        provider,
        model,
        modelClass: ModelClassSchema.parse(size),
        ...row,
      });
  }
  return record;
}
