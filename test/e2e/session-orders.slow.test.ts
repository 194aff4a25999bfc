import assert from 'node:assert/strict';
import { userInfo } from 'node:os';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { type HeldRefusal, heldRefusal } from '../support/broken-server.ts';
import { exampleWebhooks, postWebhook, type Webhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { AGENTS, NODE, testInstall } from './mesh.ts';

const ISSUE = exampleWebhooks().find(({ event }) => event === 'issues') as Webhook;
const SETTLE_MS = 120_000;

describe('sessions that people pause, resume and end', () => {
  let refusing: HeldRefusal;
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;

  before(async () => {
    // Other events of the same subject wait behind the first execution.
    refusing = await heldRefusal();
    const made = await testInstall({
      generals: ['triage-general'],
      env: { OPENAI_BASE_URL: refusing.url, OPENAI_API_KEY: 'test' },
      overrides: {
        routes: [{ name: 'issues', match: {}, generals: ['triage'] }],
        routing: { defaults: false },
      },
    });
    mesh = made.mesh;
    stop = made.end;
    mesh.startAll();
    await mesh.waitUntilReady();
  });
  after(async () => {
    refusing.release();
    await stop?.();
    await refusing.close();
  });

  it('e2e / sessions / a paused session lets others of its subject continue and can be resumed after a restart, and one is ended for good', async () => {
    const client = mesh.client(NODE);
    const ids = [];
    for (let i = 0; i < 4; i++) {
      const { delivery, status } = await postWebhook(mesh.url(NODE), mesh.secret, another(i));
      assert.equal(status, 202);
      ids.push(buildEventId('github', delivery));
    }
    const [first = '', held = '', ended = '', last = ''] = ids;
    const stateOf = async (id: string) => (await client.sessions()).find(({ eventId }) => eventId === id)?.state;
    await waitFor('all to be in hand', async () => (await client.sessions()).length === 4, SETTLE_MS);
    assert.deepEqual((await client.orderSession({ id: held, order: 'pause', by: 'ada' })).slots, ['triage-general']);
    await client.orderSession({ id: ended, order: 'cancel', by: 'ada' });
    assert.equal(await stateOf(held), 'paused');
    refusing.release();
    const outcome = async (id: string) => (await client.explain(id)).settled?.outcome;
    await waitFor('the first to be done', async () => (await outcome(first)) === 'done', SETTLE_MS);
    await waitFor(
      'the last to be done, past the one that is held',
      async () => (await outcome(last)) === 'done',
      SETTLE_MS,
    );
    assert.equal(await outcome(ended), 'dead');
    assert.deepEqual(await client.deadLetters(), [], 'what a person ended is no dead letter to look at');
    assert.equal(await outcome(held), undefined);

    const child = mesh.child(AGENTS);
    child?.signal('SIGKILL');
    await child?.exited;
    mesh.start(AGENTS);
    await waitFor('it to be in hand again', async () => (await stateOf(held)) === 'paused', SETTLE_MS);
    await client.orderSession({ id: held, order: 'steer', text: 'mind the cache', by: 'ada' });
    const view = await client.session({ id: held });
    assert.deepEqual(
      [view.by, view.words[0]?.text],
      [`ada, by the socket of ${userInfo().username}`, 'mind the cache'],
    );
    await client.orderSession({ id: held, order: 'resume', by: 'ada' });
    await waitFor('it to be done', async () => (await outcome(held)) === 'done', SETTLE_MS);
    assert.deepEqual(await client.sessions(), []);
  });

  function another(i: number): Webhook {
    const { issue, ...payload } = Object(ISSUE.payload);
    return { ...ISSUE, payload: { ...payload, issue: { ...issue, title: `the ${i}. of one subject` } } };
  }
});
