import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EventsFilter } from '../../../operator/events/list.ts';
import { Queries } from '../../../operator/queries.ts';
import type { EventLine } from '../../../protocols/api/operator.ts';
import { effectKey } from '../../../protocols/effects/effects.ts';
import { hasCode } from '../../../protocols/errors.ts';
import type { PeerId } from '../../../protocols/ids.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import type { OfferNote } from '../../../protocols/work/offer-note.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { settled } from '../../fakes/manual-runtime.ts';
import { memberOf } from '../../fakes/members.ts';
import {
  AT,
  acceptedRecord,
  distributionRecord,
  doneRecord,
  eventId,
  eventRecord,
  SLOT,
  sessionRecord,
  settledRecord,
  startedRecord,
  statusRecord,
} from '../../fakes/records.ts';
import { startedNode } from '../../fakes/replica-node.ts';

const NODE = peerNamed('node');
const AWAY = peerNamed('away');
const MEMBERS = [memberOf('node', { offers: ['security-general'] }), memberOf('boss')];

/** What the node says of its open events without counting them. */
const ABOUT = 1_234;

/** A node whose log holds these records, and what can be asked of it. */
async function asked(records: readonly MeshRecord[], orchestrator?: { offers: readonly OfferNote[]; owner: PeerId }) {
  const { replica, disk, runtime } = await startedNode('node');
  const roster = { members: () => MEMBERS, onChange: () => {} };
  const parts = { journal: replica, tables: disk, runtime, roster, openEvents: () => ABOUT };
  const deciding = orchestrator && {
    orchestrator: { offersOf: () => orchestrator.offers, ownerOf: () => orchestrator.owner },
  };
  const queries = new Queries({ self: NODE }, { ...parts, ...deciding });
  await Promise.all(records.map((record) => replica.append(record)));
  return { queries, replica };
}

const numbers = (lines: readonly EventLine[]) => lines.map((line) => Number(line.eventId.split('-').at(-1)));
const upTo = (count: number) => Array.from({ length: count }, (_, i) => i);

/** 1 is done, 2 runs, 3 is offered to somebody, 4 and 5 were only received; 3 and 4 lie in another repository, 5 is an issue. */
const FIVE: readonly MeshRecord[] = [
  eventRecord(1),
  distributionRecord(1, [NODE]),
  acceptedRecord(1),
  startedRecord(1),
  doneRecord(1),
  settledRecord(1),
  eventRecord(2),
  distributionRecord(2, [NODE]),
  startedRecord(2),
  eventRecord(3, {}, { repository: 'acme/web' }),
  distributionRecord(3, [NODE]),
  eventRecord(4, {}, { repository: 'acme/web' }),
  eventRecord(5, {}, { kind: 'issue_opened' }),
];

const filters: readonly { readonly id: string; readonly filter: Partial<EventsFilter>; readonly gives: number[] }[] = [
  { id: 'nothing', filter: {}, gives: [5, 4, 3, 2, 1] },
  { id: 'a limit', filter: { limit: 2 }, gives: [5, 4] },
  { id: 'a kind', filter: { kind: 'issue_opened' }, gives: [5] },
  { id: 'a repository', filter: { repository: 'acme/web' }, gives: [4, 3] },
  { id: 'a state that is settled', filter: { state: 'done' }, gives: [1] },
  { id: 'a state on the way', filter: { state: 'running' }, gives: [2] },
  { id: 'several', filter: { kind: 'pr_created', repository: 'acme/app', state: 'done' }, gives: [1] },
  { id: 'a limit after the filter', filter: { limit: 1, repository: 'acme/web' }, gives: [4] },
  { id: 'a state nobody is in', filter: { state: 'dead' }, gives: [] },
];
for (const { id, filter, gives } of filters) {
  test(`operator / events / asked for ${id}, the newest that fit come first`, async () => {
    const { queries } = await asked(FIVE);
    assert.deepEqual(numbers((await queries.events({ limit: 50, ...filter })).items), gives);
  });
}

test('operator / events / what fits is found behind pages of what does not, and no event comes twice', async () => {
  // More than two pages of 200 rows; the three that fit are the oldest.
  const records = upTo(450).map((number) => eventRecord(number, {}, number < 3 ? { repository: 'acme/web' } : {}));
  const { queries } = await asked(records);
  assert.deepEqual(numbers((await queries.events({ limit: 50, repository: 'acme/web' })).items), [2, 1, 0]);
  assert.deepEqual(numbers((await queries.events({ limit: 2, repository: 'acme/web' })).items), [2, 1]);
  assert.deepEqual(numbers((await queries.events({ limit: 1_000 })).items), upTo(450).reverse());
  assert.deepEqual(numbers((await queries.events({ limit: 200 })).items), upTo(450).reverse().slice(0, 200));
});

test('operator / events / work that was not done is listed so, also once its event has settled', async () => {
  const result = { ...doneRecord(1).result, incomplete: { state: 'not-done', cause: 'model' } } as const;
  const records = [eventRecord(1), distributionRecord(1, [NODE]), doneRecord(1, { result }), settledRecord(1)];
  const [line] = (await (await asked(records)).queries.events({ limit: 1 })).items;
  assert.deepEqual([line?.state, line?.incomplete], ['done', 'not-done']);
});

test('operator / explain / the whole id will do, and the end of one that only one event has', async () => {
  const { queries } = await asked([eventRecord(7), eventRecord(17), eventRecord(18)]);
  const found = async (id: string) => (await queries.explain(id)).eventId;
  const isNotFound = (error: unknown) => hasCode(error, 'not-found');
  assert.equal(await found(eventId(7)), eventId(7));
  assert.equal(await found('8'), eventId(18));
  assert.equal(await found('event-7'), eventId(7));
  await assert.rejects(found('7'), isNotFound, 'two events end so');
  await assert.rejects(found('github:event'), isNotFound, 'three events begin so');
  await assert.rejects(found('9'), isNotFound);
});

test('operator / explain / a suffix finds an old event, and is ambiguous if an old event shares it', async () => {
  const old = [eventRecord(70_001), settledRecord(70_001), eventRecord(71_099), settledRecord(71_099)];
  const newer = upTo(1_100).map((n) => ({ ...eventRecord(n), at: eventRecord(71_099).at + 1 + n }));
  const { queries } = await asked([...old, ...newer]);
  assert.equal((await queries.explain('70001')).eventId, eventId(70_001));
  assert.equal(await queries.findEvent('1099'), undefined);
  await assert.rejects(queries.explain('1099'), {
    code: 'not-found',
    message: 'there is no single event for 1099',
    fix: `2 events match it. Use a longer part of an id. The newest are ${eventId(1_099)}, ${eventId(71_099)}.`,
  });
});

test('operator / explain / names, offers and the owner come from who can tell', async () => {
  const offers = [{ slot: SLOT, to: AWAY, at: AT, answer: 'busy' }];
  const { queries } = await asked(FIVE, { offers, owner: peerNamed('boss') });
  const view = await queries.explain(eventId(1));
  assert.equal(view.owner, peerNamed('boss'));
  assert.deepEqual(
    view.tasks.flatMap((task) => task.offers.map(({ to, answer }) => [to, answer])),
    [[AWAY, 'busy']],
  );
  assert.equal(view.names?.[NODE], 'node');
  assert.equal(view.names?.[peerNamed('boss')], 'boss');
  const { queries: elsewhere } = await asked(FIVE);
  assert.equal((await elsewhere.explain(eventId(1))).owner, undefined, 'a node that does not decide does not know');
});

test('operator / explain / says which person an open task waits for, until somebody has decided', async () => {
  const open = [eventRecord(1), distributionRecord(1, [NODE]), startedRecord(1)];
  const general = 'security-general-at-globex';
  const slots = distributionRecord(1, [NODE]).slots.map((slot) => ({ ...slot, general }));
  const borrowed = [eventRecord(1), distributionRecord(1, [NODE], { slots }), startedRecord(1)];
  const lent = await asked([...borrowed, sessionRecord(1, { general, parkedFor: 'partner' })]);
  assert.deepEqual((await lent.queries.explain(eventId(1))).tasks[0]?.awaits, { org: 'globex' });
  const text = { subject: 'org/acme/x', textHash: 'f'.repeat(64) };
  const question = { eventId: eventId(1), slot: SLOT, key: effectKey(eventId(1), SLOT, 'lend'), what: 'w', ...text };
  const own = await asked([
    ...open,
    { v: 1, type: 'approval-asked', at: AT, general: 'approval-general', ...question },
  ]);
  assert.deepEqual((await own.queries.explain(eventId(1))).tasks[0]?.awaits, text);
  await own.replica.append({ type: 'approval', at: AT, ...text, verdict: 'approved', by: 'ada', via: 'cli' });
  assert.equal((await own.queries.explain(eventId(1))).tasks[0]?.awaits, undefined);
});

test('operator / explain / a decision whose event has not come explains nothing yet', async () => {
  const { queries } = await asked([distributionRecord(1, [NODE])]);
  await assert.rejects(queries.explain(eventId(1)), (error) => hasCode(error, 'not-found'));
});

test('operator / tail / an event is told when it comes and when its state changes, until one stops listening', async () => {
  const { queries, replica } = await asked([eventRecord(1)]);
  const told: string[] = [];
  const end = queries.onEvent(({ eventId: id, state }) => told.push(`${id} ${state}`));
  const records = [eventRecord(2), distributionRecord(2, [NODE]), startedRecord(2), doneRecord(2), settledRecord(2)];
  for (const record of records) {
    await replica.append(record);
    await settled();
  }
  const states = ['received', 'offered', 'running', 'done'];
  assert.deepEqual(
    told,
    states.map((state) => `${eventId(2)} ${state}`),
  );
  end();
  await replica.append(eventRecord(3));
  await settled();
  assert.equal(told.length, states.length);
});

test('operator / distributions / newest first, with how many there are', async () => {
  const { queries } = await asked(FIVE);
  const { total, recent } = await queries.distributions({ limit: 2 });
  assert.equal(total, 3);
  assert.deepEqual(
    recent.map(({ event_id }) => event_id),
    [eventId(3), eventId(2)],
  );
  assert.equal((await queries.mindosStatus()).total_generals, 1);
});

test('operator / counts / distinct events, those that are open, and the one that came first', async () => {
  const { queries } = await asked([...FIVE, eventRecord(2)]);
  assert.deepEqual(await queries.eventCounts(), { total: 5, open: 4 });
  assert.deepEqual(await queries.oldestOpen(), { eventId: eventId(2), at: AT + 2 });
  const { queries: idle } = await asked([]);
  assert.deepEqual(await idle.eventCounts(), { total: 0, open: 0 });
  assert.equal(await idle.oldestOpen(), undefined);
});

test('operator / counts / of a thousand open events and more it is told about how many there are', async () => {
  const { queries } = await asked(Array.from({ length: 1_000 }, (_, i) => eventRecord(i)));
  assert.deepEqual(await queries.eventCounts(), { total: 1_000, open: ABOUT });
});

test('operator / generals / one row for each cluster; what an operator said of it is in force', async () => {
  const { queries } = await asked([statusRecord('security-general')]);
  assert.deepEqual(
    queries.generals().map(({ cluster, name, status }) => [cluster, name, status]),
    [['prod-us', 'security-general', 'inactive']],
  );
  assert.equal(queries.general('prod-us', 'security-general')?.status, 'inactive');
  assert.equal(queries.general('elsewhere', 'security-general'), undefined);
});

test('operator / names / a node that nobody has told of is shown by its id', async () => {
  const { queries } = await asked([]);
  assert.equal(queries.nameOf(peerNamed('boss')), 'boss');
  assert.equal(queries.nameOf(AWAY), AWAY);
});
