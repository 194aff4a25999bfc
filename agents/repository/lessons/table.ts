import { isSamePosition } from '#protocols/ids.ts';
import type { Lesson } from '#protocols/records/lesson-record.ts';
import { DAY_MS } from '#protocols/time.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { isNewerRecord, isRowCut, isValidTime } from '#roles/replica/tables/nodes.ts';
import type { Sweep } from '#roles/replica/tables/projection.ts';
import { byType, type Projection, put, remove } from '#roles/replica/tables/projection.ts';
import { decodeRow, getRow, rangeRows } from '#roles/replica/tables/rows.ts';

/** A node that was offline for less than this still receives a lesson's tombstone, and does not restore the lesson. */
const FORGOTTEN_KEEP_MS = 365 * DAY_MS;

/** The newest record of each lesson. A tombstone is final, even if the lesson is repeated later. */
export const LESSONS: Projection = {
  name: 'lessons',
  version: 1,
  tables: ['lessons'],
  keeps: (_table, _key, row, isCut) => isRowCut(decodeRow('lessons', row), isCut),
  expire: expireLessons,
  findRowInForce: (record, position, tables) =>
    record.type === 'lesson' && isSamePosition(getRow(tables, 'lessons', lessonKey(record)), position)
      ? { table: 'lessons', key: lessonKey(record), name: `the lesson ${record.id} of ${record.repository}` }
      : undefined,
  project: byType({
    lesson: ({ record: { v: _v, type: _type, at, forgotten, ...lesson }, position }, rows) => {
      const key = lessonKey(lesson);
      const known = rows.get('lessons', key);
      const isSameState = (forgotten === undefined) === (known?.forgotten === undefined);
      const wins = isSameState ? isNewerRecord(position, at, known) : forgotten !== undefined && isValidTime(at);
      return wins ? [put('lessons', key, { ...position, at, lesson, ...(forgotten && { forgotten }) })] : [];
    },
  }),
};

export function lessonKey({ repository, id }: Pick<Lesson, 'repository' | 'id'>): string {
  return tableKey(repository.toLowerCase(), id);
}

/** Expires the tombstones of lessons. Lessons themselves never expire. */
async function expireLessons({ cutoff, tables, replica }: Sweep): Promise<void> {
  const expired = (await rangeRows(tables, 'lessons')).filter(
    ([, { forgotten }]) => forgotten !== undefined && forgotten.at <= cutoff - FORGOTTEN_KEEP_MS,
  );
  if (expired.length > 0) await replica.note(expired.map(([key]) => remove('lessons', key)));
}
