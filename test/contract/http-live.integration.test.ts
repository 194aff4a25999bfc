import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { WebSocket } from 'ws';
import { type LiveApi, liveRoutes } from '../../daemon/web/http/routes/live.ts';
import { operatorRoutes } from '../../daemon/web/http/routes/operator.ts';
import type { LiveMessage } from '../../protocols/api/live.ts';
import type { EventLine } from '../../protocols/api/operator.ts';
import { createRedactor } from '../../roles/text/secrets/redact.ts';
import { operatorApi } from '../fakes/http-apis.ts';
import { BEARER, serveRoutes } from '../support/http-servers.ts';
import { drawn } from '../support/made-up-secrets.ts';
import { waitFor } from '../support/wait-for.ts';

const line = (eventId: string, kind: EventLine['kind'] = 'pr_created'): EventLine => ({
  eventId: eventId as EventLine['eventId'],
  at: 1,
  kind,
  type: 't',
  subject: 'acme/app#7',
  repository: 'acme/app',
  actor: 'octocat',
  state: 'received',
});

async function served(t: TestContext) {
  const operator = operatorApi();
  const { url, server } = await serveRoutes(t, { routes: [operatorRoutes(operator, 'unmasked')] });
  return { operator, url, server, socketUrl: `${url.replace('http', 'ws')}/v1/live` };
}

async function refusal(socket: WebSocket): Promise<number | undefined> {
  const [, response] = await once(socket, 'unexpected-response');
  response.resume();
  return response.statusCode;
}

test('http / live / a WebSocket brings what was asked for, without secrets, until the node stops', async (t) => {
  const { operator, socketUrl, server } = await served(t);
  const socket = new WebSocket(`${socketUrl}?kind=issue_opened`, { headers: BEARER });
  const heard: LiveMessage[] = [];
  socket.on('message', (data) => heard.push(JSON.parse(String(data))));
  await waitFor('a reader', () => operator.followers() === 1);
  operator.tell(line('github:a'));
  operator.tell({ ...line('github:b', 'issue_opened'), actor: `ghp_${drawn('live', 36)}` });
  await waitFor('a message', () => heard.length > 0);
  assert.deepEqual(heard, [
    { id: 'boot.2', type: 'event', event: { ...line('github:b', 'issue_opened'), actor: '[a GitHub token]' } },
  ]);
  const closed = once(socket, 'close');
  await server.stop();
  const [code, reason] = await closed;
  assert.deepEqual([code, String(reason)], [1001, 'the node is stopping']);
  await waitFor('nobody reads', () => operator.followers() === 0);
});

test('http / live / a WebSocket asks the same questions at the door as any request', async (t) => {
  const { socketUrl, url } = await served(t);
  assert.equal(await refusal(new WebSocket(socketUrl)), 401);
  assert.equal(await refusal(new WebSocket(`${socketUrl}?kind=nonsense`, { headers: BEARER })), 400);
  assert.equal(await refusal(new WebSocket(`${url.replace('http', 'ws')}/v1/nothing`, { headers: BEARER })), 404);
});

test('http / live / who does not read is let go, and is told why', async (t) => {
  const { operator, socketUrl } = await served(t);
  const socket = new WebSocket(socketUrl, { headers: BEARER });
  await once(socket, 'open');
  socket.pause();
  await waitFor('a reader', () => operator.followers() === 1);
  // Together far more than the buffers of a loopback connection hold.
  const long = { ...line('github:a'), subject: 'x'.repeat(100_000) };
  await waitFor('it to be let go', () => {
    operator.tell(long);
    return operator.followers() === 0;
  });
  const closed = once(socket, 'close');
  socket.resume();
  const [code, reason] = await closed;
  assert.deepEqual([code, String(reason)], [1013, 'client too slow: the backlog exceeded 1 MiB']);
});

test('http / live / server-sent events go on after the last id that a reader names', async (t) => {
  const { operator, url } = await served(t);
  const ended = new AbortController();
  const response = await fetch(`${url}/v1/live`, {
    headers: { ...BEARER, 'last-event-id': 'old.7' },
    signal: ended.signal,
  });
  const text = await response.body?.pipeThrough(new TextDecoderStream()).getReader().read();
  assert.match(text?.value ?? '', /connected/);
  await waitFor('a reader', () => operator.followers() === 1);
  ended.abort();
  await waitFor('it has gone', () => operator.followers() === 0);
});

test('http / live / a reader that missed too much at once is let go like one that is slow', async (t) => {
  let ends = 0;
  // Together far more than the buffers of a loopback connection hold.
  const long = { ...line('github:a'), subject: 'x'.repeat(10_000) };
  const follow: LiveApi['follow'] = (_after, listener) => {
    for (let i = 0; i < 3_000; i += 1) listener({ id: `boot.${i}`, type: 'event', event: long });
    return () => {
      ends += 1;
    };
  };
  const { url } = await serveRoutes(t, { routes: [liveRoutes({ follow })] });
  const socket = new WebSocket(`${url.replace('http', 'ws')}/v1/live?after=boot.0`, { headers: BEARER });
  const [code] = await once(socket, 'close');
  assert.equal(code, 1013);
  assert.match(await (await fetch(`${url}/v1/live?after=boot.0`, { headers: BEARER })).text(), /: client too slow/);
  assert.ok(ends >= 2);
  assert.equal((await fetch(`${url}/health`)).status, 200, 'the node goes on');
});

test('http / live / both kinds of stream mask a secret that only this node knows', async (t) => {
  const secret = 'correct-horse-battery-staple';
  const follow: LiveApi['follow'] = (_after, listener) => {
    listener({ id: 'boot.1', type: 'event', event: { ...line('github:a'), actor: `acme/${secret}` } });
    return () => undefined;
  };
  const { url } = await serveRoutes(t, { routes: [liveRoutes({ follow })], redact: createRedactor([secret]) });
  const socket = new WebSocket(`${url.replace('http', 'ws')}/v1/live`, { headers: BEARER });
  let streamed = '';
  const [pushed] = await once(socket, 'message');
  socket.close();
  for await (const chunk of (await fetch(`${url}/v1/live`, { headers: BEARER })).body ?? []) {
    streamed += Buffer.from(chunk).toString();
    if (streamed.includes('acme/')) break;
  }
  for (const text of [String(pushed), streamed]) {
    assert.match(text, /"subject":"acme\//);
    assert.ok(!text.includes(secret));
  }
});
