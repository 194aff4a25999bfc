import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import type { DevNode } from '../../daemon/commands/dev/plan.ts';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { exampleWebhooks, postWebhook } from '../support/github.ts';
import { nextUuid } from '../support/seeded-data.ts';
import { waitFor } from '../support/wait-for.ts';
import { settledStory, type TestMeshOptions, testMesh } from './mesh.ts';

/** Two clusters that can do everything on their own: `home` receives webhooks, and `away` is remote. */
const HOME: DevNode = {
  name: 'home',
  role: 'aggregator',
  cluster: 'home',
  region: 'test',
  generals: [],
  preferredPort: 0,
};
const AWAY: DevNode = { ...HOME, name: 'away', cluster: 'away' };
const EVERYTHING = {
  node: { roles: ['aggregator', 'orchestrator', 'general'] },
  http: { orchestrator: { port: 0 }, general: { port: 0 } },
  generals: ['product-owner-general', 'triage-general', 'priority-general', 'general-purpose-general'],
};
const ISSUE = exampleWebhooks().find(({ event, payload }) => event === 'issues' && Object(payload).action === 'opened');
const SETTLE_MS = 120_000;

async function inMesh(options: TestMeshOptions, body: (mesh: DevMesh) => Promise<void>): Promise<void> {
  const { mesh, end } = await testMesh(options);
  try {
    await body(mesh);
  } finally {
    await end();
  }
}

async function post(mesh: DevMesh, name: string): Promise<string> {
  const delivery = nextUuid();
  const webhook = { event: 'issues', payload: { ...Object(ISSUE?.payload), sent_as: delivery } };
  assert.equal((await postWebhook(mesh.url(name), mesh.secret, webhook, delivery)).status, 202);
  return delivery;
}

async function settled(mesh: DevMesh, name: string, delivery: string): Promise<ExplainView> {
  return waitFor(
    `${delivery} to settle`,
    async () => {
      const story = await mesh.client(name).explain(buildEventId('github', delivery));
      return story.settled && story;
    },
    SETTLE_MS,
  );
}

describe('what still works when something is missing (W9)', () => {
  it('e2e / degrading / other nodes are unreachable: local generals continue', async () => {
    await inMesh({ nodes: [HOME, AWAY], overrides: EVERYTHING }, async (mesh) => {
      // With no other node ever present, it starts, and receives, decides and processes events alone.
      mesh.start('home');
      const alone = await settled(mesh, 'home', await waitFor('it to listen', () => post(mesh, 'home')));
      assert.equal(alone.settled?.outcome, 'done');
      mesh.start('away');
      await mesh.waitUntilReady();
      // The others were present and become unreachable.
      const away = mesh.child('away');
      away?.signal('SIGSTOP');
      const cut = await settled(mesh, 'home', await post(mesh, 'home'));
      away?.signal('SIGCONT');
      assert.equal(cut.settled?.outcome, 'done');
      for (const { tasks } of [alone, cut]) {
        assert.ok(tasks.length > 0);
        assert.ok(tasks.every(({ state }) => state === 'done'));
      }
    });
  });

  it('e2e / degrading / no peer: events are accepted and wait, and are processed once a node joins', async () => {
    await inMesh({}, async (mesh) => {
      mesh.start('aggregator');
      const delivery = await waitFor('it to listen', () => post(mesh, 'aggregator'));
      // The operator's socket opens after the port that has just answered.
      const story = await waitFor('the socket to open', () =>
        mesh.client('aggregator').explain(buildEventId('github', delivery)),
      );
      assert.deepEqual([story.settled, story.tasks], [undefined, []]);
      mesh.start('orchestrator');
      mesh.start('general');
      assert.equal((await settledStory(mesh, delivery, SETTLE_MS)).settled?.outcome, 'done');
    });
  });
});
