import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/dev/mesh.ts';
import type { DevNode } from '../../daemon/dev/plan.ts';
import { notification } from '../support/alerts.ts';
import { BOT_TOKEN, type DiscordLab, startDiscordLab } from '../support/discord-lab.ts';
import { type SlackLab, startSlackLab } from '../support/slack-lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { ONE_OF_EACH, testMesh } from './mesh.ts';

const AGGREGATORS = ['aggregator', 'aggregator-2'];
const NODES = ONE_OF_EACH.flatMap((node): DevNode[] =>
  node.role === 'aggregator' ? AGGREGATORS.map((name) => ({ ...node, name })) : [node],
);
const DEADLINE_MS = 90_000;

describe('a mesh with two aggregators, and channels at Slack and Discord', () => {
  let slack: SlackLab;
  let discord: DiscordLab;
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;

  before(async () => {
    [slack, discord] = await Promise.all([startSlackLab(), startDiscordLab()]);
    ({ mesh, end: stop } = await testMesh({
      nodes: NODES,
      env: { MINDMESH_SLACK_TOKEN: slack.token, DISCORD_TOKEN: BOT_TOKEN },
      overrides: {
        slack: { baseUrl: slack.baseUrl },
        discord: { baseUrl: discord.url },
        notices: { channels: [{ slack: '#ops' }, { discord: '#ops' }] },
      },
    }));
    mesh.startAll();
    await mesh.waitUntilReady();
  });
  after(async () => {
    await stop?.();
    await Promise.all([slack.stop(), discord.close()]);
  });

  async function notify(aggregator: string, status: 'firing' | 'resolved'): Promise<void> {
    const body = JSON.stringify(notification([{ status, summary: '7 % of requests fail <!channel>' }]));
    const headers = { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' };
    const response = await fetch(`${mesh.url(aggregator)}/webhook/alertmanager`, { method: 'POST', headers, body });
    assert.equal(response.status, 202);
  }

  it('e2e / channels / an alert is one thread, through a kill during a post, a lost answer and a rate limit', async () => {
    const killed = Promise.withResolvers<void>();
    slack.onMessage = async () => {
      slack.onMessage = () => {};
      const children = AGGREGATORS.map((name) => mesh.child(name));
      for (const child of children) child?.signal('SIGKILL');
      await Promise.all(children.map((child) => child?.exited));
      killed.resolve();
    };
    await notify('aggregator', 'firing');
    await killed.promise;
    discord.forgetNonces();
    slack.faults.push(
      { method: 'chat.postMessage', body: { ok: false, error: 'fatal_error' }, isLost: true },
      { method: 'chat.update', status: 429, headers: { 'retry-after': '1' }, body: { ok: false } },
    );
    for (const name of AGGREGATORS) mesh.start(name);
    await mesh.waitUntilReady();
    const isAnswer = ({ title }: { readonly title?: unknown }) => String(title).startsWith('triage-general');
    const embeds = () => discord.messages.map(({ embeds: [embed] }) => embed ?? {});
    await waitFor('the answer', () => slack.messages().some(isAnswer) && embeds().some(isAnswer), DEADLINE_MS);
    await notify('aggregator-2', 'resolved');
    const hasEnded = (all: readonly { readonly title?: unknown }[]) => /^Resolved/.test(String(all.at(-1)?.title));
    await waitFor('the end', () => hasEnded(slack.messages().slice(1)) && hasEnded(embeds().slice(1)), DEADLINE_MS);

    const [root, ...replies] = slack.messages();
    const titles = slack.messages().map(({ title }) => title);
    assert.deepEqual([titles[0], titles.at(-1)], ['Resolved: HighErrorRate', 'Resolved: HighErrorRate']);
    assert.deepEqual([replies.filter(isAnswer).length, new Set(titles).size], [1, replies.length], titles.join('\n'));
    assert.ok(replies.every(({ threadTs, mentions }) => threadTs === root?.ts && mentions.length === 0));
    assert.deepEqual([slack.faults, slack.calls.filter((call) => call.startsWith('chat.delete'))], [[], []]);
    const [first, ...others] = discord.messages;
    assert.deepEqual(
      embeds()
        .map(({ title }) => title)
        .sort(),
      titles.sort(),
    );
    assert.ok(others.every(({ message_reference: reference }) => reference?.message_id === first?.id));
  });
});
