import assert from 'node:assert/strict';
import { test } from 'node:test';
import { postWebhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { HOOK_SECRET, OrgNode } from './org-node.ts';

test('e2e / a new aggregator is not ready while it lacks a large body, also after a restart', async (t) => {
  const orchestrator = await OrgNode.create(t, 'orchestrator', { node: { roles: ['orchestrator'] } });
  const settings = { node: { roles: ['aggregator'] }, mesh: { join: [`127.0.0.1:${orchestrator.ports.mesh}`] } };
  const [old, successor] = [await OrgNode.create(t, 'old', settings), await OrgNode.create(t, 'new', settings)];
  const listFailedChecks = async () => {
    const response = await fetch(`http://127.0.0.1:${successor.ports.hooks}/ready`);
    const { checks } = (await response.json()) as { checks: { name: string; ok: boolean }[] };
    return checks.flatMap(({ name, ok }) => (ok ? [] : [name]));
  };

  await orchestrator.start();
  await old.start();
  const issue = { number: 1, title: 'Broken', body: 'b'.repeat(70_000), user: { login: 'ann' } };
  const payload = { action: 'opened', issue, repository: { full_name: 'acme/app' } };
  const { delivery } = await postWebhook(`http://127.0.0.1:${old.ports.hooks}`, HOOK_SECRET, {
    event: 'issues',
    payload,
  });
  const id = `github:${delivery}`;
  await waitFor('the orchestrator has the record', () => orchestrator.json('explain', id));
  await old.stop();

  for (const start of ['first start', 'restart']) {
    await successor.stop();
    await successor.start();
    await waitFor('the successor has the records', () => successor.core.isReady());
    assert.deepEqual(await listFailedChecks(), ['bodies'], start);
    const { ready, pendingBodies } = await successor.json('status');
    assert.deepEqual([ready, pendingBodies], [false, 1], start);
    assert.match(await successor.text('status'), /copying 1 large webhook body/, start);
  }

  await old.start();
  await waitFor('the body is copied', () => successor.core.bodies?.pending === 0, 60_000);
  assert.deepEqual(await listFailedChecks(), []);
  await old.stop();
  assert.equal(await successor.text('events', 'body', id), JSON.stringify(payload));
});
