import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/dev/mesh.ts';
import { BOT_TOKEN, type DiscordLab, startDiscordLab } from '../support/discord-lab.ts';
import { exampleWebhooks, postWebhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { testMesh } from './mesh.ts';

const OPENED =
  exampleWebhooks().find(({ event, payload }) => event === 'pull_request' && Object(payload).action === 'opened') ??
  assert.fail('no example');

describe('a mesh that notifies people at Discord', () => {
  let lab: DiscordLab;
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;

  before(async () => {
    lab = await startDiscordLab();
    const made = await testMesh({
      env: { DISCORD_TOKEN: BOT_TOKEN },
      overrides: {
        discord: { baseUrl: lab.url },
        git: { gitlens: { notify_to_discord: { enabled: true, events: ['pr_created'] } } },
      },
    });
    ({ mesh, end: stop } = made);
    mesh.startAll();
    await mesh.waitUntilReady();
  });
  after(async () => {
    await stop?.();
    await lab.close();
  });

  /** Opens a pull request with this number. */
  async function open(number: number): Promise<void> {
    const pull = { ...Object(OPENED.payload).pull_request, number };
    const webhook = { ...OPENED, payload: { ...Object(OPENED.payload), number, pull_request: pull } };
    assert.equal((await postWebhook(mesh.url('aggregator'), mesh.secret, webhook)).status, 202);
  }

  const told = () => lab.messages.map(({ embeds: [embed] }) => embed?.title);

  it('e2e / notices / each pull request is announced once if the node is killed before it learns that a message was accepted', async () => {
    await open(1);
    await waitFor('the first to be told', () => told().length === 1);
    const killed = new Promise((done) => {
      lab.onMessage = () => done(mesh.child('aggregator')?.signal('SIGKILL'));
    });
    await open(2);
    await killed;
    lab.onMessage = () => {};
    lab.forgetNonces();
    await mesh.child('aggregator')?.exited;
    mesh.start('aggregator');
    await mesh.waitUntilReady();
    // Notices are sent in order, so the second one is done once the third one exists.
    await open(3);
    await waitFor('the third to be told', () => told().length >= 3);
    const repository = 'Codertocat/Hello-World';
    assert.deepEqual(
      told(),
      [1, 2, 3].map((number) => `Pull request opened: ${repository}#${number}`),
    );
  });
});
