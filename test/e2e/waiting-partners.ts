import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { MINUTE_MS } from '../../protocols/time.ts';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

/** Starts acme and globex, each with a task that awaits approval at the other. */
export async function startWaitingPartners(
  t: TestContext,
  startGlobex = (node: OrgNode) => node.start(),
): Promise<readonly [OrgNode, OrgNode]> {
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
    await (node === globex.node ? startGlobex(node) : node.start());
  }
  const nodes = [acme.node, globex.node] as const;
  for (const node of nodes) assert.equal((await node.post('issues')).status, 202);
  for (const node of nodes)
    await waitFor('a request for approval', async () => (await node.json('approvals', 'ls')).length === 1, MINUTE_MS);
  return nodes;
}

/** Waits until the node has no open task, and checks that none has become a dead letter. */
export async function awaitCancellations(node: OrgNode): Promise<void> {
  await waitFor('no open task', async () => (await node.json('tasks')).length === 0, MINUTE_MS);
  assert.deepEqual(await node.json('dlq', 'ls'), []);
}
