import type { EventLine } from '#protocols/api/operator.ts';
import { toEventDisplayState } from '#protocols/display/alert-text.ts';
import { splitFindings } from '#protocols/display/event-findings.ts';
import { labelEvent } from '#protocols/display/event-text.ts';
import { formatSeverityCounts } from '#protocols/display/results-text.ts';
import { formatAge, formatTimestamp } from '../../output/humanize.ts';
import type { Paint } from '../../output/paint.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';

const COLUMNS: readonly Column<EventLine>[] = [
  { head: 'AGE', right: true, cell: ({ at }, { now }) => formatAge(at, now) },
  { head: 'RECEIVED', wide: true, cell: ({ at }) => formatTimestamp(at) },
  { head: 'KIND', cell: formatKind },
  { head: 'TYPE', wide: true, cell: ({ type }) => type },
  { head: 'SUBJECT', flexible: true, cell: ({ subject }) => subject },
  { head: 'ACTOR', flexible: true, cell: ({ actor }) => actor },
  { head: 'STATE', cell: toEventDisplayState, paint: (line, paint) => paintState(toEventDisplayState(line), paint) },
  { head: 'EVENT', id: true, cell: ({ eventId }) => eventId },
];

/** Only search results have findings. */
const FINDINGS: Column<EventLine> = { head: 'FINDINGS', cell: formatFindings };
const INCIDENT: Column<EventLine> = { head: 'INCIDENT', id: true, cell: ({ alert }) => alert?.incident ?? '' };

export const eventsRendering: Rendering<readonly EventLine[]> = {
  names: (events) => events.map(({ eventId }) => eventId),
  table: (events, display) =>
    renderTable(
      events,
      COLUMNS.toSpliced(
        -1,
        0,
        ...(events.some(({ findings }) => findings) ? [FINDINGS] : []),
        ...(events.some(hasJoinedIncident) ? [INCIDENT] : []),
      ),
      display,
    ),
};

/** Renders a new or changed event, with a time instead of an age because the line stays on the screen. */
export function renderTailLine(line: EventLine, { paint, wide }: Display): string {
  const { at, subject, actor, eventId } = line;
  const state = toEventDisplayState(line);
  const time = new Date(at).toISOString();
  const parts = [
    paint.dim(wide ? time : time.slice(11, 19)),
    paintState(state, paint)(sanitize(state).padEnd('received'.length)),
    formatKind(line).padEnd('review_submitted'.length),
    sanitize(subject),
    sanitize(actor) || '-',
    eventId,
  ];
  return `${parts.join('  ')}\n`;
}

function formatFindings(line: EventLine): string {
  const { open, closed } = splitFindings(line);
  return [formatSeverityCounts(open), ...closed].filter(Boolean).join(', ');
}

function formatKind(line: EventLine): string {
  return labelEvent(line) ?? line.kind;
}

/** Most alerts are alone in their incident, and need no such column. */
function hasJoinedIncident({ eventId, alert }: EventLine): boolean {
  return alert !== undefined && alert.reason !== 'resolved' && (alert.incident ?? eventId) !== eventId;
}

function paintState(state: string, paint: Paint): (text: string) => string {
  if (state === 'done') return paint.green;
  return state === 'dead' || state === 'partly failed' || state === 'not done' ? paint.red : paint.yellow;
}
