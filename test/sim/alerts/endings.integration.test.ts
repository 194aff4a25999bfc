import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Queries } from '../../../operator/queries.ts';
import { formatEnding } from '../../../protocols/display/ending-text.ts';
import { DAY_MS, MINUTE_MS } from '../../../protocols/time.ts';
import { rangeRows } from '../../../roles/replica/tables/rows.ts';
import type { Labels } from '../../support/alerting/transcript.ts';
import { AlertMesh } from './mesh.ts';
import { passUntil } from './run.ts';

const CRASH = { alertname: 'CrashLoop', severity: 'critical', cluster: 'eu', namespace: 'shop', service: 'app1x' };
const pass = (mesh: AlertMesh, ms: number) => passUntil(mesh, mesh.transcript.now() + ms);
const formatNow = ({ transcript }: AlertMesh) => new Date(transcript.now()).toISOString();

/** Returns the function that resolves the alert. */
function fire(mesh: AlertMesh, own: Partial<Labels> = {}): () => void {
  const labels = { ...CRASH, repository: 'acme/shop', ...own } as Labels;
  const alert = { labels, startsAt: formatNow(mesh), fingerprint: JSON.stringify(labels) };
  const send = (status: 'firing' | 'resolved') => {
    const alerts = [{ ...alert, status, ...(status === 'resolved' && { endsAt: formatNow(mesh) }) }];
    const body = { groupKey: `${labels.cluster} ${labels.service}`, status, commonLabels: labels, alerts };
    mesh.send(body);
  };
  send('firing');
  return () => send('resolved');
}

function merge(mesh: AlertMesh, repository: string, number: number, ref: string): void {
  const html_url = `https://github.com/${repository}/pull/${number}`;
  const sides = { head: { ref, sha: 'a'.repeat(40) }, base: { ref: 'main', sha: 'b'.repeat(40) } };
  const times = { merged_at: formatNow(mesh), updated_at: formatNow(mesh) };
  const pull_request = { number, title: 'Undo the cache', html_url, merged: true, ...sides, ...times };
  const payload = { action: 'closed', pull_request, repository: { full_name: repository, private: false } };
  mesh.sendFromGitHub('pull_request', payload);
}

/** An alert that fires for 20 minutes, with merges before, during and after it. */
async function playOutage(mesh: AlertMesh, beforeEnd = () => {}): Promise<void> {
  await pass(mesh, MINUTE_MS);
  merge(mesh, 'acme/shop', 41, 'cache');
  await pass(mesh, MINUTE_MS);
  const resolve = fire(mesh, { pod: 'app1x-7d9f8b6c5d-x2x4z' });
  await pass(mesh, 10 * MINUTE_MS);
  merge(mesh, 'acme/payroll', 7, 'salaries');
  await pass(mesh, 5 * MINUTE_MS);
  merge(mesh, 'acme/shop', 42, 'revert/41');
  await pass(mesh, 5 * MINUTE_MS);
  beforeEnd();
  resolve();
  await pass(mesh, 5 * MINUTE_MS);
  merge(mesh, 'acme/shop', 43, 'later');
  await pass(mesh, MINUTE_MS);
}

/** Returns the first request of the alert's investigation. */
async function investigate(mesh: AlertMesh, labels: Partial<Labels>): Promise<string> {
  const before = mesh.transcript.investigations.length;
  fire(mesh, labels);
  await pass(mesh, 40 * MINUTE_MS);
  return mesh.transcript.investigations[before]?.text ?? assert.fail('the alert was not investigated');
}

test('endings / the thread and `explain` say how long the alert fired, its diagnosis, and what was merged', async () => {
  const mesh = new AlertMesh(1);
  await playOutage(mesh);
  const { title, text } = mesh.transcript.posts.at(-1) ?? assert.fail();
  assert.equal(title, 'Resolved: CrashLoop');
  const lines =
    /^Fired for 20 min, from .* UTC\.\nPartial diagnosis: It is cause\d+x\.\nMeanwhile, in this order:\n\d\d:\d\d Merged the revert acme\/shop#42 “Undo the cache”$/;
  assert.match(text, lines);
  const { replica, roster, runtime, card } = mesh.node('agents');
  const parts = { journal: replica, tables: replica.tables, roster, runtime, openEvents: () => 0 };
  const notifications = (await rangeRows(parts.tables, 'events')).filter(([, { eventId }]) =>
    eventId.startsWith('alert'),
  );
  assert.equal(notifications.length, 2);
  for (const [, { eventId }] of notifications) {
    const ending = (await new Queries({ self: card.peer }, parts).explain(eventId))?.ending ?? assert.fail(eventId);
    assert.equal(formatEnding(ending, { hasUrls: false }).join('\n'), text);
  }
  assert.deepEqual(mesh.troubles, []);
});

for (const victim of ['one', 'two'])
  test(`endings / without a chat, and after ${victim} was killed, a general that joins nine days later recalls it (L10)`, async () => {
    const mesh = new AlertMesh(2, { hasChat: false, keepMs: 3 * DAY_MS });
    await playOutage(mesh, () => mesh.clock.after(2_500, () => mesh.kill(victim, 3 * MINUTE_MS)));
    const { diagnosis } = mesh.transcript.investigations[0] ?? assert.fail();
    assert.equal(mesh.endingRecords.size, 1);
    for (let day = 0; day < 9; day++) await pass(mesh, DAY_MS);
    assert.ok(mesh.hasForgotten);
    mesh.kill('agents', DAY_MS);
    mesh.kill(victim, 1_000);
    mesh.join();
    await pass(mesh, 2 * MINUTE_MS);
    const request = await investigate(mesh, { pod: 'app1x-5c6b7f9d8f-q7w9k' });
    assert.match(request, /This is unverified/);
    assert.equal(request.match(/Fired for 20 min/g)?.length, 1);
    assert.match(request, new RegExp(`Partial diagnosis: It is ${diagnosis}\\.`));
    assert.match(request, /Merged the revert acme\/shop#42 https:\/\/github.com\/acme\/shop\/pull\/42/);
    for (const other of [{ service: 'app2x' }, { cluster: 'us' }])
      assert.doesNotMatch(await investigate(mesh, other), /Fired for/);
    assert.deepEqual(mesh.troubles, []);
  });

test('endings / a flapping alert has one ending, which keeps its diagnosis', async () => {
  const mesh = new AlertMesh(3);
  for (let flap = 0; flap < 3; flap++) {
    await pass(mesh, 2 * MINUTE_MS);
    const resolve = fire(mesh);
    await pass(mesh, 2 * MINUTE_MS);
    resolve();
  }
  await pass(mesh, DAY_MS);
  const request = await investigate(mesh, {});
  assert.deepEqual(request.match(/Fired [^,]*(?=, from .*\nPartial diagnosis: It is)/g), [
    'Fired on and off for 10 min',
  ]);
});
