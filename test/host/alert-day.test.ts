import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { judgeAlerts } from '../support/alerting/oracle.ts';
import type { Labels } from '../support/alerting/transcript.ts';
import { alertOf, type OnCall, startOnCall } from './on-call.ts';

const STANDING = alertOf('KubeJobFailed', 'shop', 'warning');
const CRASH = alertOf('KubePodCrashLooping', 'shop');
const VOLUME = alertOf('KubePersistentVolumeFillingUp', 'data');
const QUOTA = alertOf('KubeQuotaAlmostFull', 'search', 'warning');

describe('a day of a real Alertmanager that groups by namespace', () => {
  const stops: (() => Promise<void>)[] = [];
  let day: OnCall;
  before(async () => {
    day = await startOnCall({ after: (stop) => stops.push(stop) });
  });
  after(async () => {
    for (const stop of stops.toReversed()) await stop();
  });

  async function investigate(labels: Labels) {
    const post = await day.announce(labels);
    await day.awaitDiagnosis(post);
    await day.awaitReply(post, new RegExp(`^triage-general .* on ${labels.alertname}`));
    return post;
  }

  it('host / alert day / a critical alert that joins a standing warning is announced under its own name', async () => {
    await day.boot(24);
    await Promise.all([STANDING, VOLUME, QUOTA].map(investigate));
    await day.silence(VOLUME);
    await day.end(VOLUME);
    await day.boot(20);
    const crash = await investigate(CRASH);
    assert.ok(!crash.versions.some(({ text }) => text.includes(STANDING.service)));
    await day.end(CRASH);
    await day.awaitReply(crash, /^Resolved/);
    await day.awaitReminders(STANDING);
  });

  it('host / alert day / reminders cost nothing, also after a kill', async () => {
    const count = () => [day.transcript.posts.length, day.transcript.requests.length];
    const known = count();
    await day.boot(8);
    await day.awaitReminders(STANDING, QUOTA);
    assert.deepEqual(count(), known);
  });

  it('host / alert day / a second crash, an escalation, and a volume after a silenced one are investigated', async () => {
    await Promise.all([CRASH, { ...QUOTA, severity: 'critical' }, alertOf(VOLUME.alertname, 'data')].map(investigate));
  });

  it('host / alert day / a storm and a flapping alert reach the channel, and nothing of the day is hidden', async () => {
    const { transcript } = day;
    const known = transcript.investigations.length;
    await day.end(CRASH);
    await day.awaitReminders(STANDING);
    const first = await day.announce(alertOf('DatabaseDown', 'team-0'));
    await Promise.all(Array.from({ length: 24 }, (_, i) => day.fire(alertOf('DatabaseDown', `team-${i % 6}`))));
    await day.announce(CRASH);
    await day.awaitReply(first, /^Also firing/);
    const isOutstanding = (violation: string) => /^(unannounced|uninvestigated)/.test(violation);
    await day.until('all alerts of the storm', () => !judgeAlerts(transcript).some(isOutstanding));
    assert.deepEqual(judgeAlerts(transcript), []);
    assert.ok(transcript.investigations.length - known <= 6);
  });
});
