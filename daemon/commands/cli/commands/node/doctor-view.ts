import type { CheckView } from '#protocols/api/doctor.ts';
import type { Paint } from '../../output/paint.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';

const COLUMNS: readonly Column<CheckView>[] = [
  { head: 'CHECK', cell: ({ name }) => name },
  { head: 'RESULT', cell: ({ state }) => state, paint: ({ state }, paint) => pickColour(state, paint) },
  { head: 'DETAILS', flexible: true, cell: ({ about }) => about },
];

export const doctorRendering: Rendering<readonly CheckView[]> = {
  names: (checks) => checks.filter(({ state }) => state !== 'ok').map(({ name }) => name),
  table: (checks, display) => {
    const fixes = checks.flatMap(({ name, fix }) => (fix === undefined ? [] : [`${sanitize(name)}: ${sanitize(fix)}`]));
    return `${renderTable(checks, COLUMNS, display)}${fixes.length === 0 ? '' : `\nWhat to do:\n${fixes.join('\n')}\n`}`;
  },
};

function pickColour(state: CheckView['state'], paint: Paint): (text: string) => string {
  if (state === 'ok') return paint.green;
  return state === 'warning' ? paint.yellow : paint.red;
}
