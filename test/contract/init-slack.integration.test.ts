import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { createInitFolder, startEnterprise } from '../support/init-rig.ts';
import { DEFAULT_SCOPES } from '../support/slack-access.ts';
import { startSlackLab } from '../support/slack-lab.ts';

const [ADA, BOB, GROUP] = ['U0123ABCDEF', 'U0456ABCDEF', 'S0123ABCDEF'];
const CHAT = '--chat slack:#ops --no-wait';
const TOKENS = '--chat-token-file bot --chat-app-token-file app';
const ASKING = `${CHAT} ${TOKENS} --chat-askers ${ADA}`;

/** A connected node or cluster, whose Slack is the stand-in. */
async function setUp(t: TestContext, { scopes = DEFAULT_SCOPES, install = '', file = 'mindmesh.yaml' } = {}) {
  const rig = createInitFolder(t);
  const [{ target }, lab] = await Promise.all([startEnterprise(t), startSlackLab({ scopes })]);
  t.after(lab.stop);
  await rig.init(0, `${target} --provider none --token-file - ${install}`, { stdin: ACCOUNTS.alice.token });
  const slack = `slack: { baseUrl: "${lab.baseUrl}" }\n`;
  const text = rig.read(file);
  rig.write(file.endsWith('values.yaml') ? text.replace('  shared:\n', `$&    ${slack}`) : text + slack, file);
  assert.ok(rig.read(file).includes(lab.baseUrl));
  rig.write(lab.token, 'bot');
  rig.write(lab.appToken, 'app');
  return { ...rig, lab };
}

function readManifest(printed: string) {
  const url = new URL(/https:\/\/api\.slack\.com\/apps\?new_app=1\S+/.exec(printed)?.[0] ?? assert.fail(printed));
  return JSON.parse(url.searchParams.get('manifest_json') ?? '');
}

test('contract / init / a channel without askers is only looked up, without a prompt', async (t) => {
  const { init, config, lab } = await setUp(t);
  assert.doesNotMatch(await init(0, `${CHAT} --chat-token-file bot`, { answers: [] }), /manifest/);
  assert.deepEqual(config().notices.channels, [{ slack: '#ops' }]);
  assert.ok(lab.calls.includes('conversations.list 200') && !lab.calls.includes('apps.connections.open 200'));
});

test('contract / init / askers are saved after a test of both tokens, and a second run changes nothing', async (t) => {
  const { init, config, read, lab } = await setUp(t);
  const line = `${CHAT} --chat-token-file bot --chat-app-token-file - --chat-askers ${ADA},${GROUP}`;
  await init(0, line, { stdin: lab.appToken });
  assert.deepEqual(lab.calls.slice(-2), ['auth.test 200', 'apps.connections.open 200']);
  assert.deepEqual(config().notices.channels, [{ slack: '#ops', askers: [ADA, GROUP] }]);
  assert.deepEqual(config().slack.appToken, { file: 'mindmesh-secrets/slack-app-token' });
  assert.equal(read('mindmesh-secrets/slack-app-token').trim(), lab.appToken);
  assert.match(await init(0, line, { stdin: lab.appToken }), /No changes to/);
  assert.match(await init(0, CHAT, { answers: [] }), /No changes to/);
});

test('contract / init / a listed channel gains askers, and keeps its keys and comments', async (t) => {
  const { init, config, read, write } = await setUp(t);
  const before = read();
  for (const channels of [
    '\n    - slack: "#prs" # first\n    - slack: "#ops" # mine\n      waiting: false',
    `\n    slack: "#ops" # mine\n    waiting: false\n    askers: ${ADA}`,
  ]) {
    write(`${before}notices:\n  channels:${channels}\n`);
    await init(0, ASKING);
    await init(0, `${CHAT} --chat-askers ${BOB}`);
    assert.deepEqual([config().notices.channels].flat().at(-1), { slack: '#ops', waiting: false, askers: [ADA, BOB] });
    assert.deepEqual(read().match(/# (first|mine)$/gm), channels.match(/# (first|mine)$/gm));
  }
});

test('contract / init / a terminal asks who may ask, and shows the manifest before it asks for tokens', async (t) => {
  const { init, config, read, write, lab } = await setUp(t);
  const before = read();
  assert.equal(readManifest(await init(0, CHAT, { answers: ['', lab.token] })).settings, undefined);
  assert.deepEqual(config().notices.channels, [{ slack: '#ops' }]);

  write(before);
  const printed = await init(0, CHAT, { answers: ['@ada', `${ADA} ${BOB}`, lab.token, lab.appToken] });
  assert.match(printed, /manifest_json.*\? Token of the slack bot.*\? App-level token/s);
  assert.deepEqual(config().notices.channels, [{ slack: '#ops', askers: [ADA, BOB] }]);
  assert.ok(!printed.includes(lab.token) && !printed.includes(lab.appToken));
});

test('contract / init / a name that Slack does not list is refused, and a terminal asks for the id', async (t) => {
  const { init, config, read } = await setUp(t);
  const before = read();
  const line = `--chat slack:#sre --no-wait ${TOKENS} --chat-askers ${ADA}`;
  assert.match(await init(1, line), /no public channel #sre.*private channel.*--chat slack:C0123ABCDEF/s);
  assert.equal(read(), before);
  const printed = await init(0, line, { answers: ['sre', '#sre2', 'C0123ABCDEF'] });
  assert.match(printed, /no public channel #sre2.*groups:history.*commands: \[investigate, revert, issue\]/s);
  assert.deepEqual(config().notices.channels, [{ slack: 'C0123ABCDEF', askers: [ADA] }]);
});

test('contract / init / a pattern requires askers, and is promised no notices', async (t) => {
  const { init, config } = await setUp(t);
  assert.match(await init(2, `--chat slack:#inc-* ${TOKENS}`), /pass --chat-askers/);
  assert.doesNotMatch(await init(0, `--chat slack:#inc-* ${TOKENS} --chat-askers ${ADA}`), /Notices are/);
  assert.deepEqual(config().notices.channels, [{ slack: '#inc-*', askers: [ADA] }]);
});

test('contract / init / a missing token is a usage error with the manifest of the app', async (t) => {
  const { init, read } = await setUp(t);
  const before = read();
  const printed = await init(2, `--chat slack:C0123ABCDEF --chat-token-file bot --chat-askers ${ADA}`);
  assert.match(printed, /connections:write.*--chat-app-token-file/);
  const { oauth_config: oauth, settings } = readManifest(printed);
  assert.deepEqual(oauth.scopes.bot.sort(), [...DEFAULT_SCOPES, 'groups:history', 'groups:read'].sort());
  assert.deepEqual(settings, { socket_mode_enabled: true, event_subscriptions: { bot_events: ['app_mention'] } });
  const { scopes } = readManifest(await init(2, CHAT)).oauth_config;
  assert.deepEqual(scopes.bot, ['chat:write', 'channels:history', 'channels:read']);
  for (const option of [`--chat-askers ${ADA}`, '--chat-app-token-file app'])
    for (const chat of ['', '--chat discord:#ops --chat-token-file bot'])
      assert.match(await init(2, `${chat} ${option}`), /requires a Slack channel/);
  await init(2, `${CHAT} ${TOKENS} --chat-askers ada`);
  await init(2, `${CHAT} --chat-token-file - --chat-app-token-file -`);
  assert.equal(read(), before);
});

test('contract / init / wrong tokens and an unreachable Slack are named, and nothing is saved', async (t) => {
  const { init, read, write, lab, dir } = await setUp(t);
  const before = read();
  for (const [bot, app, expected] of [
    [lab.appToken, 'xoxb-of-the-bot', /swapped/],
    ['xoxb-revoked', lab.appToken, /invalid_auth.*Set slack\.token/s],
    [lab.token, 'xapp-revoked', /invalid_auth(?!.*slack\.token).*Set slack\.appToken/s],
    [lab.token, lab.token, /not_allowed_token_type.*Set slack\.appToken/s],
  ] as const) {
    write(bot, 'bot');
    write(app, 'app');
    assert.match(await init(1, ASKING), expected);
  }
  write(lab.appToken, 'app');
  const outage = { method: 'auth.test', status: 502, body: 'Bad Gateway' };
  lab.faults.push(outage, { ...outage });
  assert.match(await init(1, ASKING), /Slack is unavailable.*on a machine that reaches/s);
  assert.deepEqual([read(), existsSync(join(dir, 'mindmesh-secrets/slack-token'))], [before, false]);
});

test('contract / init / each missing scope is named, that for user groups only if one may ask', async (t) => {
  const lacking = await setUp(t, { scopes: ['chat:write', 'channels:history', 'channels:read', 'users:read'] });
  assert.match(await lacking.init(1, ASKING), /scopes: app_mentions:read, reactions:write\n/);
  const { init } = await setUp(t, { scopes: DEFAULT_SCOPES.filter((scope) => scope !== 'usergroups:read') });
  assert.match(await init(1, `${ASKING},${GROUP}`), /scopes: usergroups:read\n/);
  await init(0, ASKING);
  assert.match(await init(0, `--chat slack:C0123ABCDEF --chat-askers ${ADA}`), /^! .*\n.*groups:history/m);
});

test('contract / init / no general’s Pod gets the app-level token, and a clone adds askers untested', async (t) => {
  const install = '--helm acme/values.yaml';
  const { init, read, lab, dir } = await setUp(t, { install, file: 'acme/values.yaml' });
  await init(0, `${install} ${ASKING}`);
  const secrets: { name: string; namespace: string }[] = parse(read('acme/keys/kustomization.yaml')).secretGenerator;
  assert.deepEqual(
    secrets.flatMap(({ name, namespace }) => (name.endsWith('slack-app-token') ? namespace : [])),
    ['mindmesh'],
  );
  assert.ok(!read('acme/values.yaml').includes(lab.appToken));

  rmSync(join(dir, 'acme/keys'), { recursive: true });
  const calls = lab.calls.length;
  assert.match(await init(0, `${install} ${CHAT} --chat-askers ${BOB}`), /! The Slack app was not tested/);
  assert.deepEqual(parse(read('acme/values.yaml')).settings.shared.notices.channels[0].askers, [ADA, BOB]);
  assert.equal(lab.calls.length, calls);
});

test('contract / init / the directory of the script gets the app-level token', async (t) => {
  const install = '--bootstrap acme';
  const { init, read, lab } = await setUp(t, { install, file: 'acme/mindmesh.yaml' });
  await init(0, `${install} ${ASKING}`);
  assert.deepEqual(parse(read('acme/mindmesh.yaml')).slack.appToken, { file: 'keys/slack-app-token' });
  assert.equal(read('acme/keys/slack-app-token').trim(), lab.appToken);
});
