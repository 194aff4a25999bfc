import assert from 'node:assert/strict';
import { HOUR_MS, MINUTE_MS } from '../../../protocols/time.ts';
import { type Labels, workloadName } from '../../support/alerting/transcript.ts';
import { SEED } from '../../support/seeded-data.ts';
import { listWebhooks, ROUTE } from './alertmanager.ts';
import { runAlerts } from './run.ts';

/** Fires alerts one after the other, grouped as the manual advises. */
export async function fire(alerts: readonly Labels[], gapMs: number) {
  const firings = alerts.map((labels, i) => ({
    labels: { cluster: 'eu', ...labels },
    from: i * gapMs,
    until: Infinity,
  }));
  const { transcript, violations } = await runAlerts({ seed: SEED, webhooks: listWebhooks(firings, ROUTE, HOUR_MS) });
  return { transcript, violations, threads: transcript.posts.filter(({ thread }) => thread === undefined) };
}

export const SEVERITIES = { warning: ['warning'], critical: ['critical'], mixed: ['warning', 'warning', 'critical'] };

/** 200 related groups cost at most 3 threads, 6 investigations, and about one broadcast a minute. */
export async function assertStormIsBounded(severities: readonly string[], gapMs: number): Promise<void> {
  const alerts = Array.from({ length: 200 }, (_, i) => ({
    alertname: 'DatabaseDown',
    namespace: `team-${i}`,
    service: workloadName(i),
    severity: severities[i % severities.length] ?? '',
  }));
  const { transcript, violations, threads } = await fire(alerts, gapMs);
  const { posts, investigations } = transcript;
  assert.deepEqual(violations, [], [`SEED=${SEED}`, ...violations].join('\n'));
  assert.ok(threads.length >= 1 && threads.length <= 3, `${threads.length} threads`);
  assert.ok(investigations.length >= 1 && investigations.length <= 6, `${investigations.length} investigations`);
  const times = posts.filter(({ isBroadcast }) => isBroadcast).map(({ at }) => at);
  const early = times.filter((at, i) => at - (times[i - 1] ?? 0) < 0.8 * MINUTE_MS);
  // The first critical alert among warnings does not wait.
  assert.ok(early.length <= (severities.length > 1 ? 1 : 0), `${early.length} of ${times.length} broadcasts are early`);
}
