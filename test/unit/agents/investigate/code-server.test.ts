import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ASSIGNMENT_WAIT_MS } from '../../../../agents/investigate/code/assignment.ts';
import { MAX_ATTESTATION_AGE_MS, signRequest } from '../../../../agents/investigate/code/proof.ts';
import { CODE_READ_TIMEOUT_MS } from '../../../../agents/investigate/code/reader.ts';
import { CodeServer, MAX_SERVED_CALLS } from '../../../../agents/investigate/code/server.ts';
import { CodeSources } from '../../../../agents/investigate/code/sources.ts';
import { createQuestionEvent } from '../../../../operator/asking/ask.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { buildSlotId } from '../../../../protocols/ids.ts';
import { PROTOCOLS } from '../../../../protocols/names.ts';
import { GENERAL_QUESTION_TYPE, INTERNAL_QUESTION_TYPE } from '../../../../protocols/node-tools.ts';
import type { NodeCard } from '../../../../protocols/presence.ts';
import type { MeshRecord, NewRecord } from '../../../../protocols/records/record.ts';
import { decodeFrame, encodeFrame } from '../../../../protocols/wire/frames.ts';
import { SOURCE_TIMEOUT_MS, type SourceRequest } from '../../../../protocols/wire/source-frames.ts';
import { MAX_RELAYED_BYTES, MAX_RELAYED_CALLS, relayCodeRequests } from '../../../../roles/orchestrator/code-relay.ts';
import { requestOnce } from '../../../../roles/ports/mesh/request-reply.ts';
import type { Journal } from '../../../../roles/ports/store/journal.ts';
import { cardOf, epochNumber } from '../../../fakes/cards.ts';
import { meshEvent } from '../../../fakes/events.ts';
import { fakeIdentity } from '../../../fakes/fake-identity.ts';
import { FakeNetwork } from '../../../fakes/fake-mesh.ts';
import { memberOf } from '../../../fakes/members.ts';
import { type Placed, place, projected } from '../../../fakes/projected.ts';
import { acceptedRecord, distributionRecord, doneRecord, startedRecord } from '../../../fakes/records.ts';
import { liteRuntime } from '../../../fakes/runtime-lite.ts';
import { alertEvent } from '../../../support/alerting/alert-event.ts';
import { TRIAGE } from './alert-node.ts';
import { createReaderParts, HOME } from './code-parts.ts';

const SIGNAL = new AbortController().signal;
const EU = cardOf('eu');
const HUB = cardOf('hub', { roles: ['orchestrator'] });
const FILE = { kind: 'file', commit: 'c0ffee1', path: 'a.ts' };
const QUESTION = createQuestionEvent({ question: 'What else went out?' }, [], { org: 'acme', at: 0, unique: '1' });
const NOT_ASSIGNED = /no record that this investigation is open and runs on your node/;

/** Starts `home`, whose logs hold an event that is offered to `eu`. The callers believe that it serves everything. */
async function setUp(event: MeshEvent = alertEvent([{}]), general = TRIAGE) {
  const runtime = liteRuntime();
  const network = new FakeNetwork();
  const members = [memberOf('eu'), memberOf('us'), memberOf('partner', { org: 'globex' }), memberOf('hub', HUB)];
  const placed: Placed[] = [];
  const audited: NewRecord[] = [];
  const journal: Journal = {
    epoch: epochNumber(1),
    append: async (record) => ({ origin: HOME.peer, epoch: epochNumber(1), seq: audited.push(record) }),
    read: async ({ seq }) => placed[seq]?.decoded,
    onCommit: () => {},
  };
  const mesh = { mesh: network.mesh(HOME.peer), roster: { members: () => members } };
  const identity = fakeIdentity(HOME.peer);
  const parts = { ...createReaderParts(), ...mesh, identity, journal, tables: await projected([]), runtime };
  new CodeServer(Object.assign(parts, { listRepositories: async () => ['Acme/App', 'globex/app', 'acme/..'] }));
  const known = [...members, memberOf('home', HOME)];
  relayCodeRequests({ self: HUB, mesh: network.mesh(HUB.peer), runtime, roster: { members: () => known } });
  network.connect(HUB.peer, HOME.peer);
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
  const send = async ({
    self = EU,
    repository = 'acme/app',
    query = FILE as unknown,
    live = true,
    connected = true,
  } = {}) => {
    network.connect(self.peer, connected ? HOME.peer : HUB.peer);
    const home = memberOf('home', { ...HOME, org: self.org, servesCode: ['**', 'acme/*'] }, { live, connected });
    const sources = new CodeSources({
      self,
      identity: fakeIdentity(self.peer),
      mesh: network.mesh(self.peer),
      runtime,
      roster: { members: () => [home, memberOf('hub', { ...HUB, org: self.org })] },
    });
    const reply = await sources.read({ ...task, repository, query }, SIGNAL);
    return 'text' in reply ? reply.text : (reply.repositories?.join() ?? reply.refusal);
  };
  const ask = async (options?: Parameters<typeof send>[0]) => {
    const reply = send(options);
    await runtime.advance(ASSIGNMENT_WAIT_MS);
    return reply;
  };
  /** Sends a request to `home` as a relay would. Returns the reply, or undefined if the stream is closed. */
  const deliver = async (request: SourceRequest, { peer } = HUB) => {
    network.connect(peer, HOME.peer);
    const sender = { mesh: network.mesh(peer), runtime };
    const bytes = await requestOnce(sender, PROTOCOLS.source, HOME.peer, encodeFrame(request));
    return bytes && JSON.stringify(decodeFrame(bytes, HOME.peer).header);
  };
  return { network, members, deliver, task, runtime, write, start, send, ask, audited };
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

test('investigator / code server / serves an operator’s question, only to the node that answers it', async () => {
  const { start, ask } = await setUp(QUESTION);
  await start();
  for (const connected of [true, false]) assert.match(await ask({ connected }), /charge/);
  assert.match(await ask({ self: cardOf('us') }), NOT_ASSIGNED);
});

test('investigator / code server / serves no other task, and no other org (T11)', async () => {
  const lent = {
    ...QUESTION,
    data: { ...QUESTION.data, lentTo: { org: 'globex', general: TRIAGE, task: 't', rule: 'r', event: 'e' } },
  };
  const asked = [GENERAL_QUESTION_TYPE, INTERNAL_QUESTION_TYPE].map((type) => ({ ...QUESTION, type }));
  const others = await Array.fromAsync([meshEvent(), lent, ...asked], (event) => setUp(event));
  for (const other of [
    ...others,
    await setUp(alertEvent([{}]), 'priority-general'),
    await setUp(QUESTION, 'security-general'),
  ]) {
    await other.start();
    assert.match(await other.ask(), /only to the triage general, for a firing alert or an operator's question/);
  }
  const { start, ask } = await setUp();
  const partner = cardOf('partner', { org: 'globex' });
  await start(partner);
  assert.match(await ask({ self: partner }), /no node that serves it is reachable/);
});

test('investigator / code server / enforces its own list, and validates the call itself (T11)', async () => {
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

test('investigator / code relay / the server treats a relayed call as that of its caller', async () => {
  const { start, ask, audited } = await setUp();
  await start();
  assert.match(await ask({ connected: false }), /charge/);
  assert.partialDeepStrictEqual(audited, [{ actionType: 'code-served', payload: { node: 'eu' } }]);
  assert.match(await ask({ connected: false, self: cardOf('us') }), NOT_ASSIGNED);
  assert.match(await ask({ connected: false, repository: 'globex/app' }), /not in alerts\.repositories of home/);
});

test('investigator / code relay / a partner, or a node that the server has dropped, gets nothing', async () => {
  const { members, start, ask, audited } = await setUp();
  await start();
  members.shift();
  assert.match(await ask({ connected: false }), /is reachable: home/);
  const partner = cardOf('partner', { org: 'globex' });
  await start(partner, 2);
  assert.match(await ask({ connected: false, self: partner }), /is reachable: home/);
  assert.deepEqual(audited, []);
});

test('investigator / code relay / a proof holds for one request, relay, server and time', async () => {
  const { task, runtime, start, deliver } = await setUp();
  await start();
  const request = { ...task, repository: 'acme/app', query: FILE };
  const route = { relay: HUB.peer, server: HOME.peer, at: runtime.wall() };
  const signed = signRequest(request, route, fakeIdentity(EU.peer));
  assert.match((await deliver(signed)) ?? '', /charge/);
  assert.equal(await deliver({ ...signed, repository: 'acme/other' }), undefined);
  assert.equal(await deliver({ ...signed, query: { ...FILE, path: 'b.ts' } }), undefined);
  assert.equal(await deliver(signed, cardOf('us')), undefined);
  assert.equal(await deliver(signRequest(request, { ...route, server: HUB.peer }, fakeIdentity(EU.peer))), undefined);
  assert.equal(await deliver(signRequest(request, route, { ...fakeIdentity(HUB.peer), peer: EU.peer })), undefined);
  await runtime.advance(MAX_ATTESTATION_AGE_MS + 1);
  assert.match((await deliver(signed)) ?? '', /clocks of eu and home differ .* must synchronise/);
});

test('investigator / code relay / size and concurrency are limited, and each failure names its fix', async () => {
  const { network, runtime, start, send } = await setUp();
  const relayed = { connected: false };
  assert.match(await send({ ...relayed, query: 'x'.repeat(MAX_RELAYED_BYTES) }), /too long\. Shorten/);
  const waiting = Array.from({ length: MAX_RELAYED_CALLS }, () => send(relayed));
  assert.match(await send(relayed), /hub already relays 32 calls\. Try again/);
  await start();
  await runtime.advance(1_000);
  for (const reply of [...waiting, send(relayed)]) assert.match(await reply, /charge/);
  network.cut(HUB.peer, HOME.peer);
  assert.match(await send(relayed), /mindmesh peers.* both are connected to an orchestrator/);
});

test('investigator / code relay / callers and relays outwait the server, whose refusal says more', () => {
  assert.ok(SOURCE_TIMEOUT_MS > ASSIGNMENT_WAIT_MS + CODE_READ_TIMEOUT_MS);
});

test('investigator / code server / names the repositories of its own patterns, only to an investigation', async () => {
  const { start, ask, audited } = await setUp();
  const request = { repository: 'acme/*', query: {} };
  assert.match(await ask(request), NOT_ASSIGNED);
  await start();
  for (const connected of [true, false]) assert.equal(await ask({ ...request, connected }), 'acme/app');
  assert.partialDeepStrictEqual(audited, [{ actionType: 'code-served', payload: { repository: 'acme/*' } }]);
  assert.doesNotMatch(await ask({ ...request, repository: '**' }), /\/app/);
});
