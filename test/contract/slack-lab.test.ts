import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { WebAPIPlatformError, WebAPIRateLimitedError, WebClient } from '@slack/web-api';
import { WebSocket } from 'ws';
import { startSlackLab } from '../support/slack-lab.ts';

async function setUp(t: TestContext, options?: Parameters<typeof startSlackLab>[0]) {
  const lab = await startSlackLab(options);
  t.after(() => lab.stop());
  const as = (token: string) =>
    new WebClient(token, { slackApiUrl: lab.baseUrl, retryConfig: { retries: 0 }, rejectRateLimitedCalls: true });
  return { lab, as, bot: as(lab.token), app: as(lab.appToken), channel: lab.channelId };
}

async function refusalOf(call: Promise<unknown>) {
  const error = await call.catch((reason: unknown) => reason);
  assert.ok(error instanceof WebAPIPlatformError);
  return error.data;
}

test('slack stand-in / each token works only for its methods and scopes', async (t) => {
  const { lab, as, bot, app } = await setUp(t, { scopes: ['chat:write'] });
  assert.deepEqual((await bot.auth.test()).response_metadata?.scopes, ['chat:write']);
  assert.deepEqual((await app.apps.connections.open()).response_metadata?.scopes, ['connections:write']);
  assert.equal((await refusalOf(bot.apps.connections.open())).error, 'not_allowed_token_type');
  assert.equal((await refusalOf(app.auth.test())).error, 'not_allowed_token_type');
  assert.equal((await refusalOf(as('xapp-other').apps.connections.open())).error, 'invalid_auth');
  const refusal = await refusalOf(bot.users.info({ user: lab.people.ada }));
  assert.partialDeepStrictEqual(refusal, { error: 'missing_scope', needed: 'users:read' });
  lab.faults.push({ method: 'apps.connections.open', body: { ok: false, error: 'internal_error' } });
  assert.equal((await refusalOf(app.apps.connections.open())).error, 'internal_error');
});

test('slack stand-in / a URL opens one connection, which ends when the token is revoked', async (t) => {
  const { lab, app } = await setUp(t);
  const { url = '' } = await app.apps.connections.open();
  const socket = new WebSocket(url);
  await once(socket, 'message');
  await assert.rejects(once(new WebSocket(url), 'open'), /401/);
  lab.socket.revoke();
  await once(socket, 'close');
  assert.equal((await refusalOf(app.apps.connections.open())).error, 'token_revoked');
  lab.socket.restore();
  assert.ok((await app.apps.connections.open()).ok);
});

test('slack stand-in / a thread has the messages of people and apps, up to `latest`', async (t) => {
  const { lab, bot, channel } = await setUp(t);
  const attachments = [{ text: 'CPU is high' }];
  const thread = await lab.say('', { bot: 'Alertmanager', attachments });
  const latest = await lab.say('Why?', { by: 'eve', thread });
  await lab.say('Later.', { thread });
  const read = async (inclusive: boolean) =>
    (await bot.conversations.replies({ channel, ts: thread, latest, inclusive })).messages ?? [];
  const [root, reply, ...rest] = await read(true);
  assert.partialDeepStrictEqual(root, { username: 'Alertmanager', attachments, thread_ts: thread });
  assert.deepEqual([root?.user, root?.bot_id?.[0]], [undefined, 'B']);
  assert.partialDeepStrictEqual(reply, { user: lab.people.eve, text: 'Why?', thread_ts: thread });
  assert.deepEqual([rest, (await read(false)).length, lab.messages()], [[], 1, []]);
});

test('slack stand-in / people and groups can be looked up', async (t) => {
  const { lab, bot } = await setUp(t);
  for (const [name, user] of Object.entries(lab.people))
    assert.equal((await bot.users.info({ user })).user?.name, name);
  lab.groups.set('S0ONCALL', [lab.people.bob]);
  assert.deepEqual((await bot.usergroups.users.list({ usergroup: 'S0ONCALL' })).users, [lab.people.bob]);
  assert.equal((await refusalOf(bot.usergroups.users.list({ usergroup: 'S0OTHER' }))).error, 'no_such_subteam');
});

test('slack stand-in / a reaction is added once', async (t) => {
  const { lab, bot, channel } = await setUp(t);
  const reaction = { channel, timestamp: await lab.say('Why?'), name: 'eyes' };
  await bot.reactions.add(reaction);
  assert.equal((await refusalOf(bot.reactions.add(reaction))).error, 'already_reacted');
  assert.deepEqual(lab.reactions(reaction.timestamp), ['eyes']);
});

test('slack stand-in / an ephemeral message is shown in a thread only if the thread exists', async (t) => {
  const { lab, bot, channel } = await setUp(t);
  const [user, thread] = [lab.people.ada, await lab.say('Why?')];
  await bot.chat.postEphemeral({ channel, user, text: 'in the channel' });
  await bot.chat.postEphemeral({ channel, user, text: 'too early', thread_ts: thread });
  await lab.say('Anybody?', { thread });
  await bot.chat.postEphemeral({ channel, user, text: 'in the thread', thread_ts: thread });
  assert.deepEqual(lab.ephemerals, [
    { channel, user, text: 'in the channel' },
    { channel, user, text: 'in the thread', threadTs: thread },
  ]);
});

test('slack stand-in / calls per minute are limited only on demand', async (t) => {
  for (const limitsCalls of [false, true]) {
    const { lab, bot } = await setUp(t, { limitsCalls });
    lab.groups.set('S0ONCALL', []);
    const list = () => bot.usergroups.users.list({ usergroup: 'S0ONCALL' });
    for (let i = 0; i < 20; i++) await list();
    if (limitsCalls) await assert.rejects(list(), (error) => error instanceof WebAPIRateLimitedError);
    else await list();
  }
});
