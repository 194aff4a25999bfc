import type { MeshEvent } from '#protocols/events/event.ts';
import { compareText } from '#protocols/ids.ts';
import type { Lesson, LessonRecord } from '#protocols/records/lesson-record.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import { isFromOtherOrg } from '#roles/policy/orgs/questions.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import { lessonKey } from './table.ts';

/**
 * Returns the lessons that are not forgotten, newest first.
 * @param repository its name in subjects; absent: all repositories
 */
export async function loadLessons(tables: Tables, repository?: string): Promise<readonly Lesson[]> {
  const range = repository === undefined ? {} : { prefix: lessonKey({ repository, id: '' }) };
  return (await rangeRows(tables, 'lessons', range))
    .flatMap(([, { lesson, forgotten }]) => (forgotten === undefined ? [lesson] : []))
    .sort((a, b) => b.taughtAt - a.taughtAt || compareText(a.id, b.id));
}

/** Returns no lessons for another org's event, whichever repository it names. */
export async function loadEventLessons(event: MeshEvent, tables: Tables): Promise<readonly Lesson[]> {
  return isFromOtherOrg(event) || event.repository === '' ? [] : loadLessons(tables, getLessonRepository(event));
}

/** Returns the row of a lesson of the event's repository, forgotten or not. */
export function getLessonRow(event: MeshEvent, id: string, tables: Pick<Tables, 'get'>): Row<'lessons'> | undefined {
  return getRow(tables, 'lessons', lessonKey({ repository: getLessonRepository(event), id }));
}

/** A renamed repository keeps its lessons, and a new one under the old name has none. */
export function getLessonRepository({ repository, data }: MeshEvent): string {
  return data.knownAs ?? repository;
}

export function buildForgetRecord(lesson: Lesson, forgotten: { by: string; at: number }): NewRecord<LessonRecord> {
  return { type: 'lesson', at: forgotten.at, ...lesson, text: '', paths: [], forgotten };
}
