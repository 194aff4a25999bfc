import type { Lesson } from '../../../protocols/records/lesson-record.ts';
import { tableKey } from '../../ports/store/tables.ts';
import { isNewerRecord, isRowCut, isValidTime } from './nodes.ts';
import { byType, type Projection, put } from './projection.ts';
import { decodeRow } from './rows.ts';

/** The newest record of each lesson. A tombstone is final, even if the lesson is repeated later. */
export const LESSONS: Projection = {
  name: 'lessons',
  version: 1,
  tables: ['lessons'],
  keeps: (_table, _key, row, isCut) => isRowCut(decodeRow('lessons', row), isCut),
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
