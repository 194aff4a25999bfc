import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import type { DevNode } from '../../daemon/commands/dev/plan.ts';
import { NEWEST_RELEASE } from '../../scripts/rigs/surface/releases.ts';
import { type Mind, type ModelServer, startModelServer } from '../support/model-servers/model-server.ts';
import { openAi } from '../support/model-servers/openai.ts';
import { waitFor } from '../support/wait-for.ts';
import { PATIENT, prepareTwoBuilds, type TwoBuilds } from './two-builds.ts';

const SETTLE_MS = 100_000;
/** Only the general in `eu` knows it. */
const CAUSE = 'postgres-0 is out of memory';

function node(name: string, role: DevNode['role'], cluster: string): DevNode {
  const generals = role === 'general' ? ['triage-general'] : [];
  return { name, role, cluster, region: 'test', generals, preferredPort: 0 };
}

const NODES = [
  node('orchestrator', 'orchestrator', 'us'),
  node('old-orchestrator', 'orchestrator', 'us'),
  node('us', 'general', 'us'),
  node('eu', 'general', 'eu'),
];

describe(`a general of this build asks one of ${NEWEST_RELEASE}, with an orchestrator of each`, () => {
  let mesh: DevMesh;
  let builds: TwoBuilds;
  let server: ModelServer;
  /** The general in `eu` answers once this resolves. */
  let gate = Promise.resolve();

  /** Asks all other clusters, and can say only what they answered. */
  const mind: Mind = async ({ text, tools, isToldResults }) => {
    const answer = (summary: string) => ({ value: { summary, findings: [], recommendations: [], confidence: 0.9 } });
    if (text.includes('in the cluster "eu".')) return gate.then(() => answer(CAUSE));
    if (isToldResults) return answer(text.includes(CAUSE) ? `In eu, ${CAUSE}.` : 'Nobody knows.');
    if (!tools.includes('ask_general')) return answer('I cannot ask.');
    return { calls: [{ name: 'ask_general', arguments: '{"question":"Is the database up?","cluster":"*"}' }] };
  };

  before(async () => {
    server = await startModelServer(openAi, mind);
    const env = { OPENAI_API_KEY: 'key', OPENAI_BASE_URL: server.url };
    builds = await prepareTwoBuilds(NEWEST_RELEASE, {
      nodes: NODES,
      env,
      overrides: { model: { name: 'gpt-5.6-luna' } },
    });
    mesh = builds.mesh;
    await builds.startAll('old-orchestrator', 'eu');
  }, PATIENT);
  after(() => builds?.end());
  after(() => server?.close());

  const run = (...args: readonly string[]) => builds.run(...args, '--socket', mesh.sockets.orchestrator ?? '');

  it('host / asking / mindmesh ask prints what another cluster knows, and explain shows the tree', async () => {
    const { code, stdout } = await run('ask', 'why is checkout slow?');
    assert.equal(code, 0, stdout);
    assert.match(
      stdout,
      new RegExp(`^triage-general in us\n  In eu, ${CAUSE}\\.\n  Also asked: triage-general in eu\\.`),
    );
    const explained = await run('explain', /question:\w+/.exec(stdout)?.[0] ?? '');
    assert.match(
      explained.stdout,
      /asked triage-general in eu: done, \d+ tokens.*\n.*\? Is the database up\?\n.*= postgres-0/,
    );
    assert.match(explained.stdout, /total: \d+ tokens/);
  });

  it('host / asking / the generals of both builds answer the questions that either build accepts', async () => {
    for (const name of ['orchestrator', 'old-orchestrator']) {
      for (const cluster of ['us', 'eu']) {
        const { eventId } = await mesh.client(name).ask({ question: `${name} to ${cluster}?`, clusters: [cluster] });
        assert.equal((await waitForEnd(eventId)).settled?.outcome, 'done', `${name} to ${cluster}`);
      }
    }
  });

  it('host / asking / after kill -9 of the waiting parent and of the orchestrator, one child has answered it', async () => {
    const opened = Promise.withResolvers<void>();
    gate = opened.promise;
    const waiting = await run('ask', 'why is search slow?', '--wait', '0', '-o', 'json');
    assert.equal(waiting.code, 6);
    const { eventId } = JSON.parse(waiting.stdout);
    const listChildren = async () =>
      (await mesh.client('orchestrator').explain(eventId)).tasks[0]?.tree?.children ?? [];
    await waitFor('the child to run', async () => (await listChildren())[0]?.state === 'running', SETTLE_MS);
    const killed = ['us', 'orchestrator'];
    await Promise.all(killed.map((name) => mesh.kill(name)));
    opened.resolve();
    for (const name of killed) builds.start(name, 'new');
    const { tasks } = await waitForEnd(eventId);
    assert.equal(tasks[0]?.result?.answer.summary, `In eu, ${CAUSE}.`);
    assert.equal((await listChildren()).length, 1);
  });

  function waitForEnd(eventId: string) {
    const probe = async () => {
      const view = await mesh.client('orchestrator').explain(eventId);
      return view.settled && view;
    };
    return waitFor(`the end of ${eventId}`, probe, SETTLE_MS);
  }
});
