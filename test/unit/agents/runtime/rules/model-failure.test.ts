import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeModelFailure } from '../../../../../agents/runtime/rules/offline-rules.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { formatCause } from '../../../../../protocols/work/incomplete.ts';

test('model failure / a budget that is smaller than one call is not blamed on the change', () => {
  const facts = { whose: 'the org', wanted: '$2', limit: '$1', period: 'day', key: 'model.budgets.day' };
  const { cause = 'model' } = describeModelFailure(new MeshError('budget-too-small', facts));
  assert.equal(formatCause({ cause }), 'the daily or monthly model budget is too small for this work');
});
