import assert from 'node:assert/strict';
import test from 'node:test';
import { listAuditLines } from '../../../../operator/audit/audit.ts';
import { readAuditFeed } from '../../../../operator/audit/feed.ts';
import { checkDefinitions } from '../../../../operator/definitions/concerns.ts';
import { createDefinitionsApi } from '../../../../operator/definitions/definitions.ts';
import type { SetReport } from '../../../../protocols/definitions/set-report.ts';
import type { Member } from '../../../../roles/ports/mesh/roster.ts';
import type { AppliedSets } from '../../../../roles/replica/definitions/applied-sets.ts';
import { cardOf, peerNamed } from '../../../fakes/cards.ts';
import { memberOf } from '../../../fakes/members.ts';
import { reviewerFiles, SetNodes, signSet } from '../../../fakes/set-nodes.ts';

const FROM = [peerNamed('ops'), peerNamed('ops2')];

/** Returns a node that has applied version 1, and then learned of an earlier version 1 of another node. */
async function losePartition() {
  const nodes = new SetNodes();
  const sets = await nodes.boot('ops', { from: FROM });
  const { replica, runtime, disk } = nodes.sim.node('ops');
  const winner = await nodes.apply('ops', 'Ours.');
  await nodes.record('ops', signSet('ops2', { by: 'bob', at: winner.at - 1 }));
  const check = (members: readonly Member[] = [], laterMs = 0) =>
    checkDefinitions({ self: cardOf('ops'), members, sets, now: runtime.wall() + laterMs });
  return { nodes, sets, replica, runtime, disk, winner, check };
}

function createApi(sets: AppliedSets) {
  const card = cardOf('ops', { roles: ['orchestrator', 'general'] });
  return createDefinitionsApi({
    self: card,
    sets,
    loadNodes: async () => [{ card, isLive: true, report: sets.report() }],
    loadLocalRoutes: async () => [],
    listConnected: async () => ({ names: [] }),
    loadRepositories: async () => [],
    listNarrowedReviews: () => [],
    listReplacedRoutes: () => [],
  });
}

test('definitions / status / a set from before the org got its name can be exported, but only by its id', async () => {
  const nodes = new SetNodes();
  const sets = await nodes.boot('ops', { from: FROM });
  await nodes.record('ops', signSet('ops', {}, 'local'));
  const [{ fix } = assert.fail('no report')] = sets.report().skipped ?? [];
  const api = createApi(sets);
  assert.deepEqual((await api.exportDefinitions({ set: /--set (\w+)/.exec(fix)?.[1] })).files, reviewerFiles('ops'));
  for (const set of [undefined, '1']) await assert.rejects(api.exportDefinitions({ set }), { code: 'not-found' });
});

test('definitions / status / names a lost set until the same files are applied again', async () => {
  const { nodes, sets, winner, check } = await losePartition();
  const [{ problem, fix } = assert.fail('no concern')] = check();
  assert.match(problem, /^version 1 by bob \(\w{8}\) is not in effect: it lost against version 1 by ops/);
  const api = createApi(sets);
  assert.deepEqual((await api.exportDefinitions({ set: /--set (\w+)/.exec(fix)?.[1] })).files, reviewerFiles('ops2'));
  assert.equal((await api.exportDefinitions({ set: '1' })).set.id, winner.id);
  const request = { files: reviewerFiles('Ours.'), replaces: winner.id, removeReviews: false, replaceAll: false };
  const applying = api.applyDefinitions(request);
  await nodes.sim.clock.advance(500);
  assert.equal((await applying).set.version, 2);
  assert.deepEqual(check(), []);
});

test('definitions / status / warns when nodes stay on different sets, but not about a general that has not opted in', async () => {
  const { sets, check } = await losePartition();
  const member = (name: string, definitions: SetReport, offers: readonly string[] = []) =>
    memberOf(name, { offers }, { presence: { definitions } });
  const agreeing = [member('ops', sets.report()), member('idle', { from: [] }, ['triage-general'])];
  const listLater = (members: readonly Member[], ms: number) =>
    check(members, ms)
      .slice(1)
      .map(({ problem }) => problem);
  assert.deepEqual(listLater(agreeing, 60_000), []);
  const differing = [...agreeing, member('slow', { from: FROM }, ['triage-general'])];
  assert.deepEqual(listLater(differing, 0), []);
  assert.match(listLater(differing, 60_000).join(), /: none on slow; version 1 \(\w{8}\) on ops$/);
});

test('definitions / audit / has each change, the loss and a refused set, in pages and in the feed', async () => {
  const { nodes, sets, replica, runtime, disk } = await losePartition();
  await nodes.apply('ops', 'Changed.');
  await nodes.record('ops', signSet('worker', { at: Number.MAX_SAFE_INTEGER }));
  const list = (more = {}) => listAuditLines({ limit: 10, now: runtime.wall(), ...more }, replica.tables, sets);
  const { items } = await list();
  assert.deepEqual(items.map(({ action, actor }) => `${action} ${actor}`).sort(), [
    'definitions-applied bob',
    'definitions-applied ops',
    'definitions-applied ops',
    'definitions-lost bob',
    'definitions-refused worker',
  ]);
  assert.deepEqual(Object(items.at(-2)?.payload).changed, ['billing.md']);
  assert.equal(new Date(items.at(-1)?.at ?? 0).getUTCFullYear(), 9999);
  const first = await list({ limit: 3 });
  assert.deepEqual([...(await list({ cursor: first.next })).items, ...first.items], items);
  assert.deepEqual((await list({ general: 'triage-general' })).items, []);
  const { lines } = await readAuditFeed({ since: 0 }, { replica, disk, tables: replica.tables, sets });
  assert.deepEqual(lines.map(({ id }) => id).sort(), items.map(({ id }) => id).sort());
});
