import assert from 'node:assert/strict';
import { test } from 'node:test';
import { routesRendering } from '../../daemon/commands/cli/commands/work/routes-view.ts';
import { PLAIN } from '../../daemon/commands/cli/output/paint.ts';
import { HOUR_MS } from '../../protocols/time.ts';
import { startSlackLab } from '../support/slack-lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { testMesh } from './mesh.ts';

test('e2e / schedules / a time is answered in the chat once, although its orchestrator is killed, and the next is shown', async (t) => {
  const slack = await startSlackLab();
  t.after(() => slack.stop());
  // Kathmandu is 5:45 ahead all year. The last time was two hours ago, so it is caught up at the start.
  const last = new Date(Math.floor(Date.now() / HOUR_MS - 2) * HOUR_MS);
  const cron = `45 ${(last.getUTCHours() + 5) % 24} * * *`;
  const schedule = { cron, timeZone: 'Asia/Kathmandu', ask: 'Is all well?', catchUp: '6h' };
  const { mesh, end } = await testMesh({
    env: { MINDMESH_SLACK_TOKEN: slack.token },
    overrides: {
      slack: { baseUrl: slack.baseUrl },
      notices: { channels: [{ slack: slack.channelId }] },
      routes: [{ name: 'daily', schedule, generals: ['triage'] }],
    },
  });
  t.after(end);
  const listEvents = () => mesh.client('orchestrator').events({ limit: 50 });
  mesh.start('aggregator');
  const orchestrator = mesh.start('orchestrator');
  await waitFor('the time to be fired', async () => (await listEvents()).length > 0, 90_000);
  orchestrator.signal('SIGKILL');
  await orchestrator.exited;
  mesh.start('orchestrator');
  mesh.start('general');
  await mesh.waitUntilReady();
  await waitFor('the answer', () => slack.messages().length > 0, 90_000);
  const titles = slack.messages().map(({ title }) => title);
  assert.deepEqual([titles, (await listEvents()).length], [['triage-general (test) on schedule daily'], 1]);
  const [route] = await mesh.client('orchestrator').routes();
  assert.equal(route?.schedule?.next, new Date(last.getTime() + 24 * HOUR_MS).toISOString());
  assert.match(
    routesRendering.table([route], { paint: PLAIN, width: undefined, wide: false, now: 0 }),
    /^daily +1 .*\n +when +cron 45 .*\n +next +\d{4}-\d\d-\d\d \d\d:45 Asia\/Kathmandu/m,
  );
});
