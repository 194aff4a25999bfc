import type { AuditLine } from '#protocols/records/audit-line.ts';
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
  { head: 'WHAT', flexible: true, cell: ({ payload }) => JSON.stringify(payload ?? {}) },
  { head: 'BY', wide: true, cell: ({ actor }) => actor ?? '' },
  { head: 'SLOT', wide: true, cell: ({ slot }) => slot ?? '' },
  { head: 'EVENT', wide: true, cell: ({ eventId }) => eventId ?? '' },
];

export const auditRendering: Rendering<readonly AuditLine[]> = {
  names: (lines) => lines.map(({ id }) => id),
  table: (lines, display) => renderTable(lines, COLUMNS, display),
};
