import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import test from 'node:test';
import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client';
import { composeMcp } from '../../daemon/node/api/mcp.ts';
import { mcpRoutes } from '../../daemon/web/http/routes/mcp.ts';
import { operatorRoutes } from '../../daemon/web/http/routes/operator.ts';
import { LIVE_PATH } from '../../protocols/api/live.ts';
import type { EventLine } from '../../protocols/api/operator.ts';
import { OPERATOR_API, STREAM_PATHS } from '../../protocols/api/operator-api.ts';
import { MeshError } from '../../protocols/errors.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { maskSecrets, type Redact } from '../../roles/text/secrets/redact.ts';
import { operatorApi } from '../fakes/http-apis.ts';
import { call } from '../support/http.ts';
import { BEARER, serveRoutes } from '../support/http-servers.ts';
import { drawn } from '../support/made-up-secrets.ts';

const TOKEN = `ghp_${drawn('http', 36)}`;

test('http / secrets / an answer and an error hold none, unless the route is there to hand one out', async (t) => {
  const { url } = await serveRoutes(t, {
    routes: [
      (app) => {
        const access = 'viewer';
        app.get('/view', { config: { access } }, async () => ({ deep: [{ note: `it is ${TOKEN}` }], count: 7 }));
        app.get('/key', { config: { access, reveals: true } }, async () => ({ key: TOKEN }));
        app.get('/error', { config: { access } }, async () => {
          throw new MeshError('not-found', { what: 'event', id: TOKEN });
        });
      },
    ],
  });
  const ask = async (path: string) => (await call(`${url}${path}`, { headers: BEARER })).json();
  assert.deepEqual(await ask('/view'), { deep: [{ note: 'it is [a GitHub token]' }], count: 7 });
  assert.deepEqual(await ask('/key'), { key: TOKEN });
  const problem = JSON.stringify(await ask('/error'));
  assert.match(problem, /\[a GitHub token\]/);
  assert.doesNotMatch(problem, new RegExp(TOKEN));
});

test('http / secrets / the body of an event is masked on a port, which says so, and as it was sent for the socket', async (t) => {
  const body = `{"id":12345678901234567890, "text":"it is ${TOKEN}"}`;
  const api = { ...operatorApi(), eventBody: async () => Buffer.from(body) };
  const ask = async (redact?: Redact) => {
    const { url } = await serveRoutes(t, { routes: [operatorRoutes(api, redact ?? 'unmasked')] });
    return call(`${url}${STREAM_PATHS.eventBody}?id=github:1`, { headers: BEARER });
  };
  const masked = await ask(maskSecrets);
  assert.equal(masked.text, '{"id":12345678901234567890, "text":"it is [a GitHub token]"}');
  assert.equal(masked.headers['x-mindmesh-masked'], '[a GitHub token]');
  const sent = await ask();
  assert.equal(sent.text, body);
  assert.equal(sent.headers['x-mindmesh-masked'], undefined);
});

const KEY_LIKE_IDS = [
  buildEventId('schedule', 'shop-sk-nightly-1799456400000'),
  buildEventId('github', drawn('id', 40)),
];

for (const eventId of KEY_LIKE_IDS)
  test(`http / secrets / lists, streams and MCP keep the id ${eventId}, and mask the text beside it`, async (t) => {
    assert.notEqual(maskSecrets(eventId), eventId);
    const names = { eventId, subject: eventId, repository: '', actor: 'ada', title: `it is ${TOKEN}` };
    const line: EventLine = { ...names, at: 1, kind: 'discussion', type: 'com.github.discussion', state: 'done' };
    const api = { ...operatorApi(), events: async () => ({ items: [line] }) };
    const routes = [operatorRoutes(api, maskSecrets), mcpRoutes(composeMcp(api, '1.2.3'))];
    const { url } = await serveRoutes(t, { routes });
    const expected = { ...line, title: 'it is [a GitHub token]' };
    assert.deepEqual((await call(`${url}${OPERATOR_API.events.path}`, { headers: BEARER })).json(), [expected]);

    const readMessage = async (path: string) => {
      const { body } = await fetch(`${url}${path}`, { headers: BEARER });
      api.tell(line);
      for await (const text of createInterface(Readable.from(body ?? [])))
        if (text.startsWith('data: ')) return JSON.parse(text.slice('data: '.length));
    };
    assert.deepEqual(await readMessage(STREAM_PATHS.eventsTail), expected);
    assert.deepEqual((await readMessage(LIVE_PATH)).event, expected);

    const client = new Client({ name: 'test', version: '1' });
    t.after(() => client.close());
    await client.connect(
      new StreamableHTTPClientTransport(new URL(`${url}/mcp`), { requestInit: { headers: BEARER } }),
    );
    const { content } = await client.callTool({ name: 'events', arguments: {} });
    assert.deepEqual(content, [{ type: 'text', text: JSON.stringify([expected]) }]);
  });
