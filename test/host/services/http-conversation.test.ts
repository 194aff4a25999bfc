// A plain HTTP service that stores nothing holds a conversation on a real Gitea.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import type { ServiceRequest } from '../../../protocols/api/service.ts';
import { API, Shop } from '../journeys/shop.ts';

const shop = await Shop.open('admin');
const { terminal, alice } = shop;

test('services / over HTTP, the third answer on an issue uses what the first comment said', async (t) => {
  const requests: ServiceRequest[] = [];
  const server = createServer(async (request, response) => {
    const task = (await json(request)) as ServiceRequest;
    requests.push(task);
    const { comments = [] } = task;
    const turn = comments.filter(({ by_mesh }) => by_mesh).length + 1;
    const version = comments.flatMap(({ body, by_mesh }) => (by_mesh ? [] : (body.match(/version \d+/) ?? [])));
    response.end(JSON.stringify({ analysis: `Answer ${turn} is for ${version[0] ?? 'any version'}.` }));
  });
  const port = await pickPort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  // Before the webhook exists, so that the comments are the only events.
  await alice.request(`POST ${API}/issues`, { title: 'It crashes' });
  await shop.initWithService('support', port);
  await terminal.run();
  terminal.write('generals/support.md', '---\nwhen: issue_commented\nendpoint: support\n---\nReply.\n');
  await terminal.type('mindmesh apply generals');

  for (const [index, body] of ['I run version 7.', 'It is on Linux.', 'What should I do?'].entries()) {
    await alice.request(`POST ${API}/issues/1/comments`, { body });
    await shop.awaitComment(1, `Answer ${index + 1} `);
  }
  await shop.awaitComment(1, 'Answer 3 is for version 7.');
  assert.deepEqual(
    requests.at(-1)?.comments?.map(({ body }) => /^Answer .*/m.exec(body)?.[0] ?? body),
    ['I run version 7.', 'Answer 1 is for any version.', 'It is on Linux.', 'Answer 2 is for version 7.'],
  );
  assert.doesNotMatch(JSON.stringify(requests), /<!--/);
  assert.equal(new Set(requests.map(({ context }) => context)).size, 1);
});
