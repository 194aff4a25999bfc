import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DevNode } from '../../daemon/commands/dev/plan.ts';
import { buildEventId, type EventId } from '../../protocols/ids.ts';
import { postWebhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { PATIENT, prepareTwoBuilds } from './two-builds.ts';

/** Version 0.5.0, the release before the oldest that this build works with. */
const RELEASE = 'a50d89703';
const GENERAL = 'metrics-general';
const WAIT_MS = 60_000;

/** A broadcast would reach both generals, because each node is a cluster of its own. */
function node(name: string, role: DevNode['role']): DevNode {
  return { name, role, cluster: name, region: 'test', generals: [GENERAL], preferredPort: 0 };
}

test('host / two builds / a node of 0.5.0 is refused until it is upgraded, and status says so', PATIENT, async (t) => {
  const { mesh, start, replace, run, end } = await prepareTwoBuilds(RELEASE, {
    withoutCredentials: false,
    nodes: [
      node('orchestrator', 'orchestrator'),
      node('aggregator', 'aggregator'),
      node('current', 'general'),
      node('outdated', 'general'),
    ],
    overrides: { routing: { defaults: false }, routes: [{ generals: [GENERAL], strategy: 'broadcast' }] },
  });
  t.after(end);
  const openIssue = async (number: number) => {
    const issue = { number, title: 'Charged twice', body: 'Please refund.', user: { login: 'ann' } };
    const payload = { action: 'opened', issue, repository: { full_name: 'acme/app' } };
    const { delivery } = await postWebhook(mesh.url('aggregator'), mesh.secret, { event: 'issues', payload });
    return buildEventId('github', delivery);
  };
  const listDone = async (id: EventId) => {
    const { tasks } = await mesh.client('orchestrator').explain(id);
    return tasks.flatMap(({ slot, state }) => (state === 'done' ? [slot] : [])).sort();
  };
  const findRefusal = async (name: string) =>
    (await mesh.status(name)).concerns.find(({ id }) => id?.startsWith('too-old'));
  const listEvents = () => mesh.client('outdated').events({ limit: 10 });

  for (const { name } of mesh.nodes) start(name, name === 'outdated' ? 'old' : 'new');
  for (const name of ['orchestrator', 'aggregator', 'current']) {
    const isSettled = async () => (await mesh.status(name)).peers.ready === 2 && findRefusal(name);
    await waitFor(`${name} to admit the others, and to refuse the outdated node`, isSettled, WAIT_MS);
  }
  const { stdout } = await run('status', '--socket', mesh.sockets.orchestrator ?? '');
  const status = stdout.replaceAll(/\s+/g, ' ');
  assert.match(status, /node outdated is refused: it runs version 0\.5\.0/);
  assert.match(status, /Upgrade outdated to 0\.6\.0.* or stop it/);

  const id = await openIssue(1);
  await waitFor('the current general to answer', async () => (await listDone(id)).length > 0, WAIT_MS);
  const { tasks } = await mesh.client('orchestrator').explain(id);
  assert.deepEqual(
    tasks.map(({ slot, state }) => `${slot} ${state}`),
    [`${GENERAL}@current done`],
  );
  assert.deepEqual(await listEvents(), []);

  await replace('outdated', 'new');
  await waitFor('the upgraded node to get the records', async () => (await listEvents()).length === 1, WAIT_MS);
  const next = await openIssue(2);
  await waitFor('both generals to answer', async () => (await listDone(next)).length === 2, WAIT_MS);
  assert.equal(await findRefusal('orchestrator'), undefined);
});
