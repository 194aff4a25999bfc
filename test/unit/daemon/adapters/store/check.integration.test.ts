import assert from 'node:assert/strict';
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Level } from 'level';
import type { CheckReport } from '../../../../../daemon/adapters/store/check.ts';
import { openStore, type Store } from '../../../../../daemon/adapters/store/level.ts';
import {
  encodeSegment,
  readSegment,
  readSegmentHead,
  readSegmentRecords,
} from '../../../../../daemon/adapters/store/segment.ts';
import {
  type Database,
  openSublevels,
  type Sublevels,
  segmentRowKey,
} from '../../../../../daemon/adapters/store/tables.ts';
import { PROJECTIONS } from '../../../../../daemon/node/agents.ts';
import { hasCode } from '../../../../../protocols/errors.ts';
import { type LogId, logKey } from '../../../../../protocols/ids.ts';
import { headBytes, type SignedHead } from '../../../../../protocols/records/log-chain.ts';
import type { Batch } from '../../../../../roles/ports/store/disk.ts';
import { signHead } from '../../../../../roles/replica/log/chain.ts';
import { Replica } from '../../../../../roles/replica/replica.ts';
import { cardOf, epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import { fakeIdentity } from '../../../../fakes/fake-identity.ts';
import { countingMeter, manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { eventRecord } from '../../../../fakes/records.ts';
import { silentLogger } from '../../../../fakes/runtime-lite.ts';

const identity = fakeIdentity(peerNamed('a'));
const isSigned = (head: SignedHead) => identity.verify(head.origin, headBytes(head), head.signature);
const open = (dir: string): Promise<Store> => openStore({ dir }, { runtime: { log: silentLogger } });
const GROUPS = 40;

let root = '';
/** Path of a valid, closed store with forty commit groups. */
let sound = '';
let log: LogId;
let copies = 0;

before(async () => {
  root = await mkdtemp(join(tmpdir(), 'mindmesh-check-'));
  sound = join(root, 'sound');
  const { store, replica } = await startReplica(sound);
  for (let group = 0; group < GROUPS; group++) {
    await Promise.all([0, 1, 2].map((i) => replica.append(eventRecord(group * 3 + i, {}, { actor: 'x'.repeat(500) }))));
  }
  log = { origin: identity.peer, epoch: replica.epoch };
  await store.close();
});
after(() => rm(root, { recursive: true, force: true }));

async function startReplica(dir: string): Promise<{ store: Store; replica: Replica }> {
  const store = await open(dir);
  const { disk, tables } = store;
  const parts = {
    disk,
    tables,
    identity,
    runtime: manualRuntime(),
    projections: PROJECTIONS,
    meter: countingMeter(),
    redact: (text: string) => text,
  };
  const replica = new Replica({ card: cardOf('a'), waitingRows: 0 }, parts);
  await replica.start();
  return { store, replica };
}

async function copyOf(dir: string): Promise<string> {
  copies += 1;
  const copy = join(root, `copy-${copies}`);
  await cp(dir, copy, { recursive: true });
  return copy;
}

async function checked(dir: string): Promise<CheckReport> {
  const store = await open(dir);
  try {
    return await store.check(isSigned);
  } finally {
    await store.close();
  }
}

/** Changes a copy of the store directly in its database and checks it. */
async function tampered(change: (sublevels: Sublevels) => Promise<void>): Promise<CheckReport> {
  const dir = await copyOf(sound);
  const db: Database = new Level<string, Buffer>(dir, { valueEncoding: 'buffer' });
  await db.open();
  await change(await openSublevels(db));
  await db.close();
  return checked(dir);
}

/** Flips one bit in the largest file with this ending, at a share of its length or of the occurrences of a text. */
async function flipByte(dir: string, ending: string, share: number, text?: string): Promise<void> {
  const names = (await readdir(dir)).filter((name) => name.endsWith(ending));
  const files = await Promise.all(names.map(async (name) => ({ name, bytes: await readFile(join(dir, name)) })));
  const largest = files.sort((a, b) => b.bytes.length - a.bytes.length)[0];
  assert.ok(largest && largest.bytes.length > 1_000, `no ${ending} file`);
  const { name, bytes } = largest;
  const places = text === undefined ? undefined : placesOf(text, bytes);
  const at = places === undefined ? Math.floor(bytes.length * share) : places[Math.floor(places.length * share)];
  assert.ok(at !== undefined, `no ${text} in ${name}`);
  bytes.writeUInt8(bytes.readUInt8(at) ^ 0x10, at);
  await writeFile(join(dir, name), bytes);
}

function placesOf(text: string, bytes: Buffer): number[] {
  const places: number[] = [];
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) places.push(at);
  return places;
}

/** Moves the contents of the write-ahead file into a table file. */
async function compact(db: Database): Promise<void> {
  assert.ok('compactRange' in db && typeof db.compactRange === 'function');
  await db.compactRange('!', '~');
}

/** Whether the damage is noticed, either when the store is opened or when it is checked. */
async function isNoticed(dir: string): Promise<boolean> {
  try {
    return (await checked(dir)).problems.length > 0;
  } catch (error) {
    assert.ok(hasCode(error, 'store-damaged'), String(error));
    return true;
  }
}

async function segmentAt({ segments }: Sublevels, from: number): Promise<Batch> {
  const key = segmentRowKey(log, from);
  const segment = readSegment(key, (await segments.get(key)) ?? Buffer.alloc(0));
  return { from, records: readSegmentRecords(segment), head: readSegmentHead(key, segment) };
}

/** Replaces the last record of the segment at this place. */
async function changeLast(sublevels: Sublevels, from: number): Promise<void> {
  const batch = await segmentAt(sublevels, from);
  const records = [...batch.records.slice(0, -1), Buffer.from('{}')];
  await sublevels.segments.put(segmentRowKey(log, from), encodeSegment({ ...batch, records }).value);
}

describe('store / check', () => {
  test('finds no problems in a valid store', async () => {
    assert.deepEqual(await checked(await copyOf(sound)), {
      logs: 1,
      records: GROUPS * 3 + 1,
      heads: GROUPS,
      problems: [],
      behind: [],
    });
  });

  test('finds no problems in an empty store', async () => {
    assert.deepEqual(await checked(join(root, 'empty')), { logs: 0, records: 0, heads: 0, problems: [], behind: [] });
  });

  const other = { origin: peerNamed('b'), epoch: epochNumber(1) };
  const cases: {
    id: string;
    change: (sublevels: Sublevels) => Promise<void>;
    where?: () => string;
    problem: RegExp;
  }[] = [
    {
      id: 'a record was changed',
      change: (sublevels) => changeLast(sublevels, 7),
      problem: /up to 10 do not match their signed hash/,
    },
    {
      id: 'records are missing',
      change: ({ segments }) => segments.del(segmentRowKey(log, 49)),
      problem: /record 49 is missing/,
    },
    {
      id: 'the first records are missing',
      change: ({ segments }) => segments.del(segmentRowKey(log, 0)),
      problem: /record 0 is missing/,
    },
    {
      id: 'records are duplicated',
      change: async ({ segments }) =>
        segments.put(segmentRowKey(log, 8), (await segments.get(segmentRowKey(log, 7))) ?? Buffer.alloc(0)),
      problem: /record 8 is duplicated/,
    },
    {
      id: 'a head was forged',
      change: async (sublevels) => {
        const { head, records, from } = await segmentAt(sublevels, 19);
        const forged = signHead(fakeIdentity(other.origin), log, head);
        await sublevels.segments.put(segmentRowKey(log, 19), encodeSegment({ from, records, head: forged }).value);
      },
      problem: /the records up to 22 are not signed/,
    },
    {
      id: 'a head is truncated',
      change: ({ segments }) => segments.put(segmentRowKey(log, 22), Buffer.alloc(10)),
      problem: /truncated/,
    },
    {
      id: 'a record is truncated',
      change: async ({ segments }) => {
        const row = (await segments.get(segmentRowKey(log, 22))) ?? Buffer.alloc(0);
        await segments.put(segmentRowKey(log, 22), row.subarray(0, row.length - 1));
      },
      problem: /record 24 is truncated/,
    },
    {
      id: 'a log is unreadable',
      change: ({ segments }) => segments.put(segmentRowKey(other, 3), Buffer.from('x')),
      where: () => logKey(other),
      problem: /truncated/,
    },
  ];
  for (const { id, change, where = () => logKey(log), problem } of cases) {
    test(`finds that ${id}`, async () => {
      const { problems } = await tampered(change);
      assert.equal(problems.length, 1);
      assert.equal(problems[0]?.log, where());
      assert.match(problems[0]?.problem ?? '', problem);
    });
  }

  test('finds a projection that is behind', async () => {
    const report = await tampered(async (sublevels) => {
      const positions = sublevels.table('positions');
      const [[key, row] = ['', {}]] = await positions.iterator().all();
      await positions.put(key, { ...(row as object), facts: 5 });
    });
    assert.deepEqual([report.problems, report.behind], [[], [logKey(log)]]);
  });

  test('finds an unreadable row', async () => {
    const { problems } = await tampered((sublevels) =>
      sublevels.table('cards').put('x', Buffer.from('{'), { valueEncoding: 'buffer' }),
    );
    assert.deepEqual(
      problems.map(({ log: where }) => where),
      ['cards'],
    );
  });

  test('checks a store that is being written as of the call', async () => {
    const { store, replica } = await startReplica(await copyOf(sound));
    const writing = Promise.all(Array.from({ length: 2_000 }, (_, i) => replica.append(eventRecord(1_000 + i))));
    const reports = [await store.check(isSigned), await store.check(isSigned)];
    await writing;
    assert.deepEqual(
      reports.map(({ problems, behind }) => [problems, behind]),
      [
        [[], []],
        [[], []],
      ],
    );
    await store.close();
  });
});

describe('store / a flipped bit', () => {
  // LevelDB takes damage near the end for an interrupted write: the log is shorter but valid, which only peers can notice.
  for (const share of [0.02, 0.2, 0.4, 0.6, 0.8]) {
    test(`is noticed in the write-ahead file at ${Math.round(share * 100)} %`, async () => {
      const dir = await copyOf(sound);
      await flipByte(dir, '.log', share);
      assert.ok(await isNoticed(dir));
    });
  }

  // Only in the logs: the checksums of projections are not verified, because a rebuild restores them.
  for (const share of [0, 0.2, 0.4, 0.6, 0.8]) {
    test(`is noticed in a table file, in the record at ${Math.round(share * 100)} %`, async () => {
      const dir = await copyOf(sound);
      const db: Database = new Level<string, Buffer>(dir, { valueEncoding: 'buffer' });
      await db.open();
      await compact(db);
      await db.close();
      await flipByte(dir, '.ldb', share, '"type":"event"');
      assert.ok(await isNoticed(dir));
    });
  }
});
