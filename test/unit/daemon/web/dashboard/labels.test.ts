import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatKind } from '../../../../../daemon/web/dashboard/page/parts/format.ts';
import { toDisplayState } from '../../../../../protocols/work/incomplete.ts';

test('dashboard / labels / kinds of event have the names that people know from GitHub', () => {
  assert.deepEqual(['commit_graph', 'pr_created', 'issue_opened'].map(formatKind), [
    'push',
    'PR created',
    'issue opened',
  ]);
});

test('dashboard / labels / an event with both results and dead letters has partly failed', () => {
  assert.equal(toDisplayState('partly'), 'partly failed');
  assert.equal(toDisplayState('partly', 'partial'), 'partly failed');
  assert.equal(toDisplayState('dead'), 'dead');
});
