import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { MIXED_RELEASES, type Release } from '../../scripts/rigs/surface/releases.ts';
import { ONE_OF_EACH, settledStory } from '../e2e/mesh.ts';
import type { Webhook } from '../support/github.ts';
import { type Sender, startSender } from '../support/sender.ts';
import { waitFor } from '../support/wait-for.ts';
import { sameLogs, storiesAt } from '../torture/at-rest.ts';
import { chanceOf } from '../torture/chance.ts';
import { judge } from '../torture/judge.ts';
import { Outside } from '../torture/outside.ts';
import { type Build, PATIENT, prepareTwoBuilds, type TwoBuilds } from './two-builds.ts';

const GENERAL = 'general-purpose-general';
const WAIT_MS = 60_000;
const PAUSE_MS = 150;
/** Events that must be acknowledged before the first upgrade and after each one. */
const EVENTS = 5;
/** Without a bound, a busy machine falls behind the sender, and each step waits for a longer queue than the last. */
const MAX_BACKLOG = 20;
/** More than are sent. */
const WEBHOOKS_PER_ROLLOUT = 1_000;

/** Going back in the same order gives the opposite mixes of builds. */
const ORDER = ['aggregator', 'general', 'orchestrator'];
const REPOSITORY = 'acme/app';

const FINDING = { severity: 'high', title: 'Orders fail', detail: 'The last release changed them.' };
const ANSWER = { summary: 'Orders fail.', findings: [FINDING], recommendations: [], confidence: 0.9 };

// These nodes admit each other by one secret. Peer lists are in two-builds.test.ts.
for (const release of MIXED_RELEASES) describe(`a mesh of ${release} while events flow`, () => upgradeFrom(release));

function upgradeFrom(release: Release): void {
  const model = new LLMock({ port: 0 });
  const outside = new Outside(chanceOf(1));
  const webhooks = issuesOf(REPOSITORY);
  const acknowledged: string[] = [];
  let mesh: DevMesh;
  let builds: TwoBuilds;

  before(async () => {
    model.on({ userMessage: /./ }, { content: JSON.stringify(ANSWER) });
    await Promise.all([model.start(), outside.listen()]);
    await prepare();
    await builds.startAll(...ORDER);
  }, PATIENT);
  after(() => builds?.end());
  after(() => Promise.all([model.stop(), outside.close()]));

  it('host / upgrade / node by node to this build: it goes on, and does each event once', () => rollOut('new'));

  it('host / upgrade / and back, with the data that this build wrote', async () => {
    await rollOut('old');
    await mesh.stop();
    for (const { dir } of mesh.nodes) {
      const { code, stdout, stderr } = await builds.run('check', '--data-dir', nodeFilePaths(dir).data);
      assert.equal(code, 0, stdout + stderr);
    }
  });

  async function rollOut(build: Build): Promise<void> {
    const sender = startSender({
      url: mesh.url('aggregator'),
      secret: mesh.secret,
      webhooks: webhooks.splice(0, WEBHOOKS_PER_ROLLOUT),
      pauseMs: PAUSE_MS,
      isHeld: ({ length }) => acknowledged.length + length - outside.comments().length >= MAX_BACKLOG,
    });
    try {
      await goesOn(mesh, sender);
      for (const name of ORDER) {
        await builds.replace(name, build);
        await goesOn(mesh, sender);
      }
    } finally {
      await sender.stop();
    }
    acknowledged.push(...sender.acknowledged);
    await assertOnce(acknowledged);
    await assertWhole();
  }

  /** Prepares one node per role, with a configuration that both builds accept. */
  async function prepare(): Promise<void> {
    builds = await prepareTwoBuilds(release, {
      nodes: ONE_OF_EACH.map((node) => (node.role === 'general' ? { ...node, generals: [GENERAL] } : node)),
      env: {
        OPENAI_API_KEY: 'test',
        OPENAI_BASE_URL: `${model.url}/v1`,
        OUTSIDE_TOKEN: outside.token,
        MESH_SECRET: randomUUID(),
      },
      overrides: {
        routing: { defaults: false },
        routes: [{ name: 'all', generals: [GENERAL] }],
        // The first release does not have `offline`.
        effects: { comments: 'on', offline: undefined },
        github: { baseUrl: outside.urlFor('general'), token: { env: 'OUTSIDE_TOKEN' }, throttle: false },
      },
    });
    mesh = builds.mesh;
    const seeds = mesh.nodes.map(({ meshPort }) => `127.0.0.1:${meshPort}`);
    for (const node of mesh.nodes) {
      const { config: file } = nodeFilePaths(node.dir);
      const settings = { host: '127.0.0.1', port: node.meshPort, secret: { env: 'MESH_SECRET' }, join: seeds };
      await writeFile(file, JSON.stringify({ ...JSON.parse(await readFile(file, 'utf8')), mesh: settings }));
    }
  }

  /** Checks that all nodes have the same records, can read them, and report no problem. */
  async function assertWhole(): Promise<void> {
    // An event whose answer was lost may still be processed.
    await waitFor('all events to end', async () => (await mesh.status('orchestrator')).events.open === 0, WAIT_MS);
    const logs = await sameLogs(mesh);
    assert.equal(new Set(Object.values(logs)).size, 1, JSON.stringify(logs));
    for (const { name } of mesh.nodes) {
      const { log, concerns: all } = await mesh.status(name);
      // This mesh has a token and lists no webhook, which the first two releases do not mention.
      const concerns = all.filter(
        ({ problem }) => !/^the (sweep|check) for missed webhooks is (off|disabled)/.test(problem),
      );
      assert.deepEqual({ unreadable: log.unreadable, concerns }, { unreadable: 0, concerns: [] }, name);
    }
  }

  /** @param deliveries all that were answered with 202 */
  async function assertOnce(deliveries: readonly string[]): Promise<void> {
    for (const delivery of deliveries) await settledStory(mesh, delivery, WAIT_MS);
    const stories = await storiesAt(mesh, 'orchestrator', deliveries);
    const verdict = judge({ acknowledged: deliveries, stories, comments: outside.comments(), effects: true });
    assert.deepEqual(verdict, { lost: [], doubled: [], unwritten: [] });
    for (const { eventId, tasks } of stories.values()) assert.equal(tasks.length, 1, eventId);
  }
}

/** Returns the webhooks of both rollouts. Each is about another issue, because a general does not repeat itself. */
function issuesOf(repository: string): Webhook[] {
  return Array.from({ length: 2 * WEBHOOKS_PER_ROLLOUT }, (_, at) => ({
    event: 'issues',
    payload: {
      action: 'opened',
      issue: { number: at + 1, title: `Order ${at + 1} fails`, body: 'Since today.', user: { login: 'ann' } },
      repository: { full_name: repository },
    },
  }));
}

/** Resolves once several new events were acknowledged, and the last one is done. */
async function goesOn(mesh: DevMesh, { acknowledged }: Sender): Promise<void> {
  const enough = acknowledged.length + EVENTS;
  await waitFor('events to flow', () => acknowledged.length >= enough, WAIT_MS);
  await settledStory(mesh, acknowledged.at(-1) ?? '', WAIT_MS);
}
