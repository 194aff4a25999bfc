import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatDiagnosis } from '../../../../operator/notices/messages/alert-notice.ts';
import { resultOf } from '../../../fakes/records.ts';

test('notices / alert / the first message names the suspect below the diagnosis', () => {
  const suspect = { repository: 'acme/shop', number: 1, sha: 'a', title: 'Cache prices', author: 'ada', path: 'a.ts' };
  const result = { ...resultOf('Prices are missing. See the logs.'), change: { verdict: 'suspect', suspect } } as const;
  assert.deepEqual(formatDiagnosis(result).split('\n', 2), [
    'Diagnosis: Prices are missing.',
    'Suspect: pull request acme/shop#1 “Cache prices” by ada',
  ]);
});

test('notices / alert / the first message warns of an unconfirmed suspect before the model’s text', () => {
  const summary = 'No confirmed suspect. The model blamed pull request 99.\n\nIt is #99 by mallory. See the logs.';
  const result = { ...resultOf(summary), change: { verdict: 'unconfirmed' } } as const;
  assert.deepEqual(formatDiagnosis(result).split('\n', 2), [
    'No confirmed suspect',
    'Diagnosis (unconfirmed): It is #99 by mallory.',
  ]);
});
