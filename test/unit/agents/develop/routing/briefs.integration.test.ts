import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadBriefState } from '../../../../../agents/develop/tables/brief-state.ts';
import { Approvals } from '../../../../../operator/people/approvals.ts';
import { rangeRows } from '../../../../../roles/replica/tables/rows.ts';
import { approvalRecord } from '../../../../fakes/agent-records.ts';
import { BRIEF_HASH, BRIEF_TEXT, BRIEF_WAIVERS, briefRecord } from '../../../../fakes/briefs.ts';
import { issueEvent } from '../../../../fakes/events.ts';
import { IssueWorld } from '../../../../fakes/issue-world.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';
import { SimMesh } from '../../../../fakes/sim-mesh.ts';
import { IssueOwner } from './issue-owner.ts';

const SUBJECT = 'acme/app#9';
const CODE = BRIEF_HASH.slice(0, 12);
const BUILDER = { offers: ['developer-general'] };

/** A mesh that requires no approval for ordinary issues. */
async function startMesh() {
  const mesh = new SimMesh({ people: { isWanted: () => false }, deadlineMs: 20_000 });
  const { boot, disk, runtime } = await mesh.add('agg', {
    roles: ['aggregator', 'orchestrator', 'general'],
    offers: ['security-general'],
  });
  await mesh.add('sorter', {
    offers: ['product-owner-general', 'triage-general', 'priority-general'],
  });
  await mesh.add('builder', BUILDER);
  const logs = { journal: boot.replica, tables: disk, runtime };
  const addresses = { pullRequestUrl: () => '', repositoryUrl: (name: string) => `https://git.example.org/${name}` };
  const approvals = new Approvals({ ...logs, org: 'acme', addresses, isWanted: () => false });
  const listOpen = async () => (await approvals.list({ limit: 10 })).items;
  return { mesh, approvals, listOpen, disk, state: () => loadBriefState(SUBJECT, logs) };
}

test('briefs / nobody sorts a proposal, and only its code starts it (T13)', async () => {
  const { mesh, state } = await startMesh();
  const world = new IssueWorld(BRIEF_TEXT);
  const approval = world.says('ada', `/mindmesh ok ${CODE}`);
  for (const event of [world.opened(), world.labeled('ready-for-dev')]) await mesh.settle(await mesh.emit(event));
  await mesh.append('agg', briefRecord());
  await mesh.settle(await mesh.emit({ ...world.says('mallory', `/mindmesh ok ${CODE}`), authorassociation: 'NONE' }));
  assert.deepEqual([mesh.executions(), (await state()).is], [[], 'pending']);
  const { tasks } = await mesh.settle(await mesh.emit(approval));
  assert.deepEqual([mesh.executions(), tasks[0]?.plan.priority], [['builder developer-general'], 'low']);
});

for (const hasEvent of [true, false]) {
  test(`briefs / the operator approves one whose event ${hasEvent ? 'is about another issue' : 'has expired'}`, async () => {
    const { mesh, approvals, listOpen, state } = await startMesh();
    const record = briefRecord();
    if (hasEvent) await mesh.emit({ ...issueEvent({ number: 3 }), id: record.eventId, subject: 'acme/app#3' });
    await mesh.append('agg', record);
    for (const round of [0, 1]) {
      assert.deepEqual(
        (await listOpen()).map(({ text }) => text),
        ['The brief.'],
      );
      await approvals.decide({ subject: SUBJECT, hash: CODE, verdict: 'approved' });
      assert.deepEqual([await listOpen(), (await state()).is], [[], 'building']);
      await mesh.until('the build left no draft', async () => (await state()).is === 'failed');
      const { event } = await mesh.story((await state()).eventIds[round] ?? assert.fail());
      assert.deepEqual([event?.data.issue?.number, event?.data.defaultBranch], [9, 'trunk']);
    }
  });
}

test('briefs / a waiver starts one once, on the node that has it, and records no approval', async () => {
  const { mesh, listOpen, state, disk } = await startMesh();
  await mesh.append('agg', briefRecord());
  await mesh.advance(20_000);
  await mesh.add('waiving', { ...BUILDER, waives: BRIEF_WAIVERS });
  await mesh.until('it is built', async () => (await state()).isWaived === true);
  assert.deepEqual(await listOpen(), []);
  await mesh.append('agg', briefRecord());
  await mesh.advance(10_000);
  assert.deepEqual([mesh.executions(), await rangeRows(disk, 'approvals')], [['waiving developer-general'], []]);
  assert.equal((await listOpen()).length, 1, 'the node built nothing');
});

const UNCOVERED = {
  'untrusted input': [briefRecord({ untrusted: 'issues' })],
  'a partial brief': [briefRecord({ isPartial: true })],
  'another file': [briefRecord({ digest: 'e'.repeat(40) })],
  'an edited text': [briefRecord({ textHash: 'e'.repeat(64) })],
  'another repository': [{ ...briefRecord(), conversationId: 'other/app#9', repoFullName: 'other/app' }],
  'a reworded denial': [approvalRecord(1, { subject: SUBJECT, verdict: 'denied' }), briefRecord()],
};
for (const [name, records] of Object.entries(UNCOVERED)) {
  test(`briefs / a waiver does not cover ${name} (T13)`, async () => {
    const { mesh, listOpen } = await startMesh();
    await mesh.add('waiving', { ...BUILDER, waives: BRIEF_WAIVERS });
    for (const record of records) await mesh.append('agg', record);
    await mesh.advance(90_000);
    assert.deepEqual([mesh.executions(), (await listOpen()).length], [[], 1]);
  });
}

test('briefs / 100 approvals are queued beyond the deadline of other tasks', async () => {
  const { mesh, approvals } = await startMesh();
  mesh.general('builder').behaviour.answer = { type: 'busy', retryAfterMs: 10_000 };
  for (let number = 1; number <= 100; number++) {
    await mesh.append('agg', briefRecord({}, number));
    await approvals.decide({ subject: `acme/app#${number}`, verdict: 'approved' });
  }
  await mesh.advance(60_000);
  mesh.general('builder').behaviour.answer = undefined;
  await mesh.until('all are built', () => mesh.general('builder').executions.length === 100, 900_000, 1_000);
});

test('briefs / the state follows the draft, and changes are relayed even for the issue of an App', async () => {
  const owner = new IssueOwner(await startedNode('owner'));
  const { replica: journal, disk: tables } = owner.node;
  const state = async () => (await loadBriefState(SUBJECT, { journal, tables })).is;
  await owner.knows({ status: 'ready_for_dev', analysis: briefRecord().analysis });
  await owner.says('/mindmesh deny');
  assert.equal(await state(), 'denied');
  await owner.says('/mindmesh ok');
  await owner.builds(12);
  assert.equal(await state(), 'draft');
  await owner.changesPull(12, 'closed');
  assert.equal(await state(), 'closed');
  const [relay] = await owner.changes('closed', { data: { ...issueEvent().data, action: 'closed', readers: 'bot' } });
  assert.ok(relay?.type === 'event' && relay.event.data.readers === undefined);
});
