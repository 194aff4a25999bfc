import { compareText } from '#protocols/ids.ts';
import {
  buildOutcomeCounts,
  findProofResult,
  type OutcomeCounts,
  type OutcomesRecord,
  REMARK_OUTCOMES,
  type RemarkOutcomes,
} from '#protocols/records/outcome-records.ts';
import { formatUtcDay } from '#protocols/time.ts';
import { type TableOp, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { byType, type Projection, put, type RowReader, remove } from '#roles/replica/tables/projection.ts';
import { type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import { LASTING_REMARKS } from './lasting-remarks.ts';

/**
 * Outcomes of remarks: `remarks` has them per remark, and `outcomes` has the sums. A record changes a sum only by what
 * it adds to its remark, so an outcome counts once however often it is recorded or projected.
 */
export const OUTCOMES: Projection = {
  name: 'outcomes',
  version: 1,
  tables: ['outcomes', 'remarks'],
  keeps: () => true,
  lasting: LASTING_REMARKS,
  project: byType({ outcomes: ({ record }, rows) => projectOutcomes(record, rows) }),
};

/** An index of the few remarks with a proof, which are counted when they are read. */
export const PROVED_REMARKS: Projection = {
  name: 'proved-remarks',
  version: 1,
  tables: ['proved_remarks'],
  keeps: () => true,
  project: byType({
    outcomes: ({ record }) =>
      record.remarks
        .filter((remark) => findProofResult(remark) !== undefined)
        .map(({ subject, id }) => put('proved_remarks', tableKey(subject, id), true)),
  }),
};

/** Parts of a key of `outcomes`, in this order. */
export const OUTCOME_KEY = ['day', 'general', 'model', 'language', 'repository'] as const;

/** Returns the remarks of a pull request that have an outcome. */
export async function loadRemarkOutcomes(subject: string, tables: Tables): Promise<readonly RemarkOutcomes[]> {
  const rows = await rangeRows(tables, 'remarks', { prefix: tableKey(subject, '') });
  return rows.map(([, { remark }]) => remark);
}

function projectOutcomes({ at, remarks }: OutcomesRecord, rows: RowReader): readonly TableOp[] {
  const changed = new Map<string, Row<'remarks'>>();
  const sums = new Map<string, OutcomeCounts>();
  const add = (remark: RemarkOutcomes, sign: 1 | -1) => {
    const key = toSumKey(remark);
    const before = sums.get(key) ?? rows.get('outcomes', key);
    // Never negative, although the sums of a day may expire a moment before its remarks.
    const count = (name: keyof OutcomeCounts) =>
      Math.max(0, (before?.[name] ?? 0) + (remark.outcomes.includes(name) ? sign : 0));
    sums.set(key, buildOutcomeCounts(count));
  };
  for (const reported of remarks) {
    const key = tableKey(reported.subject, reported.id);
    const known = changed.get(key) ?? rows.get('remarks', key);
    const remark = uniteOutcomes(reported, known?.remark ?? reported);
    if (known !== undefined) add(known.remark, -1);
    add(remark, 1);
    changed.set(key, { remark, at: Math.max(at, known?.at ?? 0) });
  }
  return [
    ...[...changed].map(([key, row]) => put('remarks', key, row)),
    ...[...sums].map(([key, row]) =>
      REMARK_OUTCOMES.some((name) => row[name] > 0) ? put('outcomes', key, row) : remove('outcomes', key),
    ),
  ];
}

/** The earlier report attributes the remark: a later one may come from a node that no longer has the review. */
function uniteOutcomes(a: RemarkOutcomes, b: RemarkOutcomes): RemarkOutcomes {
  const first = (a.since - b.since || compareText(toSumKey(a), toSumKey(b))) <= 0 ? a : b;
  const closedAt = Math.max(a.closedAt ?? 0, b.closedAt ?? 0);
  const { closedAt: _, ...rest } = first;
  const outcomes = [...new Set([...a.outcomes, ...b.outcomes])].sort(compareText);
  return { ...rest, outcomes, ...(closedAt > 0 && { closedAt }) };
}

/** Returns the key of the row of `outcomes` in which a remark counts. */
export function toSumKey(remark: RemarkOutcomes): string {
  return tableKey(...OUTCOME_KEY.map((name) => (name === 'day' ? formatUtcDay(remark.since) : remark[name])));
}
