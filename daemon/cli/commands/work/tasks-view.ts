import type { TaskLine } from '../../../../protocols/api/work.ts';
import { describeOfflineHolder } from '../../../../protocols/display/offline-text.ts';
import { formatAge, formatTimestamp, shortPeer } from '../../output/humanize.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';
import { renderParagraph } from '../../output/wrap.ts';
import { formatDelay } from '../../views/review-state.ts';

const NEXT_ATTEMPT: Column<TaskLine> = {
  head: 'NEXT ATTEMPT',
  cell: ({ nextAttemptAt: at }, { now }) => (at === undefined ? '' : formatDelay(at, now)),
};
const MAX_FIXES = 5;

const COLUMNS: readonly Column<TaskLine>[] = [
  { head: 'AGE', right: true, cell: ({ since }, { now }) => formatAge(since, now) },
  { head: 'SINCE', wide: true, cell: ({ since }) => formatTimestamp(since) },
  {
    head: 'STATE',
    cell: ({ state }) => state,
    paint: ({ state }, paint) => {
      if (state === 'done' || state === 'superseded') return paint.green;
      return state === 'failed' || state === 'dead' || state === 'given-up' ? paint.red : paint.yellow;
    },
  },
  { head: 'SLOT', cell: ({ slot }) => slot },
  { head: 'SUBJECT', flexible: true, cell: ({ subject }) => subject },
  { head: 'PRIORITY', cell: ({ priority }) => priority ?? '' },
  { head: 'NODE', cell: ({ node, nodeName }) => nodeName ?? (node === undefined ? '' : shortPeer(node)) },
  { head: 'ATTEMPTS', right: true, cell: ({ attempts }) => String(attempts) },
  NEXT_ATTEMPT,
  { head: 'KIND', wide: true, cell: ({ kind }) => kind },
  { head: 'NOTE', flexible: true, cell: ({ note }) => note ?? '' },
  { head: 'EVENT', id: true, cell: ({ eventId }) => eventId },
];

/** `-o name` prints event and slot, which `dlq retry` takes. */
export const tasksRendering: Rendering<readonly TaskLine[]> = {
  names: (tasks) => tasks.map(({ eventId, slot }) => `${eventId} ${slot}`),
  table: (tasks, display) => {
    const hasTimes = tasks.some(({ nextAttemptAt }) => nextAttemptAt !== undefined);
    const columns = COLUMNS.filter((column) => hasTimes || column !== NEXT_ATTEMPT);
    return renderTable(tasks, columns, display) + renderOfflineNodes(tasks, display) + renderFixes(tasks);
  },
};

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
  const more = fixes.length > MAX_FIXES ? [`${fixes.length - MAX_FIXES} more: use -o json to see all fixes.`] : [];
  const lines = [...fixes.slice(0, MAX_FIXES).map((fix) => `fix: ${sanitize(fix)}`), ...more];
  return lines.length === 0 ? '' : `\n${lines.join('\n')}\n`;
}
