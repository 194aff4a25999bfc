import type { CheckView } from '#protocols/api/doctor.ts';
import type { Paint } from '../../output/paint.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';

const COLUMNS: readonly Column<CheckView>[] = [
  { head: 'CHECK', cell: ({ name }) => name },
  { head: 'RESULT', cell: ({ state }) => state, paint: ({ state }, paint) => pickColour(state, paint) },
  { head: 'NODES', cell: formatNodes },
  { head: 'DETAILS', flexible: true, cell: ({ about }) => about },
];

export const doctorRendering: Rendering<readonly CheckView[]> = {
  names: (checks) => checks.filter(({ state }) => state !== 'ok').map(({ name }) => name),
  table: (checks, display) => {
    const isMesh = new Set(checks.flatMap(({ nodes = [] }) => nodes)).size > 1;
    const columns = COLUMNS.filter(({ head }) => isMesh || head !== 'NODES');
    const label = (check: CheckView) =>
      isMesh && check.nodes ? `${check.name} on ${formatNodes(check, display)}` : check.name;
    const fixes = checks.flatMap((check) =>
      check.fix === undefined ? [] : [sanitize(`${label(check)}: ${check.fix}`)],
    );
    return `${renderTable(checks, columns, display)}${fixes.length === 0 ? '' : `\nWhat to do:\n${fixes.join('\n')}\n`}`;
  },
};

function formatNodes({ nodes = [] }: CheckView, { wide }: Display): string {
  return wide || nodes.length < 2 ? nodes.join(', ') : `${nodes[0]} +${nodes.length - 1}`;
}

function pickColour(state: CheckView['state'], paint: Paint): (text: string) => string {
  if (state === 'ok') return paint.green;
  return state === 'warning' ? paint.yellow : paint.red;
}
