import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { exampleWebhooks, postWebhook } from '../support/github.ts';
import { nextUuid } from '../support/seeded-data.ts';
import { waitFor } from '../support/wait-for.ts';
import { settledStory, testMesh } from './mesh.ts';

const SETTLE_MS = 120_000;
const BURST = 64;
const PEERS = ['orchestrator', 'general'];
const [ISSUE] = exampleWebhooks().filter(({ event }) => event === 'issues');

describe('the default ingest.ack, with three real nodes', () => {
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;

  before(async () => {
    ({ mesh, end: stop } = await testMesh());
    mesh.startAll();
    await mesh.waitUntilReady();
  });
  after(() => stop?.());

  /** GitHub signs only the body, so each delivery needs its own. */
  const post = (delivery = nextUuid()) => {
    const webhook = { event: 'issues', payload: { ...Object(ISSUE?.payload), sent_as: delivery } };
    return postWebhook(mesh.url('aggregator'), mesh.secret, webhook, delivery);
  };
  const signalPeers = (signal: NodeJS.Signals) => {
    for (const name of PEERS) mesh.child(name)?.signal(signal);
  };
  const areCopiesLate = async () =>
    (await mesh.status('aggregator')).concerns.some(({ problem }) => problem.startsWith('copies are late'));

  it('e2e / default ack / while the peers hang, a burst gets 202 within two seconds, and status says so (I1)', async () => {
    assert.equal((await post()).status, 202);
    signalPeers('SIGSTOP');
    try {
      const timed = async (send: () => Promise<unknown>) => {
        const startedAt = performance.now();
        await send();
        return performance.now() - startedAt;
      };
      const accept = async () => assert.equal((await post()).status, 202);
      const times = await Promise.all(Array.from({ length: BURST }, () => timed(accept)));
      assert.ok(Math.min(...times) > 900 && Math.max(...times) < 2_000, `responses took ${times.map(Math.round)} ms`);
      assert.ok(await areCopiesLate());

      const { delivery: id } = await post();
      assert.ok((await timed(() => mesh.client('aggregator').replay({ id }))) > 900, 'a command waits too');
    } finally {
      signalPeers('SIGCONT');
    }
    await waitFor('the copies to arrive', async () => !(await areCopiesLate()));
  });

  it('e2e / default ack / every accepted webhook is worked on if the aggregator loses its disk in a burst (I1)', async () => {
    // The peers die too, or they would still read from their sockets what was acknowledged too early.
    const children = [...PEERS, 'aggregator'].map((name) => mesh.child(name) ?? assert.fail(name));
    const accepted: string[] = [];
    const send = async () => {
      while (accepted.length < BURST) {
        const response = await post().catch(() => undefined);
        if (response?.status !== 202) return;
        if (accepted.push(response.delivery) === BURST) for (const child of children) child.signal('SIGKILL');
      }
    };
    await Promise.all(Array.from({ length: 16 }, send));
    assert.ok(accepted.length >= BURST);
    await Promise.all(children.map(({ exited }) => exited));
    await rm(nodeFilePaths(mesh.node('aggregator').dir).data, { recursive: true });
    for (const name of PEERS) mesh.start(name);

    for (const delivery of accepted) {
      const { settled, tasks } = await settledStory(mesh, delivery, SETTLE_MS);
      assert.deepEqual([settled?.outcome, tasks.length > 0], ['done', true], delivery);
    }
  });
});
