import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { type TestContext, test } from 'node:test';
import { LogLevel, SocketModeClient } from '@slack/socket-mode';
import { type SlackLab, startSlackLab } from '../support/slack-lab.ts';
import { waitFor } from '../support/wait-for.ts';

/** What the SDK passes to a listener. */
interface Mention {
  readonly ack: () => Promise<void>;
  readonly envelope_id: string;
  readonly retry_num: number;
  readonly retry_reason: string;
  readonly body: { readonly event_id: string; readonly is_ext_shared_channel: boolean };
  readonly event: Readonly<Record<string, unknown>>;
}

function createClient({ appToken, baseUrl }: SlackLab, autoReconnectEnabled: boolean) {
  const clientOptions = { slackApiUrl: baseUrl, retryConfig: { retries: 0 } };
  const client = new SocketModeClient({ appToken, autoReconnectEnabled, clientOptions, logLevel: LogLevel.ERROR });
  const frames: Record<string, unknown>[] = [];
  const mentions: Mention[] = [];
  client.on('ws_message', (data: string) => frames.push(JSON.parse(data)));
  client.on('app_mention', (mention: Mention) => mentions.push(mention));
  return { client, frames, mentions, nextMention: () => waitFor('a mention', () => mentions.shift()) };
}

async function setUp(t: TestContext, options?: Parameters<typeof startSlackLab>[0]) {
  const lab = await startSlackLab(options);
  const clients: SocketModeClient[] = [];
  t.after(async () => {
    await Promise.all(clients.map((client) => client.disconnect()));
    await lab.stop();
  });
  function add({ reconnects = false } = {}) {
    const app = createClient(lab, reconnects);
    clients.push(app.client);
    return app;
  }
  async function connect({ reconnects = false } = {}) {
    const app = add({ reconnects });
    await app.client.start();
    return app;
  }
  return { lab, add, connect, question: `<@${lab.botUserId}> why?` };
}

test('slack stand-in / the SDK gets hello, pings, and responses to its own pings', async (t) => {
  const seen = new Set<string | symbol>();
  const note = (_: unknown, name: string | symbol) => void seen.add(name);
  for (const name of ['undici:websocket:ping', 'undici:websocket:pong']) {
    subscribe(name, note);
    t.after(() => unsubscribe(name, note));
  }
  const { frames } = await (await setUp(t)).connect();
  assert.deepEqual([frames[0]?.type, frames[0]?.num_connections], ['hello', 1]);
  await waitFor('a ping and a pong', () => seen.size === 2);
});

test('slack stand-in / the SDK acknowledges a mention', async (t) => {
  const { lab, connect, question } = await setUp(t);
  const { nextMention } = await connect();
  const acks: string[] = [];
  lab.socket.onAck = (ts) => acks.push(ts);
  const thread = await lab.say('This mentions nobody.');
  const ts = await lab.say(question, { by: 'bob', thread, isShared: true });
  const { event, body, retry_num: attempt, ack } = await nextMention();
  assert.deepEqual(
    [event.ts, event.thread_ts, event.user, event.channel, event.text, body.is_ext_shared_channel, attempt],
    [ts, thread, lab.people.bob, lab.channelId, question, true, 0],
  );
  await ack();
  await waitFor('the acknowledgement', () => lab.socket.acked.has(ts));
  assert.deepEqual(acks, [ts]);
});

test('slack stand-in / an unacknowledged mention is retried on another connection', async (t) => {
  const { lab, connect, question } = await setUp(t, { ackTimeoutMs: 50, retryDelaysMs: [0] });
  const [one, other] = [await connect(), await connect()];
  await lab.say(question);
  const [first, retry] = [await one.nextMention(), await other.nextMention()];
  assert.deepEqual([retry.retry_num, retry.retry_reason, retry.body], [1, 'timeout', first.body]);
  assert.notEqual(retry.envelope_id, first.envelope_id);
});

test('slack stand-in / an acknowledged mention comes again only on demand', async (t) => {
  const { lab, connect, question } = await setUp(t, { ackTimeoutMs: 1_000, retryDelaysMs: [0] });
  const { client, mentions } = await connect();
  client.once('app_mention', ({ ack }: Mention) => void ack());
  const [acked, ignored] = [await lab.say(question), await lab.say(question)];
  await waitFor('the retry of the later mention', () => mentions.length === 3);
  lab.redeliver(acked);
  await waitFor('the redelivery', () => mentions.length === 4);
  assert.deepEqual(
    mentions.map(({ event, retry_num: attempt }) => `${event.ts} ${attempt}`),
    [`${acked} 0`, `${ignored} 0`, `${ignored} 1`, `${acked} 1`],
  );
});

test('slack stand-in / a mention without a connection arrives as a retry', async (t) => {
  const { lab, connect, question } = await setUp(t, { ackTimeoutMs: 100, retryDelaysMs: Array(200).fill(0) });
  await lab.say(question);
  assert.ok((await (await connect()).nextMention()).retry_num > 0);
});

test('slack stand-in / an edit is a new event about the same message', async (t) => {
  const { lab, connect, question } = await setUp(t, { retryDelaysMs: [] });
  const { nextMention } = await connect();
  const ts = await lab.say(question);
  await lab.edit(ts, `${question} And since when?`);
  const [first, { event, body }] = [await nextMention(), await nextMention()];
  assert.deepEqual([event.ts, event.text, 'edited' in event], [ts, `${question} And since when?`, true]);
  assert.notEqual(body.event_id, first.body.event_id);
});

test('slack stand-in / a direct message is no mention', async (t) => {
  const { lab, connect, question } = await setUp(t);
  const { client, mentions } = await connect();
  const messages: Mention[] = [];
  client.on('message', (message: Mention) => messages.push(message));
  await lab.say(question, { channel: 'D0ADA' });
  const { event } = await waitFor('the message', () => messages[0]);
  assert.deepEqual([event.channel, event.channel_type, mentions], ['D0ADA', 'im', []]);
});

test('slack stand-in / the SDK replaces its connection in a refresh', async (t) => {
  const { lab, connect, question } = await setUp(t);
  const { frames, nextMention } = await connect({ reconnects: true });
  lab.socket.refresh();
  const isReplaced = () => frames.filter(({ type }) => type === 'hello').length === 2 && lab.socket.connections === 1;
  await waitFor('the replacement', isReplaced);
  assert.deepEqual(
    frames.flatMap(({ reason }) => reason ?? []),
    ['warning', 'refresh_requested'],
  );
  const ts = await lab.say(question);
  assert.equal((await nextMention()).event.ts, ts);
});

test('slack stand-in / the eleventh connection is rejected', async (t) => {
  const { lab, add, connect } = await setUp(t);
  for (let count = 1; count <= 10; count++) assert.equal((await connect()).frames[0]?.num_connections, count);
  const { client, frames } = add();
  await assert.rejects(client.start());
  assert.deepEqual(
    [frames.map(({ reason }) => reason), lab.socket.connections, lab.socket.peakConnections],
    [['too_many_websockets'], 10, 10],
  );
});

for (const [failure, reasons] of [
  ['drop', []],
  ['freeze', []],
  ['disable', ['link_disabled']],
] as const)
  test(`slack stand-in / the SDK ends its connection after ${failure}`, async (t) => {
    const { lab, connect } = await setUp(t);
    const { client, frames } = await connect();
    const ended = new Promise((resolve) => client.once('disconnected', resolve));
    lab.socket[failure]();
    await ended;
    await waitFor('the end of the connection', () => lab.socket.connections === 0);
    assert.deepEqual(
      frames.flatMap(({ reason }) => reason ?? []),
      reasons,
    );
  });
