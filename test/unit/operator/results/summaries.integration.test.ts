import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listEvents } from '../../../../operator/events/list.ts';
import { toListedLine } from '../../../../operator/results/later-states.ts';
import { searchEvents } from '../../../../operator/results/search.ts';
import { searchSubjects } from '../../../../operator/results/subject-search.ts';
import { isCounted, omitTexts } from '../../../../operator/results/summary.ts';
import { SummaryFiller } from '../../../../operator/results/summary-filler.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import { SUMMARY_TABLES } from '../../../../protocols/tables/tables.ts';
import { DAY_MS } from '../../../../protocols/time.ts';
import { REMARKS_JUDGED } from '../../../../protocols/work/verdicts.ts';
import type { Replica } from '../../../../roles/replica/replica.ts';
import { Retention } from '../../../../roles/replica/retention/retention.ts';
import type { BufferedRows } from '../../../../roles/replica/tables/buffered-rows.ts';
import { SUMMARIES } from '../../../../roles/replica/tables/summaries.ts';
import { actionRecord, outcomesRecord, usageRecord } from '../../../fakes/agent-records.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { manualRuntime, seeded } from '../../../fakes/manual-runtime.ts';
import {
  AT,
  deadRecord,
  distributionRecord,
  doneRecord,
  eventId,
  eventRecord,
  resultOf,
  retriedRecord,
  settledRecord,
} from '../../../fakes/records.ts';
import { type ReplicaNode, startedNode } from '../../../fakes/replica-node.ts';
import { remarkId, reviewRecords } from '../../../fakes/review-records.ts';
import { assertGolden } from '../../../support/golden.ts';
import { assertStoredSummaries, computeSummaries, fillSummaries, openSummaries } from '../../../support/summaries.ts';

const peer = peerNamed('a');
const subject = 'acme/app#7';
const BUFFERED = { waitingRows: 4_096 };

const append = (replica: Replica, records: readonly MeshRecord[]) =>
  Promise.all(records.map((record) => replica.append(record)));
const count = (length: number, from = 0) => Array.from({ length }, (_, index) => from + index);

function plainRecords(number: number, repository = 'acme/app', about = `${repository}#7`): MeshRecord[] {
  return [
    eventRecord(number, {}, { repository, subject: about, kind: 'pr_labeled' }),
    distributionRecord(number, [], { subject: about, slots: [] }),
    settledRecord(number),
  ];
}

function verdictRecord(number: number, conversationId: string): MeshRecord {
  const verdicts = [{ remark: remarkId(number, 1), outcome: 'withdrawn', title: 'Wrong', reason: 'It is checked.' }];
  const judged = { actionId: `verdict-${number}`, actionType: REMARKS_JUDGED, payload: { remarks: [], verdicts } };
  return actionRecord(number, { ...judged, conversationId });
}

/** Reviews of three pull requests with what may follow them, and other events. Records are late, as other logs' are. */
function generateHistory(random: () => number): MeshRecord[] {
  const latest = new Map<string, number>();
  const records = count(24).flatMap((number) => {
    const [about, choice] = [`acme/app#${Math.floor(random() * 3)}`, random()];
    if (choice < 0.2) return plainRecords(number, 'acme/web');
    if (choice < 0.4) {
      const dead = [deadRecord(number), settledRecord(number, { outcome: 'dead' })];
      const retried = [retriedRecord(number), doneRecord(number), settledRecord(number, { retries: 1 })];
      return [eventRecord(number), distributionRecord(number, [peer]), ...dead, ...(choice < 0.3 ? retried : [])];
    }
    const review = reviewRecords(number, { subject: about, peer, fixes: latest.get(about) });
    latest.set(about, number);
    const resolved = outcomesRecord({ subject: about, id: remarkId(number, 2), outcomes: ['resolved'] });
    return [...review, ...[verdictRecord(number, about), resolved, usageRecord(number)].filter(() => random() < 0.5)];
  });
  return records
    .map((record, index) => ({ record, arrival: index + (random() < 0.2 ? random() * 80 : 0) }))
    .sort((a, b) => a.arrival - b.arrival)
    .map(({ record }) => record);
}

for (const seed of [1, 2, 3, 4]) {
  test(`summaries / equal those from the logs, whenever they are read and the node is killed: seed ${seed}`, async () => {
    const random = seeded(seed);
    let node = await startedNode('a', { waitingRows: 150 });
    for (const pending = generateHistory(random); pending.length > 0;) {
      const { summaries } = openSummaries(node.replica);
      // Records arrive while summaries are computed.
      const filled = random() < 0.7 && fillSummaries(summaries);
      for (const record of pending.splice(0, 1 + random() * 20)) await node.replica.append(record);
      await filled;
      if (random() < 0.3) node = await startedNode('a', { waitingRows: 150, disk: node.disk.crash() });
      else if (random() < 0.5) {
        const expected = await computeSummaries(node.replica);
        const some = expected.filter(() => random() < 0.3);
        assert.deepEqual(await summaries.getAll(some.map(({ line }) => line.eventId)), some);
        assert.deepEqual((await Array.fromAsync(summaries.scan())).flat(), expected);
      }
    }
    await fillSummaries(openSummaries(node.replica).summaries);
    const states = (await assertStoredSummaries(node.replica)).flatMap(({ findings }) =>
      findings.map(({ state }) => state),
    );
    assert.deepEqual(new Set(states), new Set(['open', 'fixed', 'withdrawn', 'resolved']));
  });
}

for (const seed of [1, 2]) {
  for (const type of ['action', 'usage']) {
    test(`summaries / equal those from the logs after ${type} records expire before their events: seed ${seed}`, async () => {
      const { replica, disk, runtime, meter } = await startedNode('a', { runtime: manualRuntime({ wall: AT }) });
      const history = Object.groupBy(generateHistory(seeded(seed)), (record) =>
        record.type === type ? 'old' : 'young',
      );
      for (const record of history.old ?? []) await replica.append(record);
      await runtime.advance(8 * DAY_MS);
      for (const record of history.young ?? [])
        await replica.append('at' in record ? { ...record, at: record.at + 8 * DAY_MS } : record);
      const { summaries } = openSummaries(replica);
      await fillSummaries(summaries);
      const before = await assertStoredSummaries(replica);
      const parts = { replica, disk, tables: disk, runtime, meter, lowestOf: () => Number.POSITIVE_INFINITY };
      await new Retention({ keepMs: 7 * DAY_MS }, parts).sweep();
      await fillSummaries(summaries);
      const after = await assertStoredSummaries(replica);
      assert.equal(after.length, before.length);
      assert.notDeepEqual(after, before);
    });
  }
}

test('summaries / retention adds to the marks that records leave while its write is pending', async () => {
  const { replica, disk, runtime, meter } = await startedNode('a', { runtime: manualRuntime({ wall: AT }) });
  await replica.append(verdictRecord(1, subject));
  await runtime.advance(8 * DAY_MS);
  await append(
    replica,
    plainRecords(2).map((record) => ('at' in record ? { ...record, at: runtime.wall() } : record)),
  );
  const readMark = () => replica.tables.get('stale_subjects', subject);
  const note = replica.note.bind(replica);
  const marks: unknown[] = [];
  replica.note = async (ops, change) => {
    if (!ops.some(({ table }) => table === 'agent_actions')) return note(ops, change);
    await replica.append({ ...verdictRecord(2, subject), at: runtime.wall() });
    marks.push(readMark());
    await note(ops, change);
    marks.push(readMark());
  };
  const parts = { replica, disk, tables: disk, runtime, meter, lowestOf: () => Number.POSITIVE_INFINITY };
  await new Retention({ keepMs: 7 * DAY_MS }, parts).sweep();
  assert.deepEqual(marks, [2, 3]);
});

test('summaries / one that cannot be computed fails only the queries that need it, and is retried', async (t) => {
  const { replica, runtime } = await startedNode('a');
  await append(
    replica,
    count(70, 1).flatMap((number) => plainRecords(number, number === 9 ? 'acme/web' : 'acme/app')),
  );
  const damage = { isPresent: true, attempts: 0 };
  const parts = openSummaries(replica, (text) => {
    if (!damage.isPresent || !text.includes('acme/web')) return text;
    damage.attempts += 1;
    throw new Error('damaged');
  });
  const filler = new SummaryFiller({ summaries: parts.summaries, journal: replica, runtime });
  filler.start();
  t.after(() => filler.stop());
  for (const _ of count(40)) await runtime.advance(3_000);
  assert.equal((await replica.tables.range('summaries')).length, 69);
  assert.ok(damage.attempts > 2 && damage.attempts < 10, `${damage.attempts} attempts`);

  const find = async (query: object) => (await searchEvents({ limit: 100, all: true, ...query }, parts)).items.length;
  const spared = [{ since: AT + 10 }, { until: AT + 9 }, { repository: 'acme/app' }, { limit: 5 }];
  assert.deepEqual(await Promise.all(spared.map(find)), [61, 8, 69, 5]);
  assert.deepEqual(await parts.summaries.counted(AT + 10), []);
  await assert.rejects(find({}), /damaged/);
  await assert.rejects(parts.summaries.getAll([eventId(9)]), /damaged/);

  damage.isPresent = false;
  for (const _ of count(40)) await runtime.advance(3_000);
  await assertStoredSummaries(replica);
});

test('summaries / one that was computed before a rebuild is computed again', async (t) => {
  const { replica } = await startedNode('a');
  await append(replica, plainRecords(1));
  const { summaries } = openSummaries(replica, (text) => (replica.rebuilds === 0 ? 'outdated' : text));
  const derive = replica.derive.bind(replica);
  t.mock.method(replica, 'derive').mock.mockImplementationOnce(async (change) => {
    await (replica.tables as BufferedRows).whileRebuilt(async () => {});
    await derive(change);
  });
  await summaries.getAll([eventId(1)]);
  await Array.fromAsync(summaries.lines.fill());
  await assertStoredSummaries(replica);
});

test('summaries / a record that arrives while a summary is computed keeps it stale', async () => {
  const { replica } = await startedNode('a');
  await append(replica, [eventRecord(1), distributionRecord(1, [peer])]);
  let late: Promise<unknown> | undefined;
  // The text is masked after the history has been read.
  const { summaries } = openSummaries(replica, (text) => {
    late ??= replica.append(doneRecord(1));
    return text;
  });
  await summaries.getAll([eventId(1)]);
  await late;
  assert.equal((await summaries.getAll([eventId(1)]))[0]?.line.state, 'done');
});

test('summaries / a copy of an event with another time replaces its rows', async () => {
  const nodes = [await startedNode('a'), await startedNode('b')].sort((x, y) => (x.peer < y.peer ? -1 : 1));
  const [lower, { replica }] = nodes as [ReplicaNode, ReplicaNode];
  const { summaries } = openSummaries(replica);
  await append(replica, plainRecords(1));
  await fillSummaries(summaries);
  await lower.replica.append(eventRecord(1, { at: AT + 500 }));
  const batch = await lower.replica.readBatch({ origin: lower.peer, epoch: lower.replica.epoch }, 0);
  await replica.apply(batch ?? assert.fail(), lower.peer);
  await fillSummaries(summaries);
  assert.equal((await assertStoredSummaries(replica))[0]?.line.at, AT + 500);
});

test('summaries / their format changes only with the version of their projection', async () => {
  const { replica } = await startedNode('a');
  await append(replica, [...reviewRecords(1, { subject, peer }), ...plainRecords(2)]);
  const summaries = await computeSummaries(replica);
  assertGolden(`summaries-v${SUMMARIES.version}`, summaries);
  assertGolden(`subject-line-v${SUMMARIES.version}`, toListedLine(subject, summaries, replica.tables));
});

test('summaries / queries are correct while many are missing, and read no log afterwards', async (t) => {
  const node = await startedNode('a', BUFFERED);
  await append(node.replica, [
    ...[1, 2].flatMap((number) => reviewRecords(number, { subject, peer, fixes: number - 1 })),
    ...plainRecords(3, 'Acme/Web'),
    // A renamed repository keeps its subjects.
    ...plainRecords(4, 'acme/site', 'acme/web#1'),
    ...count(1_200, 5).map((number) => eventRecord(number, {}, { subject: 'acme/app#8', kind: 'pr_labeled' })),
  ]);
  const counted = (await computeSummaries(node.replica)).filter(isCounted).map(omitTexts);
  const check = async (parts: ReturnType<typeof openSummaries>) => {
    const [query, ids] = [{ limit: 5, repository: 'acme/web', all: true }, [4, 3].map(eventId)];
    assert.deepEqual(
      (await searchEvents(query, parts)).items.map((line) => line.eventId),
      ids,
    );
    assert.deepEqual(await parts.summaries.counted(AT), counted);
  };
  // Interrupted after one batch, which had the newest events.
  await openSummaries(node.replica).summaries.fill().next();
  await node.replica.stop();
  assert.equal(node.disk.rows('summaries').length, 64);
  const { replica } = await startedNode('a', { ...BUFFERED, disk: node.disk });
  const parts = openSummaries(replica);
  assert.deepEqual(await parts.summaries.counted(AT + 1_100), []);
  assert.ok((await replica.tables.range('summaries')).length < 200, 'a query summarises only what it needs');
  await check(parts);

  await fillSummaries(parts.summaries);
  const [reads, ranges] = [t.mock.method(replica, 'read'), t.mock.method(replica.tables, 'range')];
  await check(parts);
  assert.equal(reads.mock.callCount(), 0);
  await append(replica, plainRecords(2_000, 'acme/web'));
  const list = async (filter: object) =>
    (await listEvents({ limit: 70, ...filter }, parts)).items.map((line) => line.eventId);
  assert.deepEqual(await list({ repository: 'acme/web' }), [2_000, 4, 3].map(eventId));
  assert.deepEqual(await list({ kind: 'pr_updated' }), [2, 1].map(eventId));
  assert.deepEqual(await list({ repository: 'acme/app' }), count(70, 1_135).reverse().map(eventId));
  const scanned = ranges.mock.calls.map(({ arguments: [table] }) => table);
  assert.ok(!scanned.includes('events') && !scanned.includes('summaries'));
});

test('summaries / the background stores them without a sync, and slowly while the node is busy', async (t) => {
  const { replica, runtime, disk } = await startedNode('a', { waitingRows: 1_000_000 });
  const { summaries } = openSummaries(replica);
  const filler = new SummaryFiller({ summaries, journal: replica, runtime });
  filler.start();
  t.after(() => filler.stop());
  const stored = async () => (await replica.tables.range('summaries')).length;
  await append(
    replica,
    count(600).flatMap((number) => plainRecords(number)),
  );
  const commits = t.mock.method(disk, 'commit');
  await runtime.advance(3_000);
  assert.deepEqual([await stored(), commits.mock.callCount()], [64, 0]);
  await runtime.advance(3_000);
  assert.equal((await assertStoredSummaries(replica)).length, 600);
});

for (const isStored of [true, false]) {
  test(`summaries / ${isStored ? 'their rows' : 'the marks of a node that stores none'} expire with their events`, async () => {
    const { replica, disk, runtime, meter } = await startedNode('a', { runtime: manualRuntime({ wall: AT }) });
    // The last two are about an event and a subject that this node does not know.
    await append(replica, [
      ...reviewRecords(1, { subject, peer }),
      verdictRecord(1, subject),
      ...plainRecords(2),
      usageRecord(99, { costNanoUsd: 0 }),
      outcomesRecord({ subject: 'acme/app#99' }),
    ]);
    if (isStored) await fillSummaries(openSummaries(replica).summaries);
    await runtime.advance(400 * DAY_MS);
    const parts = { replica, disk, tables: disk, runtime, meter, lowestOf: () => Number.POSITIVE_INFINITY };
    await new Retention({ keepMs: 7 * DAY_MS }, parts).sweep();
    for (const table of ['events', ...SUMMARY_TABLES] as const) assert.deepEqual(disk.rows(table), [], table);
  });
}

test('summaries / a secret that the node learns later cannot be guessed by searching', async () => {
  const { replica } = await startedNode('a');
  await append(replica, [
    eventRecord(1),
    distributionRecord(1, [peer]),
    doneRecord(1, { result: resultOf('Use Hunter2.') }),
  ]);
  await fillSummaries(openSummaries(replica).summaries);
  const parts = openSummaries(replica, (text) => text.replaceAll('Hunter2', '[masked]'));
  const find = async (search: string) => (await searchEvents({ limit: 1, search }, parts)).items.length;
  assert.deepEqual([await find('use'), await find('hunt')], [1, 0]);
});

test('summaries / the remarks of a review stay behind more than 500 later events of its pull request', async () => {
  const { replica } = await startedNode('a', BUFFERED);
  await append(replica, [
    ...reviewRecords(1, { subject, peer }),
    ...count(501, 2).flatMap((number) => plainRecords(number)),
  ]);
  const { items } = await searchSubjects({ limit: 1, severity: 'high', unfixed: true }, openSummaries(replica));
  assert.deepEqual(items[0]?.findings, { high: 1, medium: 1, low: 1 });
});

test('summaries / the line of an event says which of its findings were fixed', async () => {
  const { replica } = await startedNode('a');
  await append(
    replica,
    [1, 2].flatMap((number) => reviewRecords(number, { subject, peer, fixes: number - 1 })),
  );
  const { items } = await searchEvents({ limit: 2, all: true }, openSummaries(replica));
  assert.deepEqual(
    items.map(({ findings, fixed }) => [findings, fixed]),
    [
      [{ high: 1, medium: 1, low: 1 }, undefined],
      [{ high: 1, medium: 1, low: 1 }, { high: 1 }],
    ],
  );
});
