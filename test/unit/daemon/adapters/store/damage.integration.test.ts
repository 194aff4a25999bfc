import assert from 'node:assert/strict';
import fs, { appendFile, cp, mkdtemp, readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, mock, test } from 'node:test';
import { Level } from 'level';
import { loadIdentity } from '../../../../../daemon/adapters/mesh/identity.ts';
import { AbsenceFilters } from '../../../../../daemon/adapters/store/absence.ts';
import { RESTING_BYTES, Scrubber } from '../../../../../daemon/adapters/store/damage/scrubber.ts';
import { openStore, type Store } from '../../../../../daemon/adapters/store/level.ts';
import { runCli } from '../../../../../daemon/commands/cli/cli.ts';
import { PROJECTIONS } from '../../../../../daemon/node/agents.ts';
import { computeBlobName } from '../../../../../protocols/blob-name.ts';
import type { Identity } from '../../../../../roles/ports/runtime.ts';
import { Replica } from '../../../../../roles/replica/replica.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import { countingMeter, manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { eventRecord } from '../../../../fakes/records.ts';
import { silentLogger } from '../../../../fakes/runtime-lite.ts';
import { drawBytes } from '../../../../support/seeded-data.ts';
import { errorPattern } from '../../../error-pattern.ts';
import { fakeTerminal } from '../../commands/cli/fake-terminal.ts';

const EVENTS = 30;
/** Three boots, each with its card. */
const RECORDS = 3 * (EVENTS + 1);

let root = '';
let identity: Identity;
let copies = 0;

const open = (dir: string): Promise<Store> => openStore({ dir }, { runtime: { log: silentLogger } });

/** Two table files and a journal, each with the log of one boot. */
before(async () => {
  root = await mkdtemp(join(tmpdir(), 'mindmesh-damage-'));
  ({ identity } = await loadIdentity(join(root, 'sound', 'node.key')));
  const runtime = manualRuntime();
  const loading = mock.method(AbsenceFilters.prototype, 'load');
  for (const boot of [0, 1, 2]) {
    const store = await open(join(root, 'sound', 'store'));
    // Without the filters, the lookups of the writes miss so often that LevelDB merges the two table files.
    await loading.mock.calls.at(-1)?.result;
    await write(store, boot * EVENTS, runtime);
    await store.close();
  }
  loading.mock.restore();
});
after(() => rm(root, { recursive: true, force: true }));

async function write({ disk, tables }: Store, first: number, runtime = manualRuntime()): Promise<void> {
  const parts = {
    disk,
    tables,
    identity,
    runtime,
    projections: PROJECTIONS,
    meter: countingMeter(),
    redact: (text: string) => text,
  };
  const replica = new Replica({ card: { ...cardOf('a'), peer: identity.peer }, waitingRows: 0 }, parts);
  await replica.start();
  for (let i = first; i < first + EVENTS; i++) {
    await replica.append(eventRecord(i, {}, { actor: drawBytes(`actor ${i}`, 900).toString('hex') }));
  }
}

async function copy(): Promise<string> {
  const data = join(root, `copy-${copies++}`);
  await cp(join(root, 'sound'), data, { recursive: true });
  return join(data, 'store');
}

async function fileOf(dir: string, part: string): Promise<string> {
  return join(dir, (await readdir(dir)).sort().find((name) => name.includes(part)) ?? assert.fail(`no ${part}`));
}

/** Flips a bit in place. @param at a share of the length, or bytes from the end if negative */
async function flip(dir: string, part: string, at: number): Promise<void> {
  const file = await fileOf(dir, part);
  const bytes = await readFile(file);
  const place = at < 0 ? bytes.length + at : Math.floor(bytes.length * at);
  bytes.writeUInt8(bytes.readUInt8(place) ^ 0x40, place);
  await writeFile(file, bytes, { flag: 'r+' });
}

async function cut(dir: string, part: string, bytes: number): Promise<void> {
  const file = await fileOf(dir, part);
  await truncate(file, (await stat(file)).size - bytes);
}

const remove = async (dir: string, part: string) => rm(await fileOf(dir, part));

async function dataIn(dir: string): Promise<ReadonlyMap<string, Buffer>> {
  const names = (await readdir(dir)).filter((name) => /\.(ldb|log)$/.test(name));
  return new Map(await Promise.all(names.map(async (name) => [name, await readFile(join(dir, name))] as const)));
}

async function cli(dir: string, ...words: string[]) {
  const terminal = fakeTerminal({ cwd: root });
  const status = await runCli([...words, '--data-dir', join(dir, '..')], terminal);
  return { status, text: terminal.out() + terminal.err() };
}

async function repair(dir: string) {
  const { status, text } = await cli(dir, 'check', '--repair', '-o', 'json');
  assert.equal(status, 0, text);
  assert.equal(await problemAtOpen(dir), undefined);
  return JSON.parse(text);
}

async function problemAtOpen(dir: string): Promise<string | undefined> {
  const store = await open(dir);
  await store.close();
  return store.damage.problem;
}

type Damages = Readonly<Record<string, (dir: string) => Promise<void>>>;

describe('store / damage / nothing deletes the tables, and a repair brings every record back', () => {
  const damages: Damages = {
    'CURRENT is missing': (dir) => remove(dir, 'CURRENT'),
    'CURRENT is empty': (dir) => writeFile(join(dir, 'CURRENT'), ''),
    'the MANIFEST is missing': (dir) => remove(dir, 'MANIFEST'),
    'the MANIFEST is empty': async (dir) => truncate(await fileOf(dir, 'MANIFEST')),
    'the MANIFEST is cut': (dir) => cut(dir, 'MANIFEST', 9),
    'the MANIFEST has a wrong byte': (dir) => flip(dir, 'MANIFEST', -9),
    'the MANIFEST is an older one': async (dir) => {
      const older = await readFile(await fileOf(dir, 'MANIFEST'));
      await problemAtOpen(dir);
      await writeFile(await fileOf(dir, 'MANIFEST'), older);
    },
  };
  for (const [id, damage] of Object.entries(damages)) {
    test(id, async () => {
      const dir = await copy();
      await damage(dir);
      const data = await dataIn(dir);
      await assert.rejects(open(dir), { code: 'store-damaged', fix: /check --repair/ });
      for (const words of [['check'], ['check', '--rebuild'], ['audit', 'verify']]) {
        const { status, text } = await cli(dir, ...words);
        assert.equal(status, 1);
        assert.match(text, /is damaged: (CURRENT|MANIFEST)/);
      }
      assert.deepEqual(await dataIn(dir), data);
      const { records, repaired } = await repair(dir);
      assert.deepEqual([records, repaired.leftOut], [RECORDS, 0]);
      assert.deepEqual(await dataIn(repaired.movedTo), data);
    });
  }
});

describe('store / damage / is found at the start, remembered, and ended by a repair', () => {
  const damages: Damages = {
    'a wrong byte in a table file': (dir) => flip(dir, '.ldb', 0.5),
    'a wrong byte in the index of a table file': (dir) => flip(dir, '.ldb', -60),
    'a table file is cut': (dir) => cut(dir, '.ldb', 100),
    'a table file is missing': (dir) => remove(dir, '.ldb'),
    'a wrong byte in the journal': (dir) => flip(dir, '.log', 0.5),
    'a wrong byte in the last record of the journal': (dir) => flip(dir, '.log', -20),
    'the journal is missing': (dir) => remove(dir, '.log'),
  };
  for (const [id, damage] of Object.entries(damages)) {
    test(id, async () => {
      const dir = await copy();
      await damage(dir);
      for (const _ of ['now', 'at the next start']) {
        assert.match((await problemAtOpen(dir).catch(String)) ?? '', /\d+\.(ldb|log)|Corruption/);
        assert.equal((await cli(dir, 'check')).status, 1);
      }
      const { records } = await repair(dir);
      assert.ok(records >= 2 * (EVENTS + 1) && records < RECORDS, `${records} records`);
      assert.match(
        (await cli(dir, 'check', '--rebuild')).text,
        new RegExp(`rebuilt all tables from ${records} records`),
      );
    });
  }

  test('the repair counts the records behind a gap', async () => {
    const dir = await copy();
    await flip(dir, '.ldb', 0.5);
    const { records, repaired } = await repair(dir);
    assert.ok(repaired.leftOut > 0);
    assert.ok(RECORDS - records - repaired.leftOut <= 3, 'a block holds a few records');
  });
});

describe('store / damage / what a crash leaves is none', () => {
  const crashes: Damages = {
    'the last write is cut': (dir) => cut(dir, '.log', 100),
    'the journal ends with zeros': async (dir) => appendFile(await fileOf(dir, '.log'), Buffer.alloc(5_000)),
    'the last sectors were not written': async (dir) => {
      const file = await fileOf(dir, '.log');
      const bytes = await readFile(file);
      await writeFile(file, bytes.fill(0, Math.floor((bytes.length - 600) / 512) * 512));
    },
    'a compaction was interrupted': (dir) => writeFile(join(dir, '000099.ldb'), 'half'),
    'the first start was interrupted': async (dir) => {
      for (const name of await readdir(dir)) if (!name.startsWith('MANIFEST')) await rm(join(dir, name));
    },
  };
  for (const [id, crash] of Object.entries(crashes)) {
    test(id, async () => {
      const dir = await copy();
      await crash(dir);
      assert.equal(await problemAtOpen(dir), undefined);
      assert.match((await cli(dir, 'check', '--repair')).text, /intact\n.*Nothing to repair/s);
    });
  }
});

describe('store / damage / of an open store', () => {
  const damages: Damages = {
    'a wrong byte in a table file': (dir) => flip(dir, '.ldb', 0.5),
    'a table file is deleted': (dir) => remove(dir, '.ldb'),
    'CURRENT is deleted': (dir) => remove(dir, 'CURRENT'),
    'the MANIFEST is deleted': (dir) => remove(dir, 'MANIFEST'),
    'the journal is deleted': (dir) => remove(dir, '.log'),
  };
  for (const [id, damage] of Object.entries(damages)) {
    test(`is found without a read: ${id}`, async (t) => {
      const dir = await copy();
      const store = await open(dir);
      t.after(() => store.close());
      await store.damage.scrub();
      store.damage.assertNone();
      await damage(dir);
      const runtime = manualRuntime();
      store.damage.start(runtime);
      await runtime.advance(15_000);
      assert.match(await store.damage.found, /wrong checksum|is missing/);
      assert.throws(() => store.damage.assertNone(), { code: 'store-damaged' });
    });
  }

  test('a damaged journal loses no record, because they are still in memory', async () => {
    const dir = await copy();
    const store = await open(dir);
    await write(store, 1_000);
    await flip(dir, '.log', 0.5);
    await store.damage.scrub();
    assert.match(store.damage.problem ?? '', /\.log: .*byte \d+.*checksum/);
    await store.close();
    assert.equal((await repair(dir)).records, RECORDS + EVENTS + 1);
  });

  test('a row that cannot be decoded counts, although its checksum is right', async () => {
    const dir = await copy();
    const db = new Level(dir);
    await db.sublevel('cards').put('a', '{"card":\u0001');
    await db.close();
    const store = await open(dir);
    assert.throws(() => store.tables.get('cards', 'a'), { code: 'store-damaged' });
    await store.close();
    assert.equal(await problemAtOpen(dir), 'a row cannot be read');
    assert.equal((await repair(dir)).records, RECORDS);
    assert.equal((await cli(dir, 'check', '--rebuild')).status, 0);
  });

  test('a repair is refused', async (t) => {
    const dir = await copy();
    const store = await open(dir);
    t.after(() => store.close());
    await remove(dir, 'CURRENT');
    assert.match((await cli(dir, 'check', '--repair')).text, errorPattern('store-locked'));
  });

  test('writes and compactions are no damage', async (t) => {
    const store = await open(await copy());
    t.after(() => store.close());
    let isWriting = true;
    const writing = (async () => {
      for (let i = 1; i <= 4; i++) {
        await write(store, i * 1_000);
        await store.blobs.erase([computeBlobName(Buffer.from('none'))]);
      }
    })().finally(() => {
      isWriting = false;
    });
    while (isWriting) await store.damage.scrub();
    await writing;
    assert.equal(store.damage.problem, undefined);
  });
});

test('store / damage / a round has a budget, and the next ones continue with the other files', async () => {
  const dir = await copy();
  const tables = (await readdir(dir)).filter((name) => name.endsWith('.ldb'));
  for (const name of tables) await cut(dir, name, 1);
  assert.equal((await new Scrubber(dir).round(tables)).length, 2);
  assert.equal((await new Scrubber(dir, 1).round(tables)).length, 1);
  const other = await copy();
  await flip(other, '.ldb', 0.5);
  const scrubber = new Scrubber(other, 1);
  const journal = (await readdir(other)).filter((name) => name.endsWith('.log'));
  const rounds: number[] = [];
  for (const _ of [...journal, ...tables]) rounds.push((await scrubber.round([...journal, ...tables])).length);
  assert.deepEqual([rounds[0], rounds.at(-1)], [0, 1]);
});

test('store / damage / at rest, unchanged files are verified slowly, and a disk fault is still found', async (t) => {
  const dir = await copy();
  const table = await fileOf(dir, '.ldb');
  const state = await stat(table);
  const copies = Array.from({ length: Math.ceil((2.5 * RESTING_BYTES) / state.size) }, (_, i) => `${900_000 + i}.ldb`);
  for (const name of copies) await cp(table, join(dir, name));
  // A disk fault changes no timestamp.
  const mocked = t.mock.method(fs, 'stat', async () => state);
  syncBuiltinESMExports();
  t.after(() => {
    mocked.mock.restore();
    syncBuiltinESMExports();
  });
  const scrubber = new Scrubber(dir);
  assert.deepEqual(await scrubber.round(copies, true), []);
  await flip(dir, copies.at(-1) ?? assert.fail(), 0.5);
  const found = await Array.fromAsync({ length: 3 }, async () => (await scrubber.round(copies, true)).length);
  assert.deepEqual(found, [0, 0, 1]);
});
