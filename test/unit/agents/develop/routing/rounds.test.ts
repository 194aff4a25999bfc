import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findGrant } from '../../../../../agents/develop/tables/grant.ts';
import { Approvals } from '../../../../../operator/people/approvals.ts';
import type { NewRecord } from '../../../../../protocols/records/record.ts';
import type { PeopleOptions } from '../../../../../roles/policy/approvers.ts';
import { issueEvent } from '../../../../fakes/events.ts';
import { recordsOn } from '../../../../fakes/general-node.ts';
import { ADDRESSES } from '../../../../fakes/platform.ts';
import { eventId } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';
import { CODE, HASH, IssueOwner, SUBJECT } from './issue-owner.ts';

const OK = '/mindmesh ok';

async function building(options?: PeopleOptions): Promise<IssueOwner> {
  const owner = new IssueOwner(await startedNode('owner'), options);
  await owner.knows({ status: 'ready_for_dev' });
  await owner.says(OK);
  await owner.knows({ status: 'in_development' });
  assert.equal(owner.began.length, 1);
  return owner;
}

const listCancelled = (records: readonly NewRecord[]) =>
  records.flatMap((record) => (record.type === 'session-order' && record.order === 'cancel' ? [record.eventId] : []));

test('orchestrator / rounds / closing the issue or denying its text cancels its development, once', async () => {
  for (const stop of [
    (owner: IssueOwner) => owner.changes('closed'),
    (owner: IssueOwner) => owner.says('/mindmesh deny'),
  ]) {
    const owner = await building();
    assert.deepEqual(listCancelled(await stop(owner)), owner.began.map(eventId));
    assert.deepEqual(listCancelled(await stop(owner)), []);
  }
});

test('orchestrator / rounds / a denial on the command line cancels the development too', async () => {
  const owner = await building();
  await owner.knows({ status: 'ready_for_dev' });
  const { replica: journal, disk: tables, runtime } = owner.node;
  await runtime.advance(Math.max(0, Date.parse(issueEvent().time) - runtime.wall()));
  const desk = new Approvals({ journal, tables, runtime, isWanted: () => true, org: 'acme', addresses: ADDRESSES });
  await desk.decide({ subject: SUBJECT, hash: HASH, verdict: 'denied' });
  assert.deepEqual(listCancelled(await recordsOn(tables)), owner.began.map(eventId));
});

test('orchestrator / rounds / only the writer of a denial withdraws it without the word anyway', async () => {
  for (const [actor, command, builds] of [
    ['bob', OK, 0],
    ['bob', `${OK} anyway`, 1],
    ['ada', OK, 1],
  ] as const) {
    const owner = new IssueOwner(await startedNode('owner'));
    await owner.knows({ status: 'ready_for_dev' });
    await owner.says('/mindmesh deny', {}, { actor: 'ada' });
    await owner.says(command, {}, { actor });
    assert.equal(owner.began.length, builds, `${actor}: ${command}`);
  }
});

test('orchestrator / rounds / a closing that is delivered late, or replayed, cancels nothing', async () => {
  const owner = await building();
  assert.deepEqual(await owner.changes('closed', { time: '2001-01-01T00:00:00Z' }), []);
  assert.deepEqual(await owner.changes('closed', { causationid: eventId(1) }), []);
});

for (const isWanted of [true, false]) {
  test(`orchestrator / rounds / only a new approval builds again${isWanted ? '' : ', also where none is required'}`, async () => {
    const owner = await building({ isWanted: () => isWanted });
    await owner.changes('closed');
    await owner.says(OK, { state: 'closed' });
    await owner.changes('reopened');
    await owner.changes('labeled');
    await owner.says('Still wrong.');
    await owner.says(OK, {}, { authorassociation: 'NONE' });
    assert.equal(owner.began.length, 1);
    await owner.says(OK);
    await owner.says(OK);
    await owner.builds();
    await owner.changes('labeled');
    assert.equal(owner.began.length, 2, 'one approval is one development');
    for (const number of owner.began) {
      const event = { id: eventId(number), subject: SUBJECT, repository: 'acme/app' };
      assert.deepEqual(await findGrant(event, { tables: owner.node.disk, isApprovalWanted: () => true }), {
        textHash: HASH,
        by: 'ada',
      });
    }
  });
}

test('orchestrator / rounds / an open pull request is not built again, and the issue hears of its closing', async () => {
  const owner = await building();
  await owner.builds(12);
  await owner.says(OK);
  const [relay, ...more] = await owner.changesPull(12, 'closed');
  assert.ok(relay?.type === 'event' && more.length === 0);
  assert.deepEqual([relay.event.subject, relay.event.data.facts], [SUBJECT, { closedPull: 12 }]);
  await owner.hears(relay.event);
  await owner.changesPull(12, 'reopened');
  await owner.says(OK);
  assert.equal(owner.began.length, 1);
  await owner.changesPull(12, 'closed');
  await owner.says(OK);
  assert.equal(owner.began.length, 2);
});

for (const status of ['analyzing', 'ready_for_dev'] as const) {
  test(`orchestrator / rounds / an approval that overtakes the label begins once, in the state ${status}`, async () => {
    for (const isLabelFirst of [true, false]) {
      const owner = new IssueOwner(await startedNode('owner'));
      await owner.knows({ status });
      if (isLabelFirst) await owner.changes('labeled');
      await owner.says(`${OK} ${CODE.slice(0, 12)}`, { labels: [] });
      assert.equal(owner.began.length, 1);
      await owner.changes('labeled');
      assert.equal(owner.began.length, 1);
    }
  });
}
