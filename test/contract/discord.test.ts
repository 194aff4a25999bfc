import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { createDiscordNotices } from '../../daemon/adapters/chat/discord/notice-effect.ts';
import { clock } from '../../daemon/adapters/runtime/clock.ts';
import { Secret } from '../../daemon/node/config/secret.ts';
import type { Notice } from '../../protocols/effects/notice.ts';
import { BOT_TOKEN, type DiscordLab, startDiscordLab } from '../support/discord-lab.ts';
import { scriptedHttp } from '../support/scripted-http.ts';
import { waitFor } from '../support/wait-for.ts';
import { convergingSuite, keyNumber } from './converging.suite.ts';

const SIGNAL = new AbortController().signal;
const NOTICE: Notice = { title: 'Merged: acme/app#7', text: 'A mean (ada)', colour: 0x20c997, url: 'https://x.test/7' };
const marker = (number: number) => ({ hops: 1, key: keyNumber(number) });

describe('effects / at Discord', () => {
  let lab: DiscordLab;
  before(async () => {
    lab = await startDiscordLab();
  });
  after(() => lab.close());

  const adapter = (token = BOT_TOKEN) =>
    createDiscordNotices({ baseUrl: lab.url, token: new Secret(token, 'test') }, clock);
  const write = (channel: string, number: number, notice = NOTICE) =>
    adapter().write({ channel }, marker(number), notice, SIGNAL);

  convergingSuite(
    'messages',
    async () => {
      const other = await startDiscordLab();
      after(() => other.close());
      const target = (number: number) => ({ channel: String(10 + number) });
      const own = createDiscordNotices({ baseUrl: other.url, token: new Secret(BOT_TOKEN, 'test') }, clock);
      return { adapter: own, target, body: (text) => ({ ...NOTICE, text }) };
    },
    'once',
  );

  test('discord / a channel is found by its name, and nobody is called by what a text says', async () => {
    await write('#prs', 1, { ...NOTICE, text: '@everyone [here](https://evil.test) <@7>' });
    const message = lab.messages.at(-1);
    assert.equal(message?.channel, '11');
    assert.deepEqual(message?.allowed_mentions, { parse: [] });
    const [embed] = message?.embeds ?? [];
    assert.equal(embed?.description, String.raw`@everyone \[here\]\(<https://evil.test/>\) \<@7\>`);
    assert.deepEqual([embed?.title, embed?.url, embed?.color], [NOTICE.title, NOTICE.url, NOTICE.colour]);
  });

  const FORMATS: readonly (readonly [id: string, fields: Partial<Notice>, description: string])[] = [
    ['a command is code', { text: 'Run `ls a_b*` _now_' }, 'Run `ls a_b*` \\_now\\_'],
    ['a script is a code block', { text: '```sh\nls\npwd\n```' }, '```\nls\npwd\n```'],
    ['code with a backtick is a block', { text: '``a`[b](c)``' }, '```\na`[b](c)\n```'],
    ['a block keeps its indentation', { text: 'Set:\n```\n  a: `b`\n```\n*c*' }, 'Set:\n```\n  a: `b`\n```\n\\*c\\*'],
    ['a block with a fence is text', { text: '````\n```[b](c)\n````' }, '\\`\\`\\`\\[b\\]\\(c\\)'],
    ['a URL does not extend into code', { text: 'https://x.test/`a [b](c)`' }, 'https\\://x.test/`a [b](c)`'],
    [
      'code that does not fit is omitted whole',
      { text: `${'*'.repeat(2_044)}\`[a](b) c\`` },
      `${'\\*'.repeat(2_044)}…`,
    ],
    [
      'a link keeps its underscores, and masks no other',
      { links: [{ label: 'Runbook', url: 'https://x.test/a_b?> [c](https://evil.test)`#d' }] },
      'A mean \\(ada\\)\nRunbook: <https://x.test/a_b?%3E%20[c]%28https://evil.test%29%60#d>',
    ],
    [
      'a long text pushes out no link',
      { text: '*'.repeat(3_000), links: [{ label: 'Details', url: 'https://x.test/1' }] },
      `${'\\*'.repeat(2_033)}\\…\nDetails: <https://x.test/1>`,
    ],
  ];
  for (const [i, [id, fields, description]] of FORMATS.entries()) {
    test(`discord / ${id}`, async () => {
      await write('12', 30 + i, { ...NOTICE, ...fields });
      assert.equal(lab.messages.at(-1)?.embeds[0]?.description, description);
    });
  }

  test('discord / a limit on reading does not stop posts', async () => {
    const own = adapter();
    await own.list({ channel: '12' }, keyNumber(40), SIGNAL);
    lab.limited = 1;
    await assert.rejects(own.list({ channel: '12' }, keyNumber(40), SIGNAL), { code: 'discord-unavailable' });
    const { id } = await own.write({ channel: '12' }, marker(40), NOTICE, SIGNAL);
    assert.equal(lab.messages.at(-1)?.id, id);
  });

  test('discord / characters that control or reorder text are shown', async () => {
    const notice = { ...NOTICE, title: '**a\u202eb', text: 'c\u001bd' };
    await adapter().write({ channel: '12' }, marker(9), notice, SIGNAL);
    const [embed] = lab.messages.at(-1)?.embeds ?? [];
    assert.deepEqual([embed?.title, embed?.description], ['\\*\\*a\\u202eb', 'c\\\\u001bd']);
  });

  test('discord / a message can be replied to and rewritten, also once a person has deleted it', async () => {
    const { id: thread } = await write('11', 20);
    const root = lab.messages.at(-1) ?? assert.fail();
    for (const number of [21, 22]) {
      await adapter().rewrite?.({ channel: '11' }, thread, marker(20), { ...NOTICE, title: 'Resolved' }, SIGNAL);
      await adapter().write({ channel: '11', thread }, marker(number), { ...NOTICE, text: '*'.repeat(3_000) }, SIGNAL);
      const { message_reference: reference, embeds: [embed] = [] } = lab.messages.at(-1) ?? {};
      assert.deepEqual([reference?.message_id, String(embed?.description).at(-1)], [thread, '…']);
      await adapter().remove({ channel: '11' }, thread, SIGNAL);
    }
    assert.equal(root.embeds[0]?.title, 'Resolved');
  });

  test('discord / where a limit is reached it says so, and takes the message once there is room', async () => {
    lab.limited = 1;
    const own = adapter();
    const written = () => own.write({ channel: '12' }, marker(2), NOTICE, SIGNAL);
    await assert.rejects(written(), { code: 'discord-unavailable' });
    const { id } = await waitFor('room', written);
    assert.equal(lab.messages.at(-1)?.id, id);
  });

  /** https://discord.com/developers/docs/topics/rate-limits */
  test('discord / before a limit ends nothing is sent, and everybody hears when that is', async (t) => {
    const headers = { 'retry-after': '65', 'x-ratelimit-scope': 'user' };
    const { url, asked } = await scriptedHttp(t, () => ({ status: 429, headers, json: '{"retry_after":65}' }));
    const own = createDiscordNotices({ baseUrl: url, token: new Secret(BOT_TOKEN, 'test') }, clock);
    const began = Date.now();
    for (const channel of ['11', '12', '11']) {
      await assert.rejects(own.write({ channel }, marker(5), NOTICE, SIGNAL), ({ code, retryAt }) => {
        assert.equal(code, 'discord-unavailable');
        return retryAt >= began + 65_000 && retryAt < Date.now() + 66_000;
      });
    }
    const { now } = Date;
    t.mock.method(Date, 'now', () => now() - 3_600_000);
    await assert.rejects(
      own.write({ channel: '11' }, marker(5), NOTICE, SIGNAL),
      ({ retryAt }) => retryAt < Date.now() + 66_000,
      'a clock that is set back does not extend the limit',
    );
    assert.equal(asked.length, 1);
  });

  test('discord / after a 401 it goes on as soon as the token is right', async (t) => {
    let answers: readonly number[] = [401, 401, 200];
    const { url } = await scriptedHttp(t, () => {
      const [status = 200, ...others] = answers;
      answers = others;
      return {
        status,
        json: status === 200 ? '{"id":"5","author":{"id":"1"},"embeds":[]}' : '{"message":"401","code":0}',
      };
    });
    const own = createDiscordNotices({ baseUrl: url, token: new Secret(BOT_TOKEN, 'test') }, clock);
    const written = () => own.write({ channel: '11' }, marker(6), NOTICE, SIGNAL);
    await assert.rejects(written(), { code: 'discord-unauthorized' });
    await assert.rejects(written(), { code: 'discord-unauthorized' });
    assert.deepEqual(await written(), { id: '5' });
  });

  test('discord / a channel that was made anew under its name is found again', async () => {
    const own = adapter();
    const target = { channel: '#ops' };
    await own.write(target, marker(7), NOTICE, SIGNAL);
    lab.channels.splice(2, 1, { id: '13', name: 'ops' });
    await own.write(target, marker(8), NOTICE, SIGNAL);
    assert.equal(lab.messages.at(-1)?.channel, '13');
  });

  test('discord / of two that stand there all the same the first is listed first, and the other can be taken away', async () => {
    const target = { channel: '10' };
    const { id } = await write('10', 4);
    const [first] = lab.messages.filter((message) => message.id === id);
    assert.ok(first);
    lab.messages.push({ ...first, id: '10000' }, { ...first, id: '20000', author: { id: '7' } });
    const ids = async () => (await adapter().list(target, keyNumber(4), SIGNAL)).map((each) => each.id);
    assert.deepEqual(await ids(), [id, '10000'], 'what somebody else wrote is not ours');
    await adapter().remove(target, '10000', SIGNAL);
    await adapter().remove(target, '10000', SIGNAL);
    assert.deepEqual(await ids(), [id]);
  });

  const REFUSED = [
    { id: 'another token', channel: '11', token: 'no', code: 'discord-unauthorized' },
    { id: 'a channel that it may not see', channel: '99', token: BOT_TOKEN, code: 'discord-refused' },
    { id: 'a name that no channel has', channel: '#nowhere', token: BOT_TOKEN, code: 'discord-channel-unknown' },
  ];
  for (const { id, channel, token, code } of REFUSED) {
    test(`discord / ${id} is ${code}`, async () => {
      await assert.rejects(adapter(token).write({ channel }, marker(3), NOTICE, SIGNAL), { code });
    });
  }

  test('discord / while it is away it may be asked again', async () => {
    const away = await startDiscordLab();
    await away.close();
    const gone = createDiscordNotices({ baseUrl: away.url, token: new Secret(BOT_TOKEN, 'test') }, clock);
    await assert.rejects(gone.write({ channel: '11' }, marker(1), NOTICE, SIGNAL), { code: 'discord-unavailable' });
  });
});
