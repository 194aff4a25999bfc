import { formatCommand } from '#protocols/display/event-text.ts';
import type { AuditLine } from '#protocols/records/audit-line.ts';
import { THREAD_COMMANDS } from '#protocols/work/thread-command.ts';
import { formatTimestamp } from '../../output/humanize.ts';
import type { Rendering } from '../../output/rendering.ts';
import { type Column, renderTable } from '../../output/table.ts';

const COLUMNS: readonly Column<AuditLine>[] = [
  { head: 'TIME', cell: ({ at }) => formatTimestamp(at) },
  { head: 'GENERAL', cell: ({ general }) => general },
  {
    head: 'ACTION',
    cell: ({ action }) => action,
    paint: ({ action }, paint) => (/-(refused|lost)$/.test(action) ? paint.yellow : (text) => text),
  },
  { head: 'ABOUT', cell: ({ subject }) => subject ?? '' },
  { head: 'WHAT', flexible: true, cell: formatDetails },
  { head: 'BY', wide: true, cell: ({ actor }) => actor ?? '' },
  { head: 'SLOT', wide: true, cell: ({ slot }) => slot ?? '' },
  { head: 'EVENT', wide: true, cell: ({ eventId }) => eventId ?? '' },
];

function formatDetails({ general, action, actor, payload }: AuditLine): string {
  const details = JSON.stringify(payload ?? {});
  const isCommand = general === 'people' && THREAD_COMMANDS.some((name) => name === action);
  return isCommand ? `${formatCommand(action, actor)}: ${details}` : details;
}

export const auditRendering: Rendering<readonly AuditLine[]> = {
  names: (lines) => lines.map(({ id }) => id),
  table: (lines, display) => renderTable(lines, COLUMNS, display),
};
