import { plural } from '#lib/plural.ts';
import type { ExplainView } from '#protocols/api/operator.ts';
import type { DeadLetter, DeadLetterChange } from '#protocols/api/work.ts';
import { formatListState } from '#protocols/display/seen-state.ts';
import { renderFacts } from '../../output/facts.ts';
import { formatAge, formatTimestamp } from '../../output/humanize.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';
import { renderTask } from '../../views/task.ts';

const COLUMNS: readonly Column<DeadLetter>[] = [
  { head: 'AGE', right: true, cell: ({ at }, { now }) => formatAge(at, now) },
  { head: 'FAILED AT', wide: true, cell: ({ at }) => formatTimestamp(at) },
  { head: 'SLOT', cell: ({ slot }) => slot },
  { head: 'KIND', cell: ({ kind }) => kind },
  { head: 'SUBJECT', flexible: true, cell: ({ subject }) => subject },
  { head: 'ATTEMPTS', right: true, cell: ({ attempts }) => String(attempts) },
  { head: 'ROUND', wide: true, right: true, cell: ({ round }) => String(round) },
  { head: 'REASON', wide: true, flexible: true, cell: ({ reason }) => reason },
  { head: 'EVENT', id: true, cell: ({ eventId }) => eventId },
];

/** `-o name` prints event and slot, which `dlq retry` and `dlq drop` take. */
export const deadLettersRendering: Rendering<readonly DeadLetter[]> = {
  names: (letters) => letters.map(({ eventId, slot }) => `${eventId} ${slot}`),
  table: (letters, display) => {
    if (letters.length === 0) return renderTable(letters, COLUMNS, display);
    const groups = Map.groupBy(letters, ({ cause }) => cause.id);
    return [...groups].map(([id, group]) => renderCause(id, group, display)).join('\n');
  },
};

/** Renders the dead letters of one cause, below the reason and fix of the newest. */
function renderCause(id: string, letters: readonly DeadLetter[], display: Display): string {
  const { cause, reason = '', fix } = letters[0] ?? {};
  const total = cause?.count ?? letters.length;
  const shown = total > letters.length ? `, ${letters.length} shown` : '';
  const title = `cause ${id}: ${plural(total, 'dead letter')}${shown}`;
  const rows: [string, string][] = [['why', reason]];
  if (fix !== undefined) rows.push(['fix', fix]);
  const order = letters.every(({ isFinal }) => isFinal) ? 'drop' : 'retry';
  rows.push(['then', `mindmesh dlq ${order} --cause ${id} --seen ${formatListState(letters)}`]);
  return `${display.paint.bold(sanitize(title))}\n${renderFacts(rows, display)}${renderTable(letters, COLUMNS, display)}`;
}

/** The dead slots of an event: which nodes were asked, what was tried, and why it ended. */
export const deadLetterRendering: Rendering<ExplainView> = {
  names: ({ eventId, tasks }) => tasks.map(({ slot }) => `${eventId} ${slot}`),
  table: (view, display) => {
    const title = view.title === '' ? '' : `: ${sanitize(view.title)}`;
    const rows: [string, string][] = [
      ['event', view.eventId],
      ['what', `${view.kind} (${view.type})`],
      ['received', formatTimestamp(view.receivedAt)],
    ];
    const tasks = view.tasks.map((task) => renderTask(task, view.names ?? {}, display));
    const next = view.tasks.every(({ isFinal }) => isFinal)
      ? `  next: a retry cannot succeed; remove it from the list with \`mindmesh dlq drop ${view.eventId}\`.\n`
      : `  next: fix the cause, then \`mindmesh dlq retry ${view.eventId}\`; or remove it from the list with \`dlq drop\`.\n`;
    return [
      `${display.paint.bold(sanitize(view.subject))}${title}\n${renderFacts(rows, display)}`,
      ...tasks,
      next,
    ].join('\n');
  },
};

/** @param action what was done with the slots: `retried` or `dropped` */
export function changeRendering(action: string): Rendering<DeadLetterChange> {
  return {
    names: ({ eventId, slots }) => slots.map((slot) => `${eventId} ${slot}`),
    table: ({ eventId, slots }) => slots.map((slot) => `${slot} of ${eventId}: ${action}\n`).join(''),
  };
}

/** The same for many events. */
export function changesRendering(action: string): Rendering<readonly DeadLetterChange[]> {
  const one = changeRendering(action);
  return {
    names: (changes) => changes.flatMap((change) => one.names(change)),
    table: (changes, display) =>
      changes.map((change) => one.table(change, display)).join('') ||
      `No matching dead letters: nothing was ${action}.\n`,
  };
}
