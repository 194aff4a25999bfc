import { compareText, isSamePosition } from '#protocols/ids.ts';
import { OVERRIDE_LIMITS } from '#protocols/records/override-record.ts';
import { isNewerRecord, isRowCut } from '#roles/replica/tables/nodes.ts';
import { byType, type Projection, put } from '#roles/replica/tables/projection.ts';
import { decodeRow, getRow, type Row } from '#roles/replica/tables/rows.ts';

type StoredOverride = Row<'overrides'>[number];

/** The overrides of each pull request, oldest first, each with the position of its newest record (W14). */
export const OVERRIDES: Projection = {
  name: 'overrides',
  version: 1,
  tables: ['overrides'],
  // An override counts longer than any log lasts. `expireReviews` removes it.
  keeps: (_table, _key, row, isCut) => decodeRow('overrides', row)?.some((each) => isRowCut(each, isCut)) ?? false,
  findRowInForce: (record, position, tables) => {
    if (record.type !== 'override') return undefined;
    const key = record.subject;
    const stored = getRow(tables, 'overrides', key)?.find((each) => isSameOverride(each, record));
    return isSamePosition(stored, position) ? { table: 'overrides', key, name: `an override on ${key}` } : undefined;
  },
  project: byType({
    override: ({ record: { v: _v, type: _type, subject, ...fields }, position }, rows) => {
      const all = rows.get('overrides', subject) ?? [];
      const known = all.find((each) => isSameOverride(each, fields));
      if (!isNewerRecord(position, fields.at, known)) return [];
      const merged = [...all.filter((each) => each !== known), { ...position, ...fields }].sort(
        (a, b) => a.decidedAt - b.decidedAt || compareText(identify(a), identify(b)),
      );
      return [put('overrides', subject, merged.slice(-OVERRIDE_LIMITS.perPullRequest))];
    },
  }),
};

type OverrideIdentity = Pick<StoredOverride, 'eventId' | 'target'>;

/** Whether one is a repeat of the other. */
function isSameOverride(a: OverrideIdentity, b: OverrideIdentity): boolean {
  return identify(a) === identify(b);
}

function identify({ eventId, target }: OverrideIdentity): string {
  return [eventId, ...('remark' in target ? [target.remark] : [target.head, target.base])].join(' ');
}
