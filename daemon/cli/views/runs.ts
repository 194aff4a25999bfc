import type { RunLine, RunWanted } from '../../../protocols/api/run.ts';
import type { RunPhase } from '../../../protocols/run.ts';
import { clean } from '../output/clean.ts';
import type { Display, Rendering } from '../output/rendering.ts';
import { type Column, table } from '../output/table.ts';
import { ago, clock } from '../output/words.ts';
import { dollars, grouped } from './usage.ts';

const PAINTS: Readonly<Record<RunPhase, keyof Display['paint']>> = {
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
  { head: 'PHASE', cell: ({ phase }) => phase, paint: ({ phase }, paint) => paint[PAINTS[phase]] },
  { head: 'FOR', right: true, cell: ({ since }, { now }) => ago(since, now) },
  { head: 'SINCE', wide: true, cell: ({ since }) => clock(since) },
  { head: 'REPOSITORY', cell: ({ repository }) => repository },
  { head: 'BRANCH', cell: ({ branches }) => branches.join(',') },
  { head: 'ATTEMPT', wide: true, right: true, cell: ({ attempt }) => String(attempt) },
  { head: 'CLUSTER', wide: true, cell: ({ cluster }) => cluster },
  {
    head: 'TOKENS',
    wide: true,
    right: true,
    cell: ({ usage }) => (usage ? grouped(usage.promptTokens + usage.completionTokens) : ''),
  },
  { head: 'COST', wide: true, right: true, cell: ({ usage }) => (usage ? dollars(usage.costNanoUsd, 4) : '') },
  { head: 'EVENT', id: true, cell: ({ eventId }) => eventId },
  { head: 'WHY', flexible: true, cell: ({ message }) => message ?? '' },
];

export const runsRendering: Rendering<readonly RunLine[]> = {
  names: (lines) => lines.map(({ run }) => run),
  table: (lines, display) => table(lines, COLUMNS, display),
};

export const runWantedRendering: Rendering<RunWanted> = {
  names: ({ eventId }) => [eventId],
  table: ({ eventId, branch }) =>
    `${clean(eventId)} will write to ${clean(branch)}\n  next: \`mindmesh explain ${clean(eventId)}\`, \`mindmesh runs -w\`\n`,
};
