import assert from 'node:assert/strict';
import { test } from 'node:test';
import { postWebhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { HOOK_SECRET, OrgNode } from './org-node.ts';

/** More than the streams that a node opens at once for blobs. */
const WEBHOOKS = 20;

for (const ack of ['peer', 'disk']) {
  test(`e2e / ack ${ack} / large bodies outlive an aggregator that stops before its successor starts`, async (t) => {
    const orchestrator = await OrgNode.create(t, 'orchestrator', { node: { roles: ['orchestrator'] } });
    const settings = {
      node: { roles: ['aggregator'] },
      mesh: { join: [`127.0.0.1:${orchestrator.ports.mesh}`] },
      ingest: { ack, github: { secrets: [{ file: 'hook-secret' }] } },
    };
    const [old, successor] = [await OrgNode.create(t, 'old', settings), await OrgNode.create(t, 'new', settings)];
    await orchestrator.start();
    await old.start();
    await waitFor('the nodes are connected', async () => (await old.json('status')).peers.ready === 1);

    const bodies = new Map<string, string>();
    for (let number = 1; number <= WEBHOOKS; number++) {
      const issue = { number, title: 'Broken', body: 'b'.repeat(700_000), user: { login: 'ann' } };
      const payload = { action: 'opened', issue, repository: { full_name: 'acme/app' } };
      const url = `http://127.0.0.1:${old.ports.hooks}`;
      const { status, delivery } = await postWebhook(url, HOOK_SECRET, { event: 'issues', payload });
      assert.equal(status, 202);
      bodies.set(`github:${delivery}`, JSON.stringify(payload));
      if (ack === 'peer') assert.equal((await orchestrator.core.store.blobs.notes()).length, number);
    }
    await old.stop();

    await successor.start();
    await waitFor(
      'the successor is ready',
      async () => (await fetch(`http://127.0.0.1:${successor.ports.hooks}/ready`)).ok,
    );
    await orchestrator.stop();
    for (const [id, body] of bodies) assert.ok((await successor.text('events', 'body', id)) === body, id);
  });
}
