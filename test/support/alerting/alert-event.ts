import assert from 'node:assert/strict';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { buildEventId } from '../../../protocols/ids.ts';
import type { EventRecord } from '../../../protocols/records/record.ts';
import { normalizeAlertmanager } from '../../../roles/aggregator/alerts/normalize.ts';
import type { PreviousNotification } from '../../../roles/aggregator/normalizer.ts';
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
  const sent = JSON.parse(JSON.stringify(payload));
  const receivedAt = Date.parse(sent.alerts[0]?.startsAt) || 0;
  const normalized = normalizeAlertmanager('', id, sent, { org: 'acme', receivedAt });
  assert.ok(normalized.status === 'event');
  return normalized.event;
}

/** A group that goes through the aggregator's comparison with its previous notification. */
export class AlertGroup {
  readonly #key: string;
  readonly #firing = new Map<string, object>();
  #previous: PreviousNotification | undefined;

  constructor(key: string) {
    this.#key = key;
  }

  /** Starts alerts, or starts them again. */
  fire(...alerts: readonly Labels[]): GroupChange {
    const startsAt = new Date(++notifications).toISOString();
    for (const { runbook_url, ...labels } of alerts) {
      const annotations = { summary: 'It restarts.', runbook_url };
      this.#firing.set(JSON.stringify(labels), { status: 'firing', labels, annotations, startsAt });
    }
    return this.#notify([]);
  }

  /** Without arguments, resolves all. */
  resolve(...alerts: readonly Labels[]): GroupChange {
    return this.#notify(this.silence(...alerts).map((alert) => ({ ...alert, status: 'resolved' })));
  }

  /** Removes alerts without a notification. */
  silence(...alerts: readonly Labels[]): object[] {
    const keys = alerts.length > 0 ? alerts.map((labels) => JSON.stringify(labels)) : [...this.#firing.keys()];
    const removed = keys.map((key) => this.#firing.get(key) ?? assert.fail(key));
    for (const key of keys) this.#firing.delete(key);
    return removed;
  }

  #notify(resolved: readonly object[]): GroupChange {
    const alerts = JSON.parse(JSON.stringify([...this.#firing.values(), ...resolved]));
    const payload = { groupKey: this.#key, alerts, commonLabels: alerts.length === 1 ? alerts[0].labels : {} };
    const id = buildEventId('alertmanager', `notification-${++notifications}`);
    const { event, alerts: state } = normalizeAlertmanager('', id, payload, {
      org: 'acme',
      receivedAt: 0,
      previous: this.#previous,
    });
    this.#previous = { at: 0, alerts: state };
    return { event, alerts: state };
  }
}

export type GroupChange = Pick<EventRecord, 'event' | 'alerts'>;
