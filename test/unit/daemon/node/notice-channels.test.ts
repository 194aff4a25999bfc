import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeChannels, listChannels } from '../../../../daemon/node/notice-channels.ts';
import { reachesChat } from '../../../../roles/policy/definitions/chat.ts';
import { configOf } from './config/loading.ts';

const RELEASED = 'git: { gitlens: { notify_to_discord: { enabled: true } } }\n';
const load = async (yaml: string, env = {}) => (await configOf({ yaml, env })).config;

test('node / notices / notify_to_discord is one more channel, with the name that its effects always had', async () => {
  const channels = listChannels(await load(`${RELEASED}notices: { channels: [{ slack: "#prs" }] }`));
  assert.deepEqual(
    channels.map(({ effect, name, target, results, waiting }) => [effect, name, target.channel, results, waiting]),
    [
      ['slack-notice', 'slack #prs', '#prs', ['needs_attention'], true],
      ['notice', 'notice', '#prs', [], false],
    ],
  );
});

test('node / notices / a channel that is written in both ways follows the list', async () => {
  const channels = listChannels(await load(`${RELEASED}notices: { channels: [{ discord: "#prs" }] }`));
  assert.deepEqual(
    channels.map(({ name }) => name),
    ['discord #prs'],
  );
});

test('node / notices / only an aggregator with the token offers to post', async () => {
  const count = async (role: string, env: object) => {
    const yaml = `node: { roles: [${role}] }\nnotices: { channels: [{ slack: "#ops" }, { discord: "#ops" }] }`;
    return describeChannels(await load(yaml, { GITHUB_WEBHOOK_SECRET: 's', ...env })).notices?.length;
  };
  const token = { MINDMESH_SLACK_TOKEN: 't' };
  assert.deepEqual(
    [await count('aggregator', token), await count('aggregator', {}), await count('general', token)],
    [1, undefined, undefined],
  );
});

test('node / notices / the card shows whose chat output a node would post', async () => {
  const channels = '[{ slack: "#ops", schedules: [weekly-*] }, { discord: "#all" }]';
  const yaml = `node: { roles: [aggregator] }\nnotices: { channels: ${channels} }`;
  const card = describeChannels(await load(yaml, { GITHUB_WEBHOOK_SECRET: 's', MINDMESH_SLACK_TOKEN: 't' }));
  assert.deepEqual([reachesChat('weekly-report', [card]), reachesChat('digest', [card])], [true, false]);
});

for (const [channels, problem] of [
  ['{}', /\[0\]: .*slack.*discord/],
  ['{ slack: "#a", discord: "#a" }', /\[0\]: .*slack.*discord/],
  ['{ slack: ops }', /\.slack: .*C0123ABCDEF/],
  ['{ slack: "#a" }, { slack: "#a", waiting: false }', /lists a channel twice/],
] as const) {
  test(`node / notices / the channels ${channels} are refused`, async () => {
    await assert.rejects(load(`notices: { channels: [${channels}] }`), problem);
  });
}

test('node / notices / a channel has its matchers, also from a map', async () => {
  const withLabels = (labels: string) => load(`notices: { channels: [{ slack: "#db", labels: ${labels} }] }`);
  assert.deepEqual(listChannels(await withLabels(`'team=~"a,b"'`))[0]?.labels, ['team=~"a,b"']);
  assert.deepEqual(listChannels(await withLabels('{ team: db, env!="dev" }'))[0]?.labels, ['team="db"', 'env!="dev"']);
  await assert.rejects(withLabels('[]'), /is empty/);
  await assert.rejects(withLabels('db'), /is not a matcher/);
});
