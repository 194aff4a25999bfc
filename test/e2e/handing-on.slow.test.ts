import assert from 'node:assert/strict';
import { readFile, rm } from 'node:fs/promises';
import { describe, it } from 'node:test';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { exampleWebhooks } from '../support/github.ts';
import { startSender } from '../support/sender.ts';
import { waitFor } from '../support/wait-for.ts';
import { ONE_OF_EACH, testMesh } from './mesh.ts';

const NODES = ONE_OF_EACH.filter(({ role }) => role !== 'general');
const issues = exampleWebhooks().filter(({ event }) => event === 'issues');

/** Allows for a busy machine. */
const FLOW_MS = 60_000;

describe('a node that leaves for good (W8)', () => {
  it('e2e / handing on / a node that stops while events flow hands over everything it acknowledged, so its disk may be deleted', async () => {
    const { mesh, end } = await testMesh({ nodes: NODES });
    try {
      mesh.startAll();
      await mesh.waitUntilReady();
      const sender = startSender({ url: mesh.url('aggregator'), secret: mesh.secret, webhooks: issues });
      try {
        await waitFor('events to flow', () => sender.acknowledged.length > 40, FLOW_MS);
        const child = mesh.child('aggregator');
        child?.signal('SIGTERM');
        assert.equal(await child?.exited, 0);
      } finally {
        await sender.stop();
      }
      const { data, log } = nodeFilePaths(mesh.node('aggregator').dir);
      assert.doesNotMatch(await readFile(log, 'utf8'), /stopping with unreplicated records/);
      await rm(data, { recursive: true });
      for (const delivery of sender.acknowledged) {
        const id = buildEventId('github', delivery);
        await waitFor(
          `${id} at the orchestrator`,
          async () => (await mesh.client('orchestrator').explain(id)).eventId === id,
        );
      }
    } finally {
      await end();
    }
  });

  it('e2e / handing on / a node without a peer to take its records says so and stops in time', async () => {
    const { mesh, end } = await testMesh({ nodes: NODES });
    try {
      mesh.startAll();
      await mesh.waitUntilReady();
      const sender = startSender({ url: mesh.url('aggregator'), secret: mesh.secret, webhooks: issues });
      await waitFor('events to flow', () => sender.acknowledged.length > 20, FLOW_MS);
      mesh.child('orchestrator')?.signal('SIGSTOP');
      const before = sender.acknowledged.length;
      await waitFor('events that nobody takes', () => sender.acknowledged.length > before + 20, FLOW_MS);
      await sender.stop();
      const child = mesh.child('aggregator');
      child?.signal('SIGTERM');
      assert.equal(await child?.exited, 0);
      assert.match(
        await readFile(nodeFilePaths(mesh.node('aggregator').dir).log, 'utf8'),
        /stopping with unreplicated records/,
      );
    } finally {
      mesh.child('orchestrator')?.signal('SIGCONT');
      await end();
    }
  });
});
