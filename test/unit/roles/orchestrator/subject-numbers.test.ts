import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SubjectNumbers } from '../../../../roles/orchestrator/subject-numbers.ts';

function numbersOver(rows: Map<string, number>): SubjectNumbers {
  return new SubjectNumbers({ get: (_table, key) => rows.get(key), range: async () => [] });
}

test('orchestrator / subject numbers / each subject is counted from zero', () => {
  const numbers = numbersOver(new Map());
  assert.deepEqual([numbers.allocate('a'), numbers.allocate('a'), numbers.allocate('b')], [0, 1, 0]);
});

test('orchestrator / subject numbers / counting continues after the recorded numbers', () => {
  assert.equal(numbersOver(new Map([['a', 41]])).allocate('a'), 42);
});

test('orchestrator / subject numbers / only numbers whose record is not committed yet are remembered', () => {
  const rows = new Map<string, number>();
  const numbers = numbersOver(rows);
  const [first, second] = [numbers.allocate('a'), numbers.allocate('a')];
  rows.set('a', first);
  numbers.markCommitted('a', first);
  assert.equal(numbers.next('a'), 2);
  rows.set('a', second);
  numbers.markCommitted('a', second);
  assert.equal(numbers.next('a'), 2);
});
