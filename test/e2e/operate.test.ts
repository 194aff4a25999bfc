import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { type DevNode, nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { type HeldRefusal, heldRefusal } from '../support/broken-server.ts';
import { exampleWebhooks, postWebhook, type Webhook } from '../support/github.ts';
import { call } from '../support/http.ts';
import { nextUuid } from '../support/seeded-data.ts';
import { waitFor } from '../support/wait-for.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';
import { settledStory, testMesh } from './mesh.ts';

const examples = exampleWebhooks();
const ISSUE = examples.find(({ event }) => event === 'issues') as Webhook;
const PULL_REQUEST = examples.find(({ event }) => event === 'pull_request') as Webhook;
/** Time limit for a stopping node (W8). */
const LEAVE_MS = 25_000;
const SETTLE_MS = 120_000;

function node(name: string, role: DevNode['role'], generals: readonly string[] = []): DevNode {
  return { name, role, cluster: 'test', region: 'test', generals, preferredPort: 0 };
}

describe('a mesh with two replicas of one general, and one general that no node offers', () => {
  let refusing: HeldRefusal;
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;

  before(async () => {
    refusing = await heldRefusal();
    const routes = [
      {
        name: 'issues',
        match: { kind: ['issue_opened', 'issue_updated', 'issue_labeled', 'issue_closed'] },
        generals: ['triage'],
      },
    ];
    const made = await testMesh({
      // Only then do generals accept an operator's orders.
      withoutCredentials: true,
      nodes: [
        node('aggregator', 'aggregator'),
        { ...node('orchestrator', 'orchestrator'), overrides: { routes } },
        node('one', 'general', ['triage-general']),
        node('two', 'general', ['triage-general']),
      ],
      env: { OPENAI_BASE_URL: refusing.url, OPENAI_API_KEY: 'test' },
      overrides: { routing: { defaults: false, unrouted: 'developer', waitingDeadline: '3s' } },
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

  /** Sends an event with its own subject. */
  async function send({ event, payload }: Webhook, number: number): Promise<string> {
    const given = Object(payload);
    const key = event === 'issues' ? 'issue' : 'pull_request';
    const delivery = nextUuid();
    const body = { ...given, number, [key]: { ...given[key], number }, sent_as: delivery };
    const answer = await postWebhook(mesh.url('aggregator'), mesh.secret, { event, payload: body }, delivery);
    assert.equal(answer.status, 202);
    return delivery;
  }

  it('e2e / leaving / a stopping node hands its waiting tasks to another one, and is gone within 25 s (W8)', async () => {
    const client = mesh.client('orchestrator');
    const sent = await Promise.all(Array.from({ length: 12 }, (_, i) => send(ISSUE, 100 + i)));
    const queued = async () => (await client.tasks({ state: 'accepted' })).filter(({ nodeName }) => nodeName === 'one');
    await waitFor('tasks to queue at the first', async () => (await queued()).length > 1);
    const child = mesh.child('one');
    const startedAt = Date.now();
    child?.signal('SIGTERM');
    const isHandedBack = async (delivery: string) => {
      const { tasks } = await client.explain(buildEventId('github', delivery));
      return tasks.some(({ handedBack }) => handedBack?.includes(mesh.node('one').peer));
    };
    await waitFor('a task to be handed back', async () => (await Promise.all(sent.map(isHandedBack))).includes(true));
    refusing.release();
    await child?.exited;
    assert.ok(Date.now() - startedAt < LEAVE_MS);
    const stories = await Promise.all(sent.map((delivery) => settledStory(mesh, delivery, SETTLE_MS)));
    const tasks = stories.flatMap((story) => story.tasks);
    assert.ok(tasks.every(({ state }) => state === 'done'));
    assert.ok(
      tasks.every(({ attempts }) => attempts.length === 1),
      'nothing was begun twice',
    );
    mesh.start('one');
    await mesh.waitUntilReady();
  });

  it("e2e / routes / every node shows the orchestrator's own route with its count, and tests an event", async () => {
    const [{ matched = Number.NaN } = {}] = await mesh.client('two').routes();
    await settledStory(mesh, await send(ISSUE, 200), SETTLE_MS);
    const cli = async (name: string, ...words: string[]) => {
      const terminal = fakeTerminal();
      const { config } = nodeFilePaths(mesh.node(name).dir);
      assert.equal(await runCli(['routes', ...words, '--config', config], terminal), 0, terminal.err());
      return terminal;
    };
    for (const name of ['one', 'aggregator', 'orchestrator']) {
      const listed = await cli(name);
      assert.match(listed.out(), /^Routes of the orchestrator orchestrator,/);
      assert.match(listed.out(), new RegExp(`^YOUR ROUTES .*\nissues +${matched + 1} `, 'm'));
      // Only the orchestrator has the route, so the `routing` of the others is not the one in force.
      assert.equal(listed.err().includes(`no effect on ${name}`), name !== 'orchestrator', listed.err());
      const tested = await cli(name, 'test', '--kind', 'issue_opened');
      assert.match(tested.out(), /^orchestrator +orchestrator\nrules +issues$/m);
    }
  });

  it('e2e / dead letters / can be listed, retried and dropped from any node', async () => {
    const client = mesh.client('orchestrator');
    const id = buildEventId('github', await send(PULL_REQUEST, 7));
    const letters = (node = 'orchestrator') => mesh.client(node).deadLetters();
    await waitFor('it to be given up', async () => (await letters('two')).length === 1, SETTLE_MS);
    const [letter] = await letters('two');
    assert.deepEqual([letter?.eventId, letter?.general, letter?.round], [id, 'developer-general', 0]);
    assert.deepEqual(await mesh.client('two').retry({ id }), { eventId: id, slots: [letter?.slot] });
    await waitFor(
      'it to be tried anew, and given up again',
      async () => (await letters('one'))[0]?.round === 1,
      SETTLE_MS,
    );
    await mesh.client('one').drop({ id });
    await waitFor('it to be listed no more', async () => (await letters()).length === 0);
    assert.match((await client.explain(id)).tasks[0]?.dead ?? '', /\(dropped\)$/);
    await assert.rejects(client.retry({ id: 'github:nothing' }), { code: 'daemon-refused' });
  });

  it('e2e / replay / a dead event can be processed by another general', async () => {
    const client = mesh.client('orchestrator');
    const id = buildEventId('github', await send(PULL_REQUEST, 8));
    await waitFor('it to be here', async () => (await client.explain(id).catch(() => undefined)) !== undefined);
    const dry = await client.replay({ id, dryRun: true });
    assert.deepEqual([dry.eventId, dry.causationid], [undefined, id]);
    assert.equal(dry.route?.waiting[0]?.general, 'developer-general');
    const { eventId, route } = await client.replay({ id, to: 'triage' });
    assert.match(eventId ?? '', /^replay:/);
    assert.deepEqual(
      route?.slots.map(({ slot }) => slot),
      ['triage-general'],
    );
    const settled = async () => (await client.explain(eventId ?? '')).settled?.outcome;
    await waitFor('the replay to be done', async () => (await settled()) === 'done', SETTLE_MS);
    await assert.rejects(client.replay({ id, to: 'nobody' }), { code: 'daemon-refused' });
  });

  it('e2e / doctor / tries what a node depends on, and has a remedy for each problem', {
    timeout: 60_000,
  }, async () => {
    const checks = await mesh.client('one').doctor();
    const states = new Map(checks.map(({ name, state }) => [name, state]));
    for (const name of ['peers', 'clock', 'credential', 'policy']) assert.equal(states.get(name), 'ok', name);
    // The model's server is there only to refuse.
    assert.ok(states.has('models of openai'));
    for (const { name, state, fix } of checks) assert.equal(fix === undefined, state === 'ok', name);
  });

  it('e2e / operate / tasks, dead letters, sessions and approvals require the token', async () => {
    const url = mesh.url('orchestrator');
    const headers = { authorization: `Bearer ${mesh.token}` };
    for (const path of ['/tasks', '/dlq', '/sessions', '/approvals'].flatMap((path) => [path, `/v1${path}`])) {
      const answer = await call(`${url}${path}`, { headers });
      assert.equal(answer.status, 200, path);
      assert.ok(Array.isArray(answer.json()), path);
      assert.equal((await call(`${url}${path}`, { headers: { 'x-forwarded-for': '10.0.0.1' } })).status, 401, path);
    }
    for (const path of ['/v1/dlq/retry', '/v1/sessions/order', '/v1/approvals/say']) {
      assert.equal((await call(`${url}${path}`, { method: 'POST' })).status, 401, path);
    }
  });
});
