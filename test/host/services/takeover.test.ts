// Two clusters, each with the service on loopback, answer the issues of a real Gitea while parts of them fail.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import type { ServiceRequest } from '../../../protocols/api/service.ts';
import { testMesh } from '../../e2e/mesh.ts';
import { Terminal } from '../../journeys/terminal.ts';
import { BOT_SCOPES, startGitea } from '../../support/gitea/server.ts';
import { waitFor } from '../../support/wait-for.ts';

const API = '/repos/acme/shop';
const NUMBERS = Array.from({ length: 30 }, (_, index) => index + 1);
const SECRET = 'secret-of-the-webhook-0123456789';
const WAIT_MS = 180_000;

/** Starts a service that answers this many calls, and leaves the others in flight. */
async function startService(port: number, answers: number) {
  const calls: { number: number; key: string }[] = [];
  const server = createServer(async (request, response) => {
    const { data, key } = (await json(request)) as ServiceRequest;
    const { number } = Object(data.issue);
    if (calls.push({ number, key }) <= answers) response.end(JSON.stringify({ analysis: `Answer to ${number}.` }));
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const kill = () => server.close().closeAllConnections();
  return { calls, kill, listInFlight: () => calls.slice(answers) };
}

function planNode(name: string, port: number, { node, ...rest }: Record<string, object> = {}) {
  const overrides = { ...rest, node, endpoints: [{ name: 'helper', url: `http://127.0.0.1:${port}` }] };
  return { name, role: 'general', cluster: name, region: name, generals: [], preferredPort: 0, overrides } as const;
}

test('services / each of thirty events gets one comment, although a node and the other service are killed', {
  timeout: 2 * WAIT_MS,
}, async (t) => {
  const gitea = await startGitea();
  t.after(() => gitea.stop());
  const [alice, bot] = [await gitea.addAccount('alice'), await gitea.addAccount('mindmesh', BOT_SCOPES)];
  await alice.request('POST /orgs', { username: 'acme' });
  await alice.request('POST /orgs/acme/repos', { name: 'shop', auto_init: true });
  await alice.request(`PUT ${API}/collaborators/mindmesh`, { permission: 'write' });
  const files = await Terminal.open(t);
  files.write('token', bot.token);
  files.write('secret', SECRET);
  files.write('generals/helper.md', '---\nwhen: issue\nendpoint: helper\n---\nAnswer the issue.\n');

  const [eastPort, westPort, webhookPort] = [await pickPort(), await pickPort(), await pickPort()];
  const [east, west] = [await startService(eastPort, 3), await startService(westPort, 3)];
  for (const { kill } of [east, west]) t.after(kill);
  const { mesh, end } = await testMesh({
    nodes: [
      planNode('east', eastPort, {
        node: { roles: ['aggregator', 'orchestrator', 'general'] },
        http: { aggregator: { port: webhookPort }, orchestrator: { port: 0 }, dashboard: { port: 0 } },
        ingest: { gitea: { secrets: [{ file: join(files.dir, 'secret') }] } },
      }),
      planNode('west', westPort, { node: {} }),
    ],
    overrides: {
      node: { generalsDir: join(files.dir, 'generals') },
      gitea: { url: gitea.url, token: { file: join(files.dir, 'token') } },
      github: { baseUrl: `${gitea.url}/no-github` },
      effects: { comments: 'on' },
      routes: [{ match: { kind: 'issue_opened' }, generals: ['helper'], strategy: 'load_balanced' }],
      routing: { defaults: false },
    },
  });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  const config = { url: `http://127.0.0.1:${webhookPort}/webhook/gitea`, content_type: 'json', secret: SECRET };
  await alice.request(`POST ${API}/hooks`, { type: 'gitea', active: true, events: ['issues'], config });

  const listEvents = () => mesh.client('east').events({ kind: 'issue_opened', limit: 100 });
  for (const number of NUMBERS) await alice.request(`POST ${API}/issues`, { title: `Problem ${number}` });
  await waitFor('all events', async () => (await listEvents()).length === NUMBERS.length, WAIT_MS);
  await waitFor('calls in flight on both nodes', () => [east, west].every((each) => each.listInFlight().length > 0));

  await mesh.kill('west');
  east.kill();
  const isReported = async () => (await mesh.status('east')).concerns.some(({ about }) => about === 'endpoint');
  await waitFor('the outage in the status', isReported, WAIT_MS);
  const restarted = await startService(eastPort, Number.POSITIVE_INFINITY);
  t.after(restarted.kill);
  await waitFor(
    'all events to be done',
    async () => (await listEvents()).every(({ state }) => state === 'done'),
    WAIT_MS,
  );

  const calls = [east, west, restarted].flatMap((service) => service.calls);
  for (const number of NUMBERS) {
    const comments = await alice.request<{ body: string }[]>(`GET ${API}/issues/${number}/comments`);
    const keys = new Set(calls.filter((call) => call.number === number).map(({ key }) => key));
    assert.deepEqual(
      [comments.map(({ body }) => body.includes(`Answer to ${number}.`)), keys.size],
      [[true], 1],
      `#${number}`,
    );
  }
  assert.equal(new Set(calls.map(({ key }) => key)).size, NUMBERS.length);
  for (const { key } of [...east.listInFlight(), ...west.listInFlight()])
    assert.ok(
      restarted.calls.some((call) => call.key === key),
      'an interrupted call is repeated',
    );
});
