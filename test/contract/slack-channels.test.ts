import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import * as z from 'zod';
import { checkSlackChannels } from '../../daemon/adapters/chat/slack/channel-check.ts';
import { SlackChannels } from '../../daemon/adapters/chat/slack/channels.ts';
import { SlackMentions } from '../../daemon/adapters/chat/slack/mentions.ts';
import { createSlackNotices } from '../../daemon/adapters/chat/slack/notice-effect.ts';
import { Slack } from '../../daemon/adapters/chat/slack/slack.ts';
import { clock } from '../../daemon/adapters/runtime/clock.ts';
import { Secret } from '../../daemon/node/config/secret.ts';
import { AskingGate, CHANNEL_NAME_CACHE_MS } from '../../operator/asking/mentions/gate.ts';
import type { Mention } from '../../roles/ports/chat-mentions.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { DEFAULT_SCOPES } from '../support/slack-access.ts';
import { startSlackLab } from '../support/slack-lab.ts';

const SIGNAL = new AbortController().signal;
const [ADA, BOB] = ['U0ADA00001', 'U0BOB00002'];
const refusal = (method: string, error: string, needed?: string) => ({ method, body: { ok: false, error, needed } });

async function setUp(t: TestContext, scopes = DEFAULT_SCOPES) {
  const lab = await startSlackLab({ scopes });
  t.after(() => lab.stop());
  const options = { baseUrl: lab.baseUrl, token: new Secret(lab.token, 'test') };
  const runtime = manualRuntime();
  const create = async (name: string, isInvited = true) => {
    const { id } = z
      .object({ id: z.string() })
      .parse((await lab.actAsPerson('conversations.create', { name })).channel);
    if (isInvited) await lab.actAsPerson('conversations.invite', { channel: id, users: lab.botUserId });
    return id;
  };
  /** Returns a function that tells which entry allows a mention, or else the hint. */
  const openGate = (askersOf: Record<string, string[]>) => {
    const entries = Object.entries(askersOf).map(([channel, askers]) => ({
      entry: channel,
      name: channel,
      channel,
      askers,
      commands: [],
    }));
    const chat = new SlackMentions({ ...options, appToken: new Secret(lab.appToken, 'test') }, clock);
    const gate = new AskingGate(entries, { chat, directory: new SlackChannels(new Slack(options, clock)), runtime });
    return async (channel: string, user = ADA, isShared = false) => {
      const outcome = await gate.authorise({ channel, user, isShared } as Mention, SIGNAL);
      return 'hint' in outcome ? outcome.hint : outcome.entry;
    };
  };
  const check = async (...channels: string[]) => {
    const problems = await checkSlackChannels(
      options,
      channels.map((channel) => ({ channel, askers: [ADA] })),
      clock,
      SIGNAL,
    );
    return problems.map(({ channel, kind, problem, fix }) => `${channel} ${kind}: ${problem}. ${fix}`).join('\n');
  };
  return { lab, runtime, create, openGate, check };
}

test('slack / a name or an id wins over a pattern, and a longer pattern over a shorter one (T15)', async (t) => {
  const { create, openGate } = await setUp(t);
  const byId = await create('inc-by-id');
  const ask = openGate({ '#INC-*': [ADA], '#inc-db-*': [BOB], '#inc-legal': [], [byId]: [BOB] });
  const [plain, db] = [await create('inc-1'), await create('inc-db-1')];
  assert.deepEqual([await ask(plain), await ask(db, BOB), await ask(byId, BOB)], ['#INC-*', '#inc-db-*', byId]);
  for (const hint of [await ask(plain, BOB), await ask(db), await ask(byId)]) assert.match(hint, /add your member id/);
  for (const id of [await create('inc-legal'), await create('zinc-1')])
    assert.match(await ask(id), new RegExp(`no questions in this channel.*${id}`));
  assert.match(await ask(plain, ADA, true), /shared with another organisation/);
});

test('slack / a channel is judged by its current name (T15)', async (t) => {
  const { lab, runtime, create, openGate } = await setUp(t);
  const ask = openGate({ '#oncall': [ADA] });
  const old = await create('oncall');
  assert.equal(await ask(old), '#oncall');
  await lab.actAsPerson('conversations.rename', { channel: old, name: 'oncall-old' });
  assert.equal(await ask(await create('oncall')), '#oncall');
  await runtime.advance(CHANNEL_NAME_CACHE_MS);
  assert.match(await ask(old), /no questions in this channel/);
});

test('slack / without a channel’s name, a rejection names the scope, and an outage leaves the mention open', async (t) => {
  const { lab, create, openGate } = await setUp(t);
  const [ask, id] = [openGate({ '#inc-*': [ADA] }), await create('inc-1')];
  lab.faults.push(
    refusal('conversations.info', 'missing_scope', 'groups:read'),
    refusal('conversations.info', 'fatal_error'),
  );
  assert.match(await ask(id), /scope groups:read/);
  await assert.rejects(ask(id), { code: 'slack-unavailable' });
  assert.equal(await ask(id), '#inc-*');
});

test('slack / the check names each channel that cannot be used, with its fix', async (t) => {
  const { lab, create, check } = await setUp(t);
  assert.equal(await check('#ops', lab.channelId), '');
  const [archived] = [await create('old'), await create('fresh', false)];
  await lab.actAsPerson('conversations.archive', { channel: archived });
  assert.match(
    await check('#ops', '#fresh', '#nowhere', archived, 'C0000000404'),
    /^#fresh uninvited: .*\/invite.*\n#nowhere unknown: .*its id.*\n\w+ unusable: .*archived.*\nC0000000404 uninvited: .*\/invite.*$/,
  );
  lab.faults.push(refusal('conversations.info', 'missing_scope', 'groups:read'));
  lab.faults.push(refusal('conversations.history', 'missing_scope', 'groups:history'));
  assert.match(await check(lab.channelId), /unusable: .*scope groups:history/);
  lab.faults.push(refusal('conversations.info', 'missing_scope', 'groups:read'));
  assert.match(await check(lab.channelId), /unverified: .*shared with another organisation.*groups:read/);
  lab.faults.push({
    method: 'conversations.info',
    body: { ok: true, channel: { id: 'C1', name: 'x', is_ext_shared: true } },
  });
  assert.match(await check(lab.channelId), /unusable: .*shared with another organisation/);
});

test('slack / a channel is shared from the invitation of another organisation on', async (t) => {
  const { lab } = await setUp(t);
  const notices = createSlackNotices({ baseUrl: lab.baseUrl, token: new Secret(lab.token, 'test') }, clock);
  const isShared = () => notices.isShared({ channel: '#ops' }, SIGNAL);
  assert.equal(await isShared(), false);
  for (const field of ['is_ext_shared', 'is_pending_ext_shared']) {
    lab.faults.push({
      method: 'conversations.info',
      body: { ok: true, channel: { id: 'C1', name: 'ops', [field]: true } },
    });
    assert.equal(await isShared(), true);
  }
  lab.faults.push(refusal('conversations.info', 'missing_scope', 'groups:read'));
  assert.equal(await isShared(), false);
  lab.faults.push(refusal('conversations.info', 'internal_error'));
  await assert.rejects(isShared(), { code: 'slack-unavailable' });
});

for (const [channel, scopes, expected] of [
  ['#ops', ['channels:read', 'channels:history'], /unusable: .*chat:write/],
  ['#inc-*', DEFAULT_SCOPES, /public-only: .*groups:read, groups:history/],
  ['#inc-*', [...DEFAULT_SCOPES, 'groups:read'], /unusable: .*groups:history/],
  ['#inc-*', [...DEFAULT_SCOPES, 'groups:read', 'groups:history'], /^$/],
] as const) {
  test(`slack / the check of ${channel} with ${scopes.length} scopes reports ${expected}`, async (t) => {
    assert.match(await (await setUp(t, scopes)).check(channel), expected);
  });
}
