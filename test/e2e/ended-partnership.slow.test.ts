import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

const MINUTE_MS = 60_000;

/** Starts two partners, each with a task that awaits approval at the other. */
async function startPartners(t: TestContext): Promise<readonly [OrgNode, OrgNode]> {
  const create = async (org: string, partner: string) => {
    const node = await OrgNode.create(t, org, {
      node: { org },
      generals: ['triage'],
      routing: { defaults: false, unrouted: 'triage-general' },
      routes: [{ match: { kind: 'issue_opened' }, generals: 'triage', orgs: [partner] }],
    });
    return { org, node, key: (await node.json('org', 'init', org)).key };
  };
  const [acme, globex] = [await create('acme', 'globex'), await create('globex', 'acme')];
  for (const [{ node }, { org, key, node: other }] of [
    [acme, globex],
    [globex, acme],
  ] as const) {
    const partner = {
      keys: [key],
      addresses: [`127.0.0.1:${other.ports.border}`],
      share: [{ kinds: 'issue_opened', fields: 'text', private: true }],
      accept: [{ generals: 'triage' }],
    };
    await node.write('orgs.yaml', JSON.stringify({ orgs: { [org]: partner } }));
    await node.start();
  }
  const nodes = [acme.node, globex.node] as const;
  for (const node of nodes) assert.equal((await node.post('issues')).status, 202);
  for (const node of nodes)
    await waitFor('a request for approval', async () => (await node.json('approvals', 'ls')).length === 1, MINUTE_MS);
  return nodes;
}

test('e2e / partners / when one side removes the other, the tasks of both directions are cancelled, and then the connection ends (W7)', async (t) => {
  const [acme, globex] = await startPartners(t);
  await acme.write('orgs.yaml', 'orgs: {}');
  for (const node of [acme, globex]) {
    await waitFor('no open task', async () => (await node.json('tasks')).length === 0, MINUTE_MS);
    assert.deepEqual(await node.json('dlq', 'ls'), []);
  }
  const events: { eventId: string }[] = await globex.json('events');
  const stories = await Promise.all(events.map(({ eventId }) => globex.json('explain', eventId)));
  assert.deepEqual(stories.map(({ tasks }) => tasks[0].dead).sort(), [
    'cancelled by acme, which has ended the partnership (dropped)',
    'cancelled by org/acme (dropped)',
  ]);
  await waitFor('the disconnection', async () => !(await globex.json('partners')).partners[0].connected, MINUTE_MS);
});
