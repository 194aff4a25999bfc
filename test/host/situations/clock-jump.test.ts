import assert from 'node:assert/strict';
import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { buildEventId } from '../../../protocols/ids.ts';
import { DAY_MS, HOUR_MS } from '../../../protocols/time.ts';
import { releasedDaemon } from '../../../scripts/build/released-daemon.ts';
import { ONE_OF_EACH, testMesh } from '../../e2e/mesh.ts';
import { scriptedHttp } from '../../support/scripted-http.ts';
import { waitFor } from '../../support/wait-for.ts';
import { assertDone, hasConcern, postIssue } from './issues.ts';

const ANSWER = JSON.stringify({ summary: 'Read.', findings: [], recommendations: [], confidence: 1, labels: [] });
const COMPLETION = JSON.stringify({ choices: [{ finish_reason: 'stop', message: { content: ANSWER } }] });
const NODES = ONE_OF_EACH.map(({ name }) => name);

for (const jumping of [['orchestrator'], ['general'], NODES]) {
  test(`host / situations / the clock of ${jumping.join(', ')} jumps a day ahead and back`, async (t) => {
    const dir = await mkdtemp(join(tmpdir(), 'mindmesh-clock-'));
    const setClocks = async (aheadMs: number, names = jumping) => {
      for (const name of names) {
        await writeFile(join(dir, 'next'), String(-aheadMs));
        await rename(join(dir, 'next'), join(dir, name));
      }
    };
    await setClocks(0, NODES);
    const answering = Promise.withResolvers<void>();
    const model = await scriptedHttp(t, async ({ method }) => {
      if (method !== 'POST') return { json: '{"data":[{"id":"scripted"}]}' };
      await answering.promise;
      return { json: COMPLETION };
    });
    const { command, args } = await releasedDaemon();
    const schedule = {
      cron: `0 ${new Date(Date.now() - 2 * HOUR_MS).getUTCHours()} * * *`,
      ask: 'Is all well?',
      catchUp: '6h',
    };
    const { mesh, end } = await testMesh({
      launcher: { command, args: ['--import', join(import.meta.dirname, '../week/shifted-clock.ts'), ...args] },
      overrides: {
        model: { baseUrl: `${model.url}/v1`, name: 'scripted', context: 200_000 },
        routes: [{ name: 'daily', schedule, generals: ['triage'] }],
      },
    });
    t.after(async () => {
      answering.resolve();
      await end();
      await rm(dir, { recursive: true });
    });
    for (const { name } of mesh.nodes) mesh.start(name, { CLOCK_FILE: join(dir, name) });
    await mesh.waitUntilReady();
    const client = mesh.client('orchestrator');
    const listEvents = () => client.events({ limit: 50 });
    const listScheduled = async () => (await listEvents()).filter(({ kind }) => kind === 'question');
    const deliveries = [await postIssue(mesh)];
    // A task's time budget is wall time, so a jump ahead ends a task that has not called the model yet.
    const listCalls = () => model.asked.filter(({ method }) => method === 'POST');
    await waitFor('the schedule and two tasks of the issue to call the model', () => listCalls().length === 3, 90_000);

    await setClocks(DAY_MS);
    deliveries.push(await postIssue(mesh));
    const id = buildEventId('github', deliveries[1] ?? '');
    await waitFor('the new issue to be distributed', async () => (await client.explain(id)).tasks.length > 0);
    if (jumping !== NODES)
      await waitFor('status to name the clock', () => hasConcern(mesh, 'aggregator', /clock of .* ahead/), 60_000);
    // The next day has begun for the orchestrator.
    const times = jumping.includes('orchestrator') ? 2 : 1;
    await waitFor('the schedule', async () => (await listScheduled()).length === times, 120_000);

    await setClocks(0);
    answering.resolve();
    deliveries.push(await postIssue(mesh));
    for (const delivery of deliveries) await assertDone(mesh, delivery);
    await waitFor('all events', async () => (await listEvents()).every(({ state }) => state === 'done'), 120_000);
    const events = await listEvents();
    assert.equal(events.length, deliveries.length + times);
    const stories = await Promise.all(events.map(({ eventId }) => client.explain(eventId)));
    assert.ok(listCalls().length <= stories.flatMap(({ tasks }) => tasks).length, 'no task asks the model twice');
    for (const node of NODES)
      await waitFor(
        `${node} to recover`,
        async () => !(await hasConcern(mesh, node, /clock|expired|dead-letter/)),
        90_000,
      );
  });
}
