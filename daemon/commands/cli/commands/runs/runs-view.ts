import type { RunLine, RunRequestResult } from '#protocols/api/run.ts';
import { formatNanoUsd } from '#protocols/work/cost.ts';
import type { RunPhase } from '#protocols/work/run.ts';
import { formatAge, formatTimestamp } from '../../output/humanize.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';
import { groupDigits } from '../../views/usage.ts';

const PHASE_STYLES: Readonly<Record<RunPhase, keyof Display['paint']>> = {
  Pending: 'dim',
  Locked: 'yellow',
  Running: 'bold',
  Suspended: 'yellow',
  Succeeded: 'green',
  Failed: 'red',
  Cancelled: 'dim',
};

const COLUMNS: readonly Column<RunLine>[] = [
  { head: 'RUN', cell: ({ run }) => run },
  { head: 'KIND', cell: ({ kind }) => kind },
  { head: 'PHASE', cell: ({ phase }) => phase, paint: ({ phase }, paint) => paint[PHASE_STYLES[phase]] },
  { head: 'FOR', right: true, cell: ({ since }, { now }) => formatAge(since, now) },
  { head: 'SINCE', wide: true, cell: ({ since }) => formatTimestamp(since) },
  { head: 'REPOSITORY', cell: ({ repository }) => repository },
  { head: 'BRANCH', cell: ({ branches }) => branches.join(',') },
  { head: 'ATTEMPT', wide: true, right: true, cell: ({ attempt }) => String(attempt) },
  { head: 'CLUSTER', wide: true, cell: ({ cluster }) => cluster },
  {
    head: 'TOKENS',
    wide: true,
    right: true,
    cell: ({ usage }) => (usage ? groupDigits(usage.promptTokens + usage.completionTokens) : ''),
  },
  { head: 'COST', wide: true, right: true, cell: ({ usage }) => (usage ? formatNanoUsd(usage.costNanoUsd) : '') },
  { head: 'EVENT', id: true, cell: ({ eventId }) => eventId },
  { head: 'REASON', flexible: true, cell: ({ message }) => message ?? '' },
];

export const runsRendering: Rendering<readonly RunLine[]> = {
  names: (lines) => lines.map(({ run }) => run),
  table: (lines, display) => renderTable(lines, COLUMNS, display),
};

export const runRequestedRendering: Rendering<RunRequestResult> = {
  names: ({ eventId }) => [eventId],
  table: ({ eventId, branch, warning }) =>
    `${sanitize(eventId)} will write to ${sanitize(branch)}\n${warning ? `  warning: ${sanitize(warning)}\n` : ''}  next: \`mindmesh explain ${sanitize(eventId)}\`, \`mindmesh runs -w\`\n`,
};
