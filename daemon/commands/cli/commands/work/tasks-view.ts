import type { TaskLine } from '#protocols/api/work.ts';
import { describeOfflineHolder, formatOfflineNote } from '#protocols/display/offline-text.ts';
import { formatAge, formatTimestamp, shortPeer } from '../../output/humanize.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable, selectColumns } from '../../output/table.ts';
import { renderParagraph } from '../../output/wrap.ts';
import { formatDelay } from '../../views/review-state.ts';

const NEXT_ATTEMPT: Column<TaskLine> = {
  head: 'NEXT ATTEMPT',
  optional: 4,
  cell: ({ nextAttemptAt: at }, { now }) => (at === undefined ? '' : formatDelay(at, now)),
};
const NOTE: Column<TaskLine> = { head: 'NOTE', flexible: true, optional: 3, cell: ({ note }) => note ?? '' };
/** For the notes and for the fixes below the table. */
const MAX_LISTED = 5;

const COLUMNS: readonly Column<TaskLine>[] = [
  { head: 'AGE', optional: 5, right: true, cell: ({ since }, { now }) => formatAge(since, now) },
  { head: 'SINCE', wide: true, cell: ({ since }) => formatTimestamp(since) },
  {
    head: 'STATE',
    cell: ({ state, hold }) => hold ?? state,
    paint: ({ state, hold }, paint) => {
      if (hold !== undefined) return paint.yellow;
      if (state === 'done' || state === 'superseded') return paint.green;
      return state === 'failed' || state === 'dead' || state === 'given-up' ? paint.red : paint.yellow;
    },
  },
  { head: 'SLOT', cell: ({ slot }) => slot },
  { head: 'SUBJECT', flexible: true, cell: ({ subject }) => subject },
  { head: 'PRIORITY', optional: 1, cell: ({ priority }) => priority ?? '' },
  { head: 'NODE', cell: ({ node, nodeName }) => nodeName ?? (node === undefined ? '' : shortPeer(node)) },
  { head: 'ATTEMPTS', optional: 2, right: true, cell: ({ attempts }) => String(attempts) },
  NEXT_ATTEMPT,
  { head: 'KIND', wide: true, cell: ({ kind }) => kind },
  NOTE,
  { head: 'EVENT', id: true, cell: ({ eventId }) => eventId },
];

/** `-o name` prints event and slot, which `dlq retry` takes. */
export const tasksRendering: Rendering<readonly TaskLine[]> = {
  names: (tasks) => tasks.map(({ eventId, slot }) => `${eventId} ${slot}`),
  table: (tasks, display) => {
    const hasTimes = tasks.some(({ nextAttemptAt }) => nextAttemptAt !== undefined);
    const columns = COLUMNS.filter((column) => hasTimes || column !== NEXT_ATTEMPT);
    const notes = selectColumns(tasks, columns, display).includes(NOTE) ? '' : renderNotes(tasks, display);
    return renderTable(tasks, columns, display) + notes + renderOfflineNodes(tasks, display) + renderFixes(tasks);
  },
};

/** Replaces the column in a narrow window. That a node is offline has its own line. */
function renderNotes(tasks: readonly TaskLine[], display: Display): string {
  const noted = tasks.filter(
    ({ note, offline }) => note !== undefined && note !== (offline && formatOfflineNote(offline)),
  );
  const notes = [...Map.groupBy(noted, ({ note }) => note)].map(([note, group]) => {
    const more = group.length > 1 ? ` and ${group.length - 1} more` : '';
    return `${group[0]?.slot} for ${group[0]?.subject}${more}: ${note}`;
  });
  const lines = limitLines(notes, 'notes').map((line) => renderParagraph(sanitize(line), display, { hanging: 2 }));
  return lines.length === 0 ? '' : `\n${lines.join('')}`;
}

/** Below the table, because a narrow window truncates the notes. */
function renderOfflineNodes(tasks: readonly TaskLine[], display: Display): string {
  const holders = new Map(tasks.flatMap(({ offline }) => (offline ? [[offline.nodeName, offline] as const] : [])));
  const lines = [...holders.values()].map((holder) =>
    renderParagraph(`${sanitize(describeOfflineHolder(holder, display.now, 'its work'))}.`, display, { hanging: 2 }),
  );
  return lines.length === 0 ? '' : `\n${lines.join('')}`;
}

function renderFixes(tasks: readonly TaskLine[]): string {
  const fixes = [...new Set(tasks.flatMap(({ fix }) => fix ?? []))];
  const lines = limitLines(
    fixes.map((fix) => `fix: ${sanitize(fix)}`),
    'fixes',
  );
  return lines.length === 0 ? '' : `\n${lines.join('\n')}\n`;
}

function limitLines(lines: readonly string[], what: string): readonly string[] {
  if (lines.length <= MAX_LISTED) return lines;
  return [...lines.slice(0, MAX_LISTED), `${lines.length - MAX_LISTED} more: use -o json to see all ${what}.`];
}
