import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildAlertNotice, buildRootNotice } from '../../../../roles/notices/messages/alert-notice.ts';
import { resultOf } from '../../../fakes/records.ts';
import { alertEvent } from '../../../support/alerting/alert-event.ts';

test('notices / alert / the severity is in the words of the alert, unless its group is worse', () => {
  const event = alertEvent([{ severity: 'warning' }]);
  assert.match(buildAlertNotice(event, 'firing').text, /severity=warning/);
  assert.match(buildAlertNotice({ ...event, severity: 'critical' }, 'firing').text, /severity=critical/);
});

test('notices / alert / the first message names the suspect below the diagnosis', () => {
  const suspect = { repository: 'acme/shop', number: 1, sha: 'a', title: 'Cache prices', author: 'ada', path: 'a.ts' };
  const result = { ...resultOf('Prices are missing. See the logs.'), change: { verdict: 'suspect', suspect } } as const;
  assert.deepEqual(buildRootNotice(alertEvent([{}]), 'firing', result).text.split('\n', 2), [
    'Diagnosis: Prices are missing.',
    'Suspect: pull request acme/shop#1 “Cache prices” by ada',
  ]);
});
