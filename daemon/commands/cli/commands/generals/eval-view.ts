import { sumBy } from '#lib/sum.ts';
import type { EvalView } from '#protocols/api/eval.ts';
import { formatPercent } from '#protocols/display/percent.ts';
import { formatUsd } from '#protocols/work/cost.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';

const COLUMNS: readonly Column<EvalView>[] = [
  { head: 'GENERAL', cell: ({ general }) => general },
  {
    head: 'PASSED',
    right: true,
    cell: ({ passed, cases }) => `${passed} of ${cases.length}`,
    paint: ({ ok }, paint) => (ok ? paint.green : paint.red),
  },
  { head: 'THRESHOLD', right: true, cell: ({ passMark }) => formatPercent(passMark) },
  {
    head: 'BY',
    cell: ({ cases, endpoint }) =>
      endpoint ? `service ${endpoint}` : [...new Set(cases.map(({ engine }) => engine))].join(', '),
  },
  { head: 'TOKENS', wide: true, right: true, cell: ({ cases }) => String(sumTokens(cases)) },
  { head: 'COST', wide: true, right: true, cell: ({ cases }) => formatUsd(sumCost(cases)) },
];

/** `-o name` prints the generals that scored below their threshold. */
export const evaluationRendering: Rendering<readonly EvalView[]> = {
  names: (views) => views.filter(({ ok }) => !ok).map(({ general }) => general),
  table: (views, display) => `${renderTable(views, COLUMNS, display)}${renderFailures(views)}`,
};

function renderFailures(views: readonly EvalView[]): string {
  const lines = views.flatMap(({ general, cases }) =>
    cases.filter(({ passed }) => !passed).map(({ id, problems }) => `  ${general} ${id}: ${problems.join('; ')}`),
  );
  return lines.length === 0 ? '' : `\nFailed cases:\n${lines.map((line) => sanitize(line)).join('\n')}\n`;
}

function sumTokens(cases: EvalView['cases']): number {
  return sumBy(cases, ({ promptTokens, completionTokens }) => promptTokens + completionTokens);
}

function sumCost(cases: EvalView['cases']): number {
  return sumBy(cases, ({ costUsd }) => costUsd);
}
