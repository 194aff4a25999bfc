import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { PROJECTION_TABLES, TABLES } from '../../../../../protocols/tables/tables.ts';
import { put } from '../../../../../roles/replica/tables/projection.ts';
import type { MemoryDisk } from '../../../../fakes/memory-disk.ts';
import { distributionRecord, eventId, eventRecord, settledRecord } from '../../../../fakes/records.ts';
import { type ReplicaNode, startedNode } from '../../../../fakes/replica-node.ts';

const MANY = 100_000;

/** The first record brings the card, whose group writes its rows. */
async function nodeWith(waitingRows: number): Promise<ReplicaNode> {
  const node = await startedNode('a', { waitingRows });
  await node.replica.append(eventRecord(0));
  return node;
}

const idsOn = (disk: MemoryDisk) => disk.rows('ids').length;

async function tablesOf({ replica }: ReplicaNode) {
  return Promise.all(PROJECTION_TABLES.map((table) => replica.tables.range(table)));
}

describe('replica / waiting rows', () => {
  test('a group syncs only its records, and readers see its rows', async () => {
    const { replica, disk } = await nodeWith(MANY);
    const position = await replica.append(eventRecord(1));
    assert.notEqual(await disk.record(position, position.seq), undefined);
    assert.equal(disk.get('ids', eventId(1)), undefined);
    assert.notEqual(replica.tables.get('ids', eventId(1)), undefined);
    assert.equal((await replica.tables.range('open')).length, 2);
  });

  const occasions: Record<string, (node: ReplicaNode) => Promise<unknown>> = {
    'after 5 s': ({ runtime }) => runtime.advance(5_000),
    'when the node stops': ({ replica }) => replica.stop(),
    'with a row that no record causes': ({ replica }) => replica.note([put('counters', 'x', 1)]),
    'with a card': ({ replica, card }) => replica.append({ type: 'card', at: 1, card }),
    'with a floor': async ({ replica, disk, peer }) =>
      replica.floors.cut((await disk.headAt({ origin: peer, epoch: replica.epoch }, 2)) ?? assert.fail(), () => []),
    'once a start would have thousands of records to project': ({ replica }) =>
      Promise.all(Array.from({ length: 4_096 }, () => replica.append(eventRecord(1)))),
  };
  for (const [id, occasion] of Object.entries(occasions)) {
    test(`they are written ${id}`, async () => {
      const node = await nodeWith(MANY);
      await node.replica.append(eventRecord(1));
      await occasion(node);
      assert.equal(idsOn(node.disk), 2);
    });
  }

  for (const waitingRows of [7, 30, MANY]) {
    test(`with at most ${waitingRows}, a crash after any record changes no table, and nothing counts twice`, async () => {
      const records = [1, 2, 3, 4].flatMap((n) => [eventRecord(n), distributionRecord(n, []), settledRecord(n)]);
      for (let count = 1; count <= records.length; count++) {
        const node = await nodeWith(waitingRows);
        for (const record of records.slice(0, count)) await node.replica.append(record);
        const before = JSON.stringify(await tablesOf(node));
        const again = await startedNode('a', { disk: node.disk.crash() });
        assert.equal(JSON.stringify(await tablesOf(again)), before, `after ${count} records`);
      }
    });
  }

  test('no more wait than may', async () => {
    const { replica, disk } = await nodeWith(20);
    for (let number = 1; number <= 30; number++) {
      await replica.append(eventRecord(number));
      let missing = 0;
      for (const table of TABLES) {
        missing += (await replica.tables.range(table)).length - disk.rows(table).length;
      }
      assert.ok(missing <= 20, `${missing} rows wait`);
    }
  });
});
