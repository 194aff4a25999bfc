import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, test } from 'node:test';
import { WebSocket } from 'ws';
import * as z from 'zod';
import { startSlackMesh, WAIT_MS } from '../support/slack-mesh.ts';
import { waitFor } from '../support/wait-for.ts';

const { mesh, slack, mention, awaitReplies } = await startSlackMesh(
  { after },
  { channels: ({ people }) => [{ slack: '#inc-*', askers: [people.ada], results: ['question'] }, { slack: '#later' }] },
);
const client = mesh.client('one');
const create = async (name: string) =>
  z.object({ id: z.string() }).parse((await slack.actAsPerson('conversations.create', { name })).channel).id;
const invite = (channel: string) => slack.actAsPerson('conversations.invite', { channel, users: slack.botUserId });

test('e2e / slack / a pattern lets its askers ask in a new channel, which gets only the answer (T15)', async () => {
  const channel = await create('inc-42');
  await invite(channel);
  const ts = await mention('what broke?', { channel });
  assert.partialDeepStrictEqual(await awaitReplies(ts), [{ channel }]);
  assert.equal(slack.messages().length, 1);
});

test('e2e / slack / doctor fails for a channel until it exists and has the app', async () => {
  const check = async () =>
    (await client.doctor())
      .filter(({ name }) => name === 'channels')
      .map(({ state, about }) => `${state} ${about}`)
      .join('\n');
  assert.match(await check(), /^warning #inc-\*: .*groups:read.*\nerror #later: Slack has no public channel/);
  const channel = await create('later');
  assert.match(await check(), /^error #later: the app is not in the channel/m);
  await invite(channel);
  assert.doesNotMatch(await check(), /^error/m);
});

test('e2e / slack / another program on the same app is reported, and a refresh is not', async (t) => {
  const isReported = async () => JSON.stringify(await mesh.status('one')).includes('do not belong to this mesh');
  const refresh = async () => {
    const countOpened = () => slack.calls.filter((call) => call === 'apps.connections.open 200').length;
    const opened = countOpened();
    slack.socket.refresh();
    const isBack = async () => countOpened() > opened && (await mesh.status('one')).slack === 'connected';
    await waitFor('a new connection', isBack, WAIT_MS);
  };
  await refresh();
  assert.equal(await isReported(), false);
  await mesh.kill('one');
  const headers = { authorization: `Bearer ${slack.appToken}` };
  const response = await fetch(`${slack.baseUrl}/apps.connections.open`, { method: 'POST', headers });
  const other = new WebSocket(z.object({ url: z.string() }).parse(await response.json()).url);
  t.after(() => other.terminate());
  await once(other, 'open');
  mesh.start('one');
  await mesh.waitUntilReady();
  await waitFor('the warning', isReported, WAIT_MS);
});
