import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listConnected } from '../../../../../agents/review/reconcile/connected.ts';
import type { NodeCard } from '../../../../../protocols/presence.ts';
import type { Member } from '../../../../../roles/ports/mesh/roster.ts';
import { put } from '../../../../../roles/replica/tables/projection.ts';
import { memberOf } from '../../../../fakes/members.ts';
import { MemoryDisk } from '../../../../fakes/memory-disk.ts';

const CUTOFF = 1_000;
const CAPABLE: Partial<NodeCard> = { roles: ['aggregator'], asksGitHub: true, reconcilesSince: 0 };
const SELF = memberOf('self', CAPABLE);
/** Enough that each of two nodes gets some. */
const REPOSITORIES = Array.from({ length: 20 }, (_, index) => `acme/app-${index + 10}`);

/** Returns the repositories that a node reconciles, if all of them have a webhook. */
async function listShare({ presence }: Member, members: readonly Member[], webhookAt = CUTOFF + 1): Promise<string[]> {
  const tables = new MemoryDisk();
  const ops = REPOSITORIES.map((name) => put('connections', name, { name, at: 0, webhookAt, names: [name] }));
  await tables.commit({ batches: [], ops });
  const connected = await listConnected(presence.card, CUTOFF, { tables, roster: { members: () => members } });
  return connected.map(({ name }) => name);
}

for (const role of ['aggregator', 'orchestrator'] as const) {
  test(`reconciler / connected / each repository belongs to one of two live nodes, if the other is an ${role}`, async () => {
    const other = memberOf('other', { ...CAPABLE, roles: [role] });
    const [own, others] = [await listShare(SELF, [SELF, other]), await listShare(other, [SELF, other])];
    assert.ok(own.length > 0 && others.length > 0);
    assert.deepEqual([...own, ...others].sort(), REPOSITORIES);
  });
}

const UNABLE: Readonly<Record<string, Member>> = {
  'is down': memberOf('other', CAPABLE, { live: false }),
  'is not ready': memberOf('other', CAPABLE, { presence: { ready: false } }),
  'belongs to another org': memberOf('other', { ...CAPABLE, org: 'globex' }),
  'has no forge credential': memberOf('other', { ...CAPABLE, asksGitHub: undefined }),
  'has a credential only for another forge': memberOf('other', {
    ...CAPABLE,
    asksGitHub: undefined,
    forges: ['git.example.com'],
  }),
  'is only a general': memberOf('other', { ...CAPABLE, roles: ['general'] }),
};

for (const [reason, other] of Object.entries(UNABLE)) {
  test(`reconciler / connected / no repository is left to a node that ${reason}`, async () => {
    assert.deepEqual(await listShare(SELF, [SELF, other]), REPOSITORIES);
  });
}

test('reconciler / connected / a node without a forge credential takes no repository, even if it is alone', async () => {
  const alone = memberOf('self', { ...CAPABLE, asksGitHub: undefined });
  assert.deepEqual(await listShare(alone, [alone]), []);
});

test('reconciler / connected / a repository without a recent webhook is not reconciled', async () => {
  assert.deepEqual(await listShare(SELF, [SELF], CUTOFF), []);
});
