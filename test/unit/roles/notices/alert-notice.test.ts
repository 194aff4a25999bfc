import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildAlertNotice } from '../../../../roles/notices/messages/alert-notice.ts';
import { alertEvent } from '../../../support/alerting/alert-event.ts';

test('notices / alert / the severity is in the words of the alert, unless its group is worse', () => {
  const event = alertEvent([{ severity: 'warning' }]);
  assert.match(buildAlertNotice(event, 'firing').text, /severity=warning/);
  assert.match(buildAlertNotice({ ...event, severity: 'critical' }, 'firing').text, /severity=critical/);
});
