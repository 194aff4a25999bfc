import type { Lesson } from '#protocols/records/lesson-record.ts';
import { formatAge } from '../../output/humanize.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';

const COLUMNS: readonly Column<Lesson>[] = [
  { head: 'ID', cell: ({ id }) => id },
  { head: 'AGE', right: true, cell: ({ taughtAt }, { now }) => formatAge(taughtAt, now) },
  { head: 'REPOSITORY', cell: ({ repository }) => repository },
  { head: 'PATHS', cell: ({ paths }) => paths.join(' ') || '**' },
  { head: 'BY', cell: ({ by }) => by },
  { head: 'LESSON', flexible: true, cell: ({ text }) => text },
  { head: 'COMMENT', wide: true, cell: ({ url }) => url },
];

export const lessonsRendering: Rendering<readonly Lesson[]> = {
  names: (lessons) => lessons.map(({ id }) => id),
  table: (lessons, display) => renderTable(lessons, COLUMNS, display),
};

export const forgottenRendering: Rendering<Lesson> = {
  names: ({ id }) => [id],
  table: ({ id, repository, text }) => `${sanitize(`Removed lesson ${id} of ${repository}: ${text}`)}\n`,
};
