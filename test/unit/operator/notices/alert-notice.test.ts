import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildAlertNotice, formatDiagnosis } from '../../../../operator/notices/messages/alert-notice.ts';
import { resultOf } from '../../../fakes/records.ts';

test('notices / alert / the first message names the suspect below the diagnosis', () => {
  const suspect = { repository: 'acme/shop', number: 1, sha: 'a', title: 'Cache prices', author: 'ada', path: 'a.ts' };
  const result = { ...resultOf('Prices are missing. See the logs.'), change: { verdict: 'suspect', suspect } } as const;
  assert.deepEqual(formatDiagnosis(result).split('\n', 2), [
    'Diagnosis: Prices are missing.',
    'Suspect: pull request acme/shop#1 “Cache prices” by ada',
  ]);
});

test('notices / alert / the first message has the next step and the doubt, and its notification has the place', () => {
  const plain = resultOf('The limit is too low.');
  const answer = { ...plain.answer, confidence: 0.3, recommendations: ['Run `kubectl top pod`.', 'Wait.'] };
  const result = { ...plain, general: 'triage-general', engine: 'model', answer } as const;
  const caption = 'Down cluster=eu deployment=shop';
  const alert = { identity: 'a', name: 'Down', caption, labels: {}, severity: 'high', severityWord: 'high' } as const;
  const { text, preview } = buildAlertNotice('firing', { alerts: [{ ...alert, investigation: { result } }] });
  assert.deepEqual(text.split('\n', 3), [
    'Diagnosis (unsure): The limit is too low.',
    'Next, in cluster prod-us: Run `kubectl top pod`.',
    `high: \`${caption}\``,
  ]);
  assert.equal(preview, caption);
});

test('notices / alert / the first message warns of an unconfirmed suspect before the model’s text', () => {
  const summary = 'No confirmed suspect. The model blamed pull request 99.\n\nIt is #99 by mallory. See the logs.';
  const result = { ...resultOf(summary), change: { verdict: 'unconfirmed' } } as const;
  assert.deepEqual(formatDiagnosis(result).split('\n', 2), [
    'No confirmed suspect',
    'Diagnosis (unconfirmed): It is #99 by mallory.',
  ]);
});
