import { buildForgetRecord, loadLessons } from '#agents/repository/lessons/queries.ts';
import type { Page, PageQuery } from '#protocols/api/page.ts';
import type { ForgetLessonRequest } from '#protocols/api/people.ts';
import { MeshError } from '#protocols/errors.ts';
import type { Lesson } from '#protocols/records/lesson-record.ts';
import { timestamp } from '#protocols/time.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { newestFirst, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { resolveKnownName } from '#roles/replica/tables/repository-names.ts';
import { paginate, sortAfter } from '../paging.ts';

export interface LessonsParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Runtime;
}

/** Returns lessons by repository, the newest first. */
export async function listLessons(
  { repository, ...query }: PageQuery & { readonly repository?: string },
  { tables }: LessonsParts,
): Promise<Page<Lesson>> {
  const lessons = await loadLessons(tables, repository && resolveKnownName(repository, tables));
  const keyed = lessons.map((each) => [tableKey(each.repository, newestFirst(each.taughtAt), each.id), each] as const);
  return paginate('lessons', query, async (after) => sortAfter(keyed, after));
}

/** Resolves with the lesson once its removal is on disk. @throws MeshError `not-found` */
export async function forgetLesson(
  { id, by = 'operator' }: ForgetLessonRequest,
  { journal, tables, runtime }: LessonsParts,
): Promise<Lesson> {
  const lesson = (await loadLessons(tables)).find((each) => each.id === id.toLowerCase());
  if (lesson === undefined)
    throw new MeshError(
      'not-found',
      { what: 'lesson', id },
      { fix: 'Run `mindmesh lessons` to list the lessons and their ids.' },
    );
  await journal.append(buildForgetRecord(lesson, { by, at: timestamp(runtime) }));
  return lesson;
}
