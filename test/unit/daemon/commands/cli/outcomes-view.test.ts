import assert from 'node:assert/strict';
import { test } from 'node:test';
import { outcomesRendering } from '../../../../../daemon/commands/cli/commands/generals/outcomes-view.ts';
import { PLAIN } from '../../../../../daemon/commands/cli/output/paint.ts';
import type { OutcomeLine } from '../../../../../protocols/api/outcomes.ts';
import { buildOutcomeCounts } from '../../../../../protocols/records/outcome-records.ts';
import { NOW } from './fixture-views.ts';

const COUNTS = buildOutcomeCounts(() => 9);

function render(proofs?: OutcomeLine['proofs']): string {
  const lines = [
    { name: 'code-review-general', ...COUNTS, proofs, observed: proofs && 4 },
    { name: 'security-general', ...COUNTS },
  ];
  return outcomesRendering.table(
    { by: 'general', since: '2023-10-16', lines, total: { ...COUNTS, proofs } },
    { paint: PLAIN, wide: false, width: 80, now: NOW },
  );
}

test('cli / outcomes / proofs add a table, with only the lines that have any', () => {
  const table = `findings with a proof
GENERAL              REPRODUCED  OBSERVED  NOT REPRODUCED  COULD NOT BE RUN
code-review-general           3         4               2                 0
`;
  assert.equal(render({ reproduced: 3, 'not-reproduced': 6, 'not-run': 0 }), `${render()}\n${table}`);
  assert.doesNotMatch(render(), /proof|reproduced/i);
});
