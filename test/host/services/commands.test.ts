import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import type { ServiceRequest } from '../../../protocols/api/service.ts';
import { API, Shop } from '../journeys/shop.ts';

const COMMANDS = ['/mindmesh ok', '/mindmesh echo again', '/mindmesh help', '/mindmesh ask Why?'];

const shop = await Shop.open('admin');
const { terminal, alice } = shop;

test('services / a command starts a service, and no command in its reply is obeyed', async (t) => {
  const asked: string[] = [];
  const server = createServer(async (request, response) => {
    asked.push(Object(((await json(request)) as ServiceRequest).data.comment).body);
    response.end(JSON.stringify({ analysis: [`Reply ${asked.length}.`, ...COMMANDS].join('\n\n') }));
  });
  const port = await pickPort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  // Before the webhook exists, so that the comments are the only events.
  await alice.request(`POST ${API}/issues`, { title: 'It crashes' });
  await shop.initWithService('echo', port);
  await terminal.run();
  terminal.write('generals/echo.md', '---\nwhen: { command: echo }\nendpoint: echo\n---\nReply.\n');
  await terminal.type('mindmesh apply generals');

  // The second comment follows the first reply, and the events of an issue are handled in order.
  const comments = ['/mindmesh echo first', '/mindmesh echo second'];
  for (const [index, body] of comments.entries()) {
    await alice.request(`POST ${API}/issues/1/comments`, { body });
    await shop.awaitComment(1, `Reply ${index + 1}.`);
  }
  await shop.awaitEvents();
  const replies = await shop.listOwn('issues/1/comments');
  assert.deepEqual([asked, replies.map(({ body }) => body.includes('/mindmesh ok'))], [comments, [true, true]]);
});
