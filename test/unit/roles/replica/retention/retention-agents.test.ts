import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { PROJECTIONS } from '../../../../../daemon/node/agents.ts';
import type { MeshRecord } from '../../../../../protocols/records/record.ts';
import { tableKey } from '../../../../../roles/ports/store/tables.ts';
import { rebuildProjections } from '../../../../../roles/replica/log/rebuild.ts';
import { Retention } from '../../../../../roles/replica/retention/retention.ts';
import { Projector } from '../../../../../roles/replica/tables/projector.ts';
import {
  actionRecord,
  approvalRecord,
  codeGenerationRecord,
  conversationRecord,
} from '../../../../fakes/agent-records.ts';
import type { MemoryDisk } from '../../../../fakes/memory-disk.ts';
import { statusRecord } from '../../../../fakes/records.ts';
import { type ReplicaNode, startedNode } from '../../../../fakes/replica-node.ts';

const DAY = 86_400_000;
const TABLES = ['conversations', 'conversations_status', 'agent_actions', 'code_generations', 'approvals'] as const;
const ISSUE = 'acme/app#7';
const HASH = 'a'.repeat(64);

/**
 * A node whose log begins with these records from a month ago, followed by more records than are needed for a renewal.
 */
async function agedNode(records: readonly MeshRecord[]): Promise<ReplicaNode> {
  const node = await startedNode('a');
  for (const record of records) await node.replica.append(record);
  await Promise.all(Array.from({ length: 1_100 }, () => node.replica.append(statusRecord('x'))));
  await node.runtime.advance(30 * DAY);
  return node;
}

async function sweep(node: ReplicaNode): Promise<void> {
  const { replica, disk, runtime, meter, peer: self } = node;
  const lowestOf = () => Number.POSITIVE_INFINITY;
  const parts = { replica, disk, tables: disk, runtime, meter, lowestOf };
  await new Retention({ keepMs: 7 * DAY, self }, parts).sweep();
}

const floorOf = ({ replica, peer: origin }: ReplicaNode) =>
  replica.floorOf({ origin, epoch: replica.epoch })?.length ?? 0;
const dump = (disk: MemoryDisk) => Object.fromEntries(TABLES.map((table) => [table, disk.rows(table)]));

describe('replica / retention of what agents and people say', () => {
  test('an open conversation and the verdict on its text outlive the floor: they are written again after it, once', async () => {
    const node = await agedNode([conversationRecord(1, { status: 'ready_for_dev' }), approvalRecord(2)]);
    const before = dump(node.disk);
    for (let i = 0; i < 4; i++) await sweep(node);
    const length = node.replica.have().find(([origin]) => origin === node.peer)?.[2];
    assert.ok(floorOf(node) > 1_000, `the log before them is dropped: ${floorOf(node)}`);
    assert.deepEqual(dump(node.disk), { ...before, approvals: node.disk.rows('approvals') });
    for (let i = 0; i < 3; i++) await sweep(node);
    assert.equal(
      node.replica.have().find(([origin]) => origin === node.peer)?.[2],
      length,
      'a quiet log repeats nothing',
    );
  });

  test('records of an earlier boot are written again at once, so that its log can be dropped', async () => {
    const before = await startedNode('a');
    await before.replica.append(conversationRecord(1, { status: 'ready_for_dev' }));
    const epoch = before.replica.epoch;
    await before.runtime.advance(DAY);
    const runtime = before.runtime;
    await before.replica.stop();
    const node = await startedNode('a', { disk: before.disk.crash(), runtime });
    await runtime.advance(30 * DAY);
    for (let i = 0; i < 3; i++) await sweep(node);
    const length = node.replica.have().find((log) => log[1] === epoch)?.[2];
    assert.equal(node.replica.floorOf({ origin: node.peer, epoch })?.length, length);
    assert.equal(node.disk.rows('conversations').length, 1);
  });

  test('a completed conversation goes with its indexes, generations and verdicts', async () => {
    const node = await agedNode([
      conversationRecord(1, { status: 'completed' }),
      codeGenerationRecord(1),
      actionRecord(1),
      approvalRecord(2),
    ]);
    await sweep(node);
    assert.deepEqual(dump(node.disk), Object.fromEntries(TABLES.map((table) => [table, []])));
    assert.deepEqual(node.disk.rows('agent_rows'), []);
    assert.deepEqual(node.disk.rows('agent_actions_subject'), []);
  });

  test('a rebuild keeps rows from below the floor and gives the same result', async () => {
    const node = await agedNode([conversationRecord(1), codeGenerationRecord(1), approvalRecord(2)]);
    await sweep(node);
    await sweep(node);
    const before = dump(node.disk);
    assert.equal(before.code_generations?.length, 1);
    const onFault = (fault: unknown) => assert.fail(JSON.stringify(fault));
    const projector = new Projector({ self: node.peer, projections: PROJECTIONS, onFault });
    await node.replica.stop();
    await rebuildProjections({ disk: node.disk, tables: node.disk, projector });
    assert.deepEqual(dump(node.disk), before);
  });

  test('an old verdict on a text that nothing open is about goes', async () => {
    const node = await agedNode([
      conversationRecord(1),
      approvalRecord(2, { textHash: 'b'.repeat(64) }),
      approvalRecord(3),
    ]);
    await sweep(node);
    await sweep(node);
    assert.deepEqual(
      node.disk.rows('approvals').map(([key]) => key),
      [tableKey(ISSUE, HASH)],
    );
  });
});
