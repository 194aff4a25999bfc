import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import * as z from 'zod';
import { buildMessage } from '../../daemon/adapters/chat/slack/message.ts';
import { createSlackNotices } from '../../daemon/adapters/chat/slack/notice-effect.ts';
import { clock } from '../../daemon/adapters/runtime/clock.ts';
import { Secret } from '../../daemon/node/config/secret.ts';
import type { Notice } from '../../protocols/effects/notice.ts';
import { SLACK_TOKEN, type SlackFault, type SlackLab, startSlackLab } from '../support/slack-lab.ts';
import { convergingSuite, idsOf, keyNumber } from './converging.suite.ts';

const SIGNAL = new AbortController().signal;
const NOTICE: Notice = { title: 'Merged: acme/app#7', text: 'A mean (ada)', colour: 0x20c997, url: 'https://x.test/7' };
const OPS = { channel: '#ops' };
const marker = (number: number) => ({ hops: 1, key: keyNumber(number) });
const connect = ({ baseUrl }: SlackLab, token = SLACK_TOKEN) =>
  createSlackNotices({ baseUrl, token: new Secret(token, 'test') }, clock);

describe('effects / at Slack', () => {
  let lab: SlackLab;
  before(async () => {
    lab = await startSlackLab({ postIntervalMs: 0 });
  });
  after(() => lab.stop());

  const write = (number: number, notice = NOTICE, target: Record<string, string> = OPS) =>
    connect(lab).write(target, marker(number), notice, SIGNAL);

  convergingSuite('messages', async () => {
    const other = await startSlackLab({ postIntervalMs: 0 });
    after(() => other.stop());
    const target = (number: number) => ({ channel: number === 1 ? other.channelId : '#prs' });
    return { adapter: connect(other), target, body: (text) => ({ ...NOTICE, text }) };
  });

  test('slack / a text mentions nobody, and disguises no link', async () => {
    const hostile = '<!channel> <@U123> <!subteam^S1> @here *bold* <https://evil.test|the fix> &amp;';
    await write(1, { ...NOTICE, title: hostile, text: `${hostile} \u202e See https://x.test/a_b?c=1.` });
    const { channel, title, text, mentions, links, unfurls } = lab.messages().at(-1) ?? assert.fail();
    assert.deepEqual(
      [channel, title, text],
      [lab.channelId, hostile, `${hostile} \\u202e See https://x.test/a_b?c=1.`],
    );
    assert.deepEqual([mentions, unfurls], [[], false]);
    assert.deepEqual(links, [NOTICE.url, 'https://x.test/a_b?c=1']);
  });

  test('slack / commands are code, in which nothing is a link, and a stray backtick is text', async () => {
    const text = 'Run `curl https://x.test/up <!here>`, or\n```sh\nls\npwd\n```\na ` b\nc ``d`e`` ` `';
    await write(15, { ...NOTICE, url: undefined, text });
    const message = lab.messages().at(-1) ?? assert.fail();
    assert.deepEqual(message.code, ['curl https://x.test/up <!here>', 'ls\npwd', 'd`e']);
    assert.equal(message.text, 'Run curl https://x.test/up <!here>, or\nls\npwd\na ` b\nc d`e ` `');
    assert.deepEqual([message.links, message.mentions], [[], []]);
  });

  test('slack / a block is shown unchanged, and neither it nor the notification mentions anybody', async () => {
    const script = '  echo `date` <!channel> &amp; <https://evil.test|fix>\n\n  ls';
    await write(20, { ...NOTICE, url: undefined, text: `Run:\n\`\`\`sh\n${script}\n\`\`\`` });
    const { code, mentions, links, notification } = lab.messages().at(-1) ?? assert.fail();
    assert.deepEqual([code, mentions, links], [[script], [], []]);
    assert.match(notification, /^Merged: acme\/app#7\nRun: .*&lt;!channel&gt;/);
  });

  test('slack / a command stays code after more names than Slack takes', async () => {
    await write(21, { ...NOTICE, text: `${'`web-1`, '.repeat(300)}\nRun \`kubectl get pods\`` });
    assert.deepEqual(lab.messages().at(-1)?.code, ['kubectl get pods']);
  });

  test('slack / a link shows its URL, and is omitted unless it is a plain web URL', async () => {
    const urls = ['javascript:alert(1)', 'see the wiki', 'https://wiki.test@evil.test/', 'https://x.test/a|b> <!here>'];
    await write(16, { ...NOTICE, url: undefined, links: urls.map((url) => ({ label: 'Runbook', url })) });
    const { text, links, mentions, unfurls } = lab.messages().at(-1) ?? assert.fail();
    assert.match(text, /^A mean \(ada\)\nRunbook: https:\/\/x\.test\/a[^\s<>]+$/);
    assert.deepEqual([links, mentions, unfurls], [[text.split(' ').at(-1)], [], false]);
  });

  test('slack / a reply appears in the channel too only if its notice asks for that', async () => {
    const { id: thread } = await write(17);
    await write(18, NOTICE, { ...OPS, thread });
    await write(19, { ...NOTICE, isBroadcast: true }, { ...OPS, thread });
    const replies = lab.messages().filter(({ threadTs }) => threadTs === thread);
    assert.deepEqual(
      replies.map(({ isBroadcast }) => isBroadcast),
      [undefined, true],
    );
  });

  const AWKWARD: Readonly<Record<string, Partial<Notice>>> = {
    'no text': { text: '' },
    'an address that is none': { url: 'http://[' },
    'an address that is too long': { url: `https://x.test/${'a'.repeat(3_000)}` },
    'nothing but links': { text: `https://x.test/${'a'.repeat(20)} `.repeat(400) },
    'nothing but code': { text: '`a` '.repeat(2_000) },
    'nothing but blocks': { text: '```\na\n```\nb\n'.repeat(400) },
    'texts that are too long': { title: '<'.repeat(5_000), text: '"\u0001'.repeat(30_000) },
  };
  for (const [name, fields] of Object.entries(AWKWARD)) {
    test(`slack / a notice with ${name} is posted and can be rewritten`, async () => {
      const { id } = await write(2, { ...NOTICE, ...fields });
      await connect(lab).rewrite?.(OPS, id, marker(2), { ...NOTICE, ...fields }, SIGNAL);
      const { ts, text } = lab.messages().at(-1) ?? assert.fail();
      assert.deepEqual([ts, text.endsWith('…')], [id, (fields.text?.length ?? 0) > 4_000]);
    });
  }

  test('slack / a message is found behind later ones, and a copy by a person does not count', async () => {
    const { id } = await write(3);
    const blocks = JSON.stringify(buildMessage(NOTICE, keyNumber(3)).blocks);
    for (let i = 0; i < 20; i++) await lab.actAsPerson('chat.postMessage', { channel: lab.channelId, blocks });
    assert.deepEqual(await idsOf(connect(lab), OPS, keyNumber(3)), [id]);
  });

  test('slack / a reply is found at the end of a long thread, whose root can be rewritten', async () => {
    const { id: thread } = await write(4);
    for (let i = 0; i < 20; i++)
      await lab.actAsPerson('chat.postMessage', { channel: lab.channelId, thread_ts: thread, text: 'me too' });
    const { id } = await write(5, NOTICE, { ...OPS, thread });
    await connect(lab).rewrite?.(OPS, thread, marker(4), { ...NOTICE, title: 'Resolved' }, SIGNAL);
    assert.deepEqual(await idsOf(connect(lab), { ...OPS, thread }, keyNumber(5)), [id]);
    assert.deepEqual(await idsOf(connect(lab), OPS, keyNumber(4)), [thread]);
    const [root, reply] = lab.messages().slice(-2);
    assert.deepEqual([root?.title, reply?.threadTs], ['Resolved', thread]);
  });

  test('slack / a deleted root stays deleted, and a reply to it is found in the channel', async () => {
    const { id: thread } = await write(6);
    await lab.actAsPerson('chat.delete', { channel: lab.channelId, ts: thread });
    await connect(lab).rewrite?.(OPS, thread, marker(6), NOTICE, SIGNAL);
    const { id } = await write(7, NOTICE, { ...OPS, thread });
    assert.deepEqual(await idsOf(connect(lab), { ...OPS, thread }, keyNumber(7)), [id]);
    assert.deepEqual(await idsOf(connect(lab), OPS, keyNumber(6)), []);
  });

  test('slack / a channel that was archived and created again under its name is found', async () => {
    const own = connect(lab);
    const { channels = [] } = await lab.actAsPerson('conversations.list', {});
    const channel = channels.find(({ name }) => name === 'prs')?.id ?? '';
    await own.write({ channel: '#prs' }, marker(8), NOTICE, SIGNAL);
    await lab.actAsPerson('conversations.rename', { channel, name: 'prs-old' });
    await lab.actAsPerson('conversations.archive', { channel });
    const created = await lab.actAsPerson('conversations.create', { name: 'prs' });
    await own.write({ channel: '#prs' }, marker(9), NOTICE, SIGNAL);
    assert.equal(lab.messages().at(-1)?.channel, z.object({ id: z.string() }).parse(created.channel).id);
  });

  test('slack / until Retry-After has passed, the method is not called, and others are', async () => {
    const own = connect(lab);
    lab.faults.push({ method: 'chat.postMessage', status: 429, headers: { 'retry-after': '65' }, body: { ok: false } });
    lab.calls.length = 0;
    const began = Date.now();
    for (const number of [10, 11]) {
      await assert.rejects(own.write({ channel: lab.channelId }, marker(number), NOTICE, SIGNAL), (error) => {
        const { code, retryAt } = Object(error);
        return code === 'slack-unavailable' && retryAt >= began + 64_900 && retryAt < Date.now() + 66_000;
      });
    }
    assert.deepEqual(lab.calls, ['chat.postMessage 429']);
    assert.deepEqual(await idsOf(own, OPS, keyNumber(10)), []);
  });

  const refusal = (error: string, more = {}) => ({ body: { ok: false, error, ...more } });
  const FAULTS: readonly (readonly [Omit<SlackFault, 'method'>, string, RegExp])[] = [
    [refusal('not_in_channel'), 'slack-refused', /\/invite/],
    [refusal('missing_scope', { needed: 'chat:write' }), 'slack-refused', /the scope chat:write/],
    [refusal('a_word_of_tomorrow'), 'slack-refused', /notices\.channels/],
    [refusal('token_revoked'), 'slack-unauthorized', /slack\.token/],
    [refusal('fatal_error'), 'slack-unavailable', /retried/],
    [{ status: 429, ...refusal('ratelimited') }, 'slack-unavailable', /retried/],
    [{ status: 503, body: 'away' }, 'slack-unavailable', /retried/],
    [{ body: '<html>Sign in to the proxy</html>' }, 'slack-unavailable', /retried/],
    [{ body: { ok: true } }, 'slack-unavailable', /retried/],
  ];
  for (const [fault, code, fix] of FAULTS) {
    test(`slack / ${JSON.stringify(fault)} is ${code}, after one request`, async () => {
      lab.faults.push({ method: 'chat.postMessage', ...fault });
      lab.calls.length = 0;
      await assert.rejects(write(12, NOTICE, { channel: lab.channelId }), { code, fix });
      assert.equal(lab.calls.length, 1);
    });
  }

  test('slack / a wrong token, an unknown name and an unknown id each have their error', async () => {
    await assert.rejects(connect(lab, 'no').write(OPS, marker(13), NOTICE, SIGNAL), { code: 'slack-unauthorized' });
    await assert.rejects(write(13, NOTICE, { channel: '#nowhere' }), { code: 'slack-channel-unknown' });
    await assert.rejects(write(13, NOTICE, { channel: 'C0000000404' }), { code: 'slack-refused' });
  });

  test('slack / a request that Slack does not answer ends with its signal', async (t) => {
    const [abort, answer] = [new AbortController(), Promise.withResolvers<void>()];
    lab.onMessage = () => {
      abort.abort();
      return answer.promise;
    };
    t.after(() => answer.resolve());
    await assert.rejects(connect(lab).write(OPS, marker(14), NOTICE, abort.signal), { code: 'slack-unavailable' });
  });
});
