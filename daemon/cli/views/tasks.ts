import type { TaskLine } from '../../../protocols/api/work.ts';
import { formatAge, formatTimestamp, shortPeer } from '../output/humanize.ts';
import type { Rendering } from '../output/rendering.ts';
import { type Column, renderTable } from '../output/table.ts';

const COLUMNS: readonly Column<TaskLine>[] = [
  { head: 'AGE', right: true, cell: ({ since }, { now }) => formatAge(since, now) },
  { head: 'SINCE', wide: true, cell: ({ since }) => formatTimestamp(since) },
  {
    head: 'STATE',
    cell: ({ state }) => state,
    paint: ({ state }, paint) => {
      if (state === 'done' || state === 'superseded') return paint.green;
      return state === 'failed' || state === 'dead' ? paint.red : paint.yellow;
    },
  },
  { head: 'SLOT', cell: ({ slot }) => slot },
  { head: 'SUBJECT', flexible: true, cell: ({ subject }) => subject },
  { head: 'PRIORITY', cell: ({ priority }) => priority ?? '' },
  { head: 'NODE', cell: ({ node, nodeName }) => nodeName ?? (node === undefined ? '' : shortPeer(node)) },
  { head: 'ATTEMPTS', right: true, cell: ({ attempts }) => String(attempts) },
  { head: 'KIND', wide: true, cell: ({ kind }) => kind },
  { head: 'NOTE', flexible: true, cell: ({ note }) => note ?? '' },
  { head: 'EVENT', id: true, cell: ({ eventId }) => eventId },
];

/** `-o name` prints event and slot, which `dlq retry` takes. */
export const tasksRendering: Rendering<readonly TaskLine[]> = {
  names: (tasks) => tasks.map(({ eventId, slot }) => `${eventId} ${slot}`),
  table: (tasks, display) => renderTable(tasks, COLUMNS, display),
};
