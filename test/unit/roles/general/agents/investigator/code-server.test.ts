import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../../../../../protocols/events/event.ts';
import { buildSlotId } from '../../../../../../protocols/ids.ts';
import type { NodeCard } from '../../../../../../protocols/presence.ts';
import type { MeshRecord } from '../../../../../../protocols/records/record.ts';
import { ASSIGNMENT_WAIT_MS } from '../../../../../../roles/general/agents/investigator/code/assignment.ts';
import { CodeServer, MAX_SERVED_CALLS } from '../../../../../../roles/general/agents/investigator/code/server.ts';
import { CodeSources } from '../../../../../../roles/general/agents/investigator/code/sources.ts';
import type { Journal } from '../../../../../../roles/ports/store/journal.ts';
import { cardOf, epochNumber } from '../../../../../fakes/cards.ts';
import { meshEvent } from '../../../../../fakes/events.ts';
import { FakeNetwork } from '../../../../../fakes/fake-mesh.ts';
import { memberOf } from '../../../../../fakes/members.ts';
import { type Placed, place, projected } from '../../../../../fakes/projected.ts';
import { acceptedRecord, distributionRecord, doneRecord, startedRecord } from '../../../../../fakes/records.ts';
import { liteRuntime } from '../../../../../fakes/runtime-lite.ts';
import { alertEvent } from '../../../../../support/alerting/alert-event.ts';
import { TRIAGE } from './alert-node.ts';
import { createReaderParts, HOME } from './code-parts.ts';

const SIGNAL = new AbortController().signal;
const EU = cardOf('eu');
const FILE = { kind: 'file', commit: 'c0ffee1', path: 'a.ts' };
const NOT_ASSIGNED = /no record that this investigation is open and runs on your node/;

/** Starts `home`, whose logs hold an event that is offered to `eu`. The callers believe that it serves everything. */
async function setUp(event: MeshEvent = alertEvent([{}]), general = TRIAGE) {
  const runtime = liteRuntime();
  const network = new FakeNetwork();
  const members = [memberOf('eu'), memberOf('us'), memberOf('partner', { org: 'globex' })];
  const placed: Placed[] = [];
  const audited: MeshRecord[] = [];
  const journal: Journal = {
    epoch: epochNumber(1),
    append: async (record) => ({ origin: HOME.peer, epoch: epochNumber(1), seq: audited.push(record) }),
    read: async ({ seq }) => placed[seq]?.decoded,
    onCommit: () => {},
  };
  const mesh = { mesh: network.mesh(HOME.peer), roster: { members: () => members } };
  const parts = { ...createReaderParts(), ...mesh, journal, tables: await projected([]), runtime };
  new CodeServer(parts);
  /** The records of a node arrive at `home`. */
  const write = async ({ peer }: NodeCard, ...records: readonly MeshRecord[]) => {
    for (const record of records) placed.push(place(peer, epochNumber(1), placed.length, record));
    parts.tables = await projected(placed);
  };
  const task = { eventId: event.id, slot: buildSlotId(general) };
  const candidates = members.map(({ peer }, rank) => ({ peer, cluster: 'eu', score: 0, rank, reason: '' }));
  const slots = [{ slot: task.slot, general, candidates }];
  const offered = distributionRecord(1, [], { eventId: event.id, subject: event.subject, slots });
  await write(HOME, { v: 1, type: 'event', at: 0, event }, offered);
  const start = (card = EU, attempt = 1) =>
    write(card, acceptedRecord(attempt, { ...task, general }), startedRecord(attempt, { ...task, attempt }));
  const send = async ({ self = EU, repository = 'acme/app', query = FILE as unknown, live = true } = {}) => {
    network.connect(self.peer, HOME.peer);
    const home = memberOf('home', { ...HOME, org: self.org, servesCode: ['**'] }, { live });
    const sources = new CodeSources({
      self,
      mesh: network.mesh(self.peer),
      runtime,
      roster: { members: () => [home] },
    });
    const reply = await sources.read({ ...task, repository, query }, SIGNAL);
    return 'text' in reply ? reply.text : reply.refusal;
  };
  const ask = async (options?: Parameters<typeof send>[0]) => {
    const reply = send(options);
    await runtime.advance(ASSIGNMENT_WAIT_MS);
    return reply;
  };
  return { task, runtime, write, start, send, ask, audited };
}

test('investigator / code server / a request that overtakes its assignment is served, and audited', async () => {
  const { runtime, start, send, audited } = await setUp();
  const reply = send();
  await runtime.advance(1_000);
  await start();
  await runtime.advance(1_000);
  assert.match(await reply, /<<<FILE \w+\n1: charge\(\);/);
  assert.partialDeepStrictEqual(audited, [
    { actionType: 'code-served', payload: { by: 'home', node: 'eu', repository: 'acme/app', query: FILE } },
  ]);
});

test('investigator / code server / serves only the node that runs the investigation, while it is open', async () => {
  const { task, write, start, ask } = await setUp();
  const us = cardOf('us');
  assert.match(await ask(), NOT_ASSIGNED);
  await start();
  assert.match(await ask({ self: us }), NOT_ASSIGNED);
  await start(us, 2);
  assert.match(await ask(), NOT_ASSIGNED);
  assert.match(await ask({ self: us }), /charge/);
  await write(us, doneRecord(2, { ...task, attempt: 2 }));
  assert.match(await ask({ self: us }), NOT_ASSIGNED);
});

test('investigator / code server / serves no other task, and no other org', async () => {
  for (const other of [await setUp(meshEvent()), await setUp(alertEvent([{}]), 'priority-general')]) {
    await other.start();
    assert.match(await other.ask(), /only to the investigation of a firing alert/);
  }
  const { start, ask } = await setUp();
  const partner = cardOf('partner', { org: 'globex' });
  await start(partner);
  assert.match(await ask({ self: partner }), /no node that serves it is reachable/);
});

test('investigator / code server / enforces its own list, and validates the call itself', async () => {
  const { start, ask, audited } = await setUp();
  await start();
  assert.match(await ask({ repository: 'globex/app' }), /"globex\/app" is not in alerts\.repositories of home/);
  assert.match(await ask({ query: { ...FILE, path: '../../other/contents/a.ts' } }), /does not support this call/);
  assert.deepEqual(
    audited.map((record) => record.type === 'action' && record.actionType),
    ['code-refused', 'code-refused'],
  );
});

test('investigator / code server / the calls of one investigation are limited', async () => {
  const { start, send } = await setUp();
  await start();
  for (let call = 0; call < MAX_SERVED_CALLS; call++) assert.match(await send(), /charge/);
  assert.match(await send(), /may read code 100 times/);
});

test('investigator / code server / one that is down is named', async () => {
  const { send } = await setUp();
  assert.match(await send({ live: false }), /code of acme\/app is unknown, because no node .* is reachable: home\./);
});
