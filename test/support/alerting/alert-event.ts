import assert from 'node:assert/strict';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { buildEventId } from '../../../protocols/ids.ts';
import { normalizeAlertmanager } from '../../../roles/aggregator/alerts/normalize.ts';
import { notification } from '../alerts.ts';

type Labels = Readonly<Record<string, string>>;

let notifications = 0;

/** Returns the event of a group with one firing alert for each set of labels, as the aggregator makes it. */
export function alertEvent(
  labels: readonly Labels[],
  { group = 'errors', startsAt }: { readonly group?: string; readonly startsAt?: string } = {},
): MeshEvent {
  const all = labels.map((own): Labels => ({ alertname: 'HighErrorRate', service: 'api', ...own }));
  const shared = Object.entries(all[0] ?? {}).filter(([name, value]) => all.every((each) => each[name] === value));
  const alerts = all.map((each) => ({ labels: each, summary: '7 % of requests fail', ...(startsAt && { startsAt }) }));
  const payload = notification(alerts, { groupKey: group, commonLabels: Object.fromEntries(shared) });
  const id = buildEventId('alertmanager', `notification-${++notifications}`);
  const normalized = normalizeAlertmanager('', id, JSON.parse(JSON.stringify(payload)), { org: 'acme', receivedAt: 0 });
  assert.ok(normalized.status === 'event');
  return normalized.event;
}
