import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AckMode } from '../../../../protocols/settings/ack.ts';
import { Acknowledger } from '../../../../roles/aggregator/acknowledger.ts';
import { Aggregator, type AggregatorOptions } from '../../../../roles/aggregator/aggregator.ts';
import { ActMatcher } from '../../../../roles/aggregator/poll/act-matcher.ts';
import type { IngestOutcome } from '../../../../roles/ports/ingest.ts';
import { MemoryJournal } from '../../../fakes/journal.ts';
import { keeperOf } from '../../../fakes/memory-blobs.ts';
import { liteRuntime, settled, silentMeter } from '../../../fakes/runtime-lite.ts';
import { readWebhook } from '../../../support/deliveries.ts';
import { waitFor } from '../../../support/wait-for.ts';

/** An aggregator for which the test decides what other nodes store. */
function build(
  options: AggregatorOptions = {},
  { held = false, ack = 'peer', isPolled = false }: { held?: boolean; ack?: AckMode; isPolled?: boolean } = {},
) {
  const journal = new MemoryJournal({ held });
  const runtime = liteRuntime();
  const asked: { seq: number; peers: number; answer: (stored: boolean) => void }[] = [];
  const copies = {
    stored: ({ seq }: { seq: number }, { peers, withinMs }: { peers: number; withinMs: number }) =>
      new Promise<boolean>((answer) => {
        asked.push({ seq, peers, answer });
        runtime.after(withinMs, () => answer(false));
      }),
    has: (): boolean => false,
    hasPeer: (): boolean => true,
    newest: () => assert.fail('a delivery waits for its own record'),
  };
  const acknowledger = new Acknowledger({ ack }, { copies, runtime, meter: silentMeter });
  const parts = { journal, tables: journal.tables, blobs: keeperOf(), runtime, meter: silentMeter, acknowledger };
  const matcher = new ActMatcher({ ...parts, isPolled: () => isPolled });
  return { aggregator: new Aggregator(options, { ...parts, matcher }), journal, runtime, asked, copies, acknowledger };
}

const delivery = (id: string) =>
  readWebhook({ event: 'issues', payload: { action: 'opened', issue: { number: 7, title: id } } }, id);

async function stateOf(outcome: Promise<IngestOutcome>): Promise<string> {
  await settled();
  return Promise.race([outcome.then(({ status }) => status), settled().then(() => 'pending')]);
}

const MISSING = { status: 'refused', code: 'copy-missing', facts: { ms: 5_000 } };

test('aggregator / ack peer / an event that is only on this disk is not acknowledged', async () => {
  const { aggregator, journal, asked } = build();
  const outcome = aggregator.admit(delivery('a'), 'github');
  await settled();
  await settled();
  assert.equal(await stateOf(outcome), 'pending');
  assert.equal(journal.records.length, 1);
  assert.deepEqual(
    asked.map(({ seq, peers }) => [seq, peers]),
    [[0, 1]],
  );
  asked[0]?.answer(true);
  assert.deepEqual(await outcome, { status: 'accepted', eventId: 'github:a' });
});

test('aggregator / ack auto / copies are late until a peer has caught up, also while none is connected (I1)', async () => {
  const { aggregator, asked, copies, acknowledger } = build({}, { ack: 'auto' });
  const outcome = aggregator.admit(delivery('a'), 'github');
  (await waitFor('the wait for a copy', () => asked[0])).answer(false);
  await outcome;
  copies.hasPeer = () => false;
  assert.equal(acknowledger.areCopiesLate, true);
  copies.has = () => true;
  assert.equal(acknowledger.areCopiesLate, false);
});

test('aggregator / ack peer / no copy is requested before the record is on this disk', async () => {
  const { aggregator, journal, asked } = build({}, { held: true });
  const outcome = aggregator.admit(delivery('a'), 'github');
  await settled();
  assert.equal(asked.length, 0);
  journal.sync();
  await settled();
  assert.equal(asked.length, 1);
  asked[0]?.answer(true);
  assert.equal((await outcome).status, 'accepted');
});

test('aggregator / ack peer / without a copy within 5 s the event is refused but kept, and a repeat asks for a copy of the same record', async () => {
  const { aggregator, journal, runtime, asked } = build();
  const first = aggregator.admit(delivery('a'), 'github');
  await settled();
  await runtime.advance(4_999);
  assert.equal(await stateOf(first), 'pending');
  await runtime.advance(1);
  assert.deepEqual(await first, MISSING);
  const again = aggregator.admit(delivery('a'), 'github');
  await settled();
  assert.equal(journal.records.length, 1);
  assert.deepEqual(
    asked.map(({ seq }) => seq),
    [0, 0],
  );
  asked[1]?.answer(true);
  assert.deepEqual(await again, { status: 'duplicate', eventId: 'github:a' });
});

test('aggregator / ack peer / a repeat that arrives while the first one waits is not answered before a copy exists either', async () => {
  const { aggregator, journal, runtime, asked } = build();
  const first = aggregator.admit(delivery('a'), 'github');
  await settled();
  await runtime.advance(3_000);
  const repeat = aggregator.admit(delivery('a'), 'github');
  await settled();
  await runtime.advance(2_000);
  assert.deepEqual(await first, MISSING);
  assert.equal(await stateOf(repeat), 'pending');
  asked[1]?.answer(true);
  assert.deepEqual(await repeat, { status: 'duplicate', eventId: 'github:a' });
  assert.equal(journal.records.length, 1);
});

test('aggregator / ack peer / the same body under another id waits for the copy of the first one too', async () => {
  const { aggregator, asked } = build();
  const given = delivery('a');
  assert.ok(given.status === 'event');
  const first = aggregator.admit(given, 'github');
  await settled();
  await settled();
  const other = delivery('b');
  assert.ok(other.status === 'event');
  const twin = aggregator.admit({ ...other, mac: given.mac }, 'github');
  assert.equal(await stateOf(twin), 'pending');
  for (const { answer } of asked) answer(true);
  assert.deepEqual(await twin, { status: 'duplicate', eventId: 'github:a' });
  assert.equal((await first).status, 'accepted');
});

test('aggregator / ack peer / while too many events wait for copies, no more are accepted', async () => {
  const { aggregator, asked } = build({ inFlightLimit: 3 });
  const waiting = ['a', 'b', 'c'].map((id) => aggregator.admit(delivery(id), 'github'));
  await settled();
  await settled();
  assert.deepEqual(aggregator.waiting, { disk: 0, copy: 3 });
  assert.equal(aggregator.closed, 'too many events are waiting for replication to other nodes');
  const fourth = await aggregator.admit(delivery('d'), 'github');
  assert.ok(fourth.status === 'refused' && fourth.code === 'overloaded');
  for (const { answer } of asked) answer(true);
  await Promise.all(waiting);
  assert.equal(aggregator.closed, undefined);
});

test('aggregator / ack peer / a node that leaves first answers the deliveries that wait for a copy', async () => {
  const { aggregator, asked } = build();
  const outcome = aggregator.admit(delivery('a'), 'github');
  await settled();
  await settled();
  aggregator.close('leaving');
  let drained = false;
  const draining = aggregator.drained().then(() => {
    drained = true;
  });
  await settled();
  assert.equal(drained, false);
  asked[0]?.answer(true);
  await draining;
  assert.equal((await outcome).status, 'accepted');
});

test('aggregator / ack auto / a slow peer refuses no webhook, however many wait (I1)', async () => {
  const { aggregator, runtime } = build({ inFlightLimit: 3 }, { ack: 'auto' });
  const outcomes: Promise<IngestOutcome>[] = [];
  for (const id of ['a', 'b', 'c', 'd', 'e']) {
    outcomes.push(aggregator.admit(delivery(id), 'github'));
    await settled();
  }
  await runtime.advance(1_000);
  assert.deepEqual(new Set(await Promise.all(outcomes.map(stateOf))), new Set(['accepted']));
});

test('aggregator / ack auto / the events of one polled subject are stored in turn, but wait for their copies together', async () => {
  const { aggregator, journal, runtime } = build({}, { ack: 'auto', isPolled: true });
  const outcomes = ['a', 'b', 'c'].map((id) => {
    const payload = {
      action: 'labeled',
      issue: { number: 7 },
      label: { name: id },
      repository: { full_name: 'acme/app' },
    };
    return aggregator.admit(readWebhook({ event: 'issues', payload }, id), 'github');
  });
  await waitFor('all three to be stored', () => aggregator.waiting.copy === 3);
  assert.equal(journal.records.length, 3);
  await runtime.advance(1_000);
  assert.deepEqual(await Promise.all(outcomes.map(stateOf)), ['accepted', 'accepted', 'accepted']);
});
