import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RoutingService } from '../../../../operator/work/routing.ts';
import { hasCode, MeshError } from '../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { pullRequestEvent } from '../../../fakes/events.ts';
import { eventId, eventRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

/** A node with one event, which notes the events whose route it requests. */
async function nodeWithEvent(isOrchestrator = true, reachesOrchestrator = isOrchestrator) {
  const { replica: journal, disk: tables, runtime, peer } = await startedNode('node');
  await journal.append(eventRecord(1));
  const tested: MeshEvent[] = [];
  const routes = {
    test: async (event: MeshEvent) => {
      if (!reachesOrchestrator) throw new MeshError('not-found', { what: 'live orchestrator in', id: 'acme' });
      tested.push(event);
      return { kind: event.kind, subject: event.subject, rules: ['r'], strategy: 'broadcast', slots: [], waiting: [] };
    },
  };
  const routing = new RoutingService(
    { org: 'acme', roles: [isOrchestrator ? 'orchestrator' : 'aggregator'] },
    {
      journal,
      tables,
      runtime,
      queries: {
        findEvent: async (id) => (eventId(1).endsWith(id) ? eventId(1) : undefined),
        generals: () => [{ name: 'triage-general' }],
        peers: () => [{ peer, name: 'node' }],
      },
      routes,
      normalize: (name, id) =>
        name === 'pull_request' ? { status: 'event', event: { ...pullRequestEvent(), id } } : { status: 'not-ours' },
    },
  );
  const recorded = async () => (await tables.range('events')).length;
  return { routing, tested, recorded, peer };
}

const isNotFound = (error: unknown) => hasCode(error, 'not-found');

test('operator / routing / an event is tested by its id, as it is described, or as a payload of GitHub', async () => {
  const { routing, tested, recorded, peer } = await nodeWithEvent();
  const described = { ...pullRequestEvent(), id: eventId(2) };
  assert.deepEqual((await routing.test({ eventId: eventId(1) })).names, { [peer]: 'node' });
  await routing.test({ event: described });
  await routing.test({ event: 'pull_request', payload: { action: 'opened' } });
  assert.deepEqual([tested[0]?.id, tested[1]], [eventId(1), described]);
  assert.match(tested[2]?.id ?? '', /^api:/);
  assert.equal(await recorded(), 1, 'nothing was sent');
});

const UNKNOWN = [
  { id: 'an unknown event', request: { eventId: 'github:none' } },
  { id: 'a payload that is no event', request: { event: 'star', payload: {} } },
];
for (const { id, request } of UNKNOWN) {
  test(`operator / routing / ${id} is not found`, async () => {
    const { routing } = await nodeWithEvent();
    await assert.rejects(routing.test(request), isNotFound);
  });
}

const REPLAYS = [
  { id: 'makes a new event and tells its route', request: {}, isOrchestrator: true, events: 2, rules: ['r'] },
  { id: 'works on any node, without the route', request: {}, isOrchestrator: false, events: 2, rules: undefined },
  { id: 'dry, makes nothing', request: { dryRun: true }, isOrchestrator: true, events: 1, rules: ['r'] },
  {
    id: 'goes to one general by its short name',
    request: { to: 'triage' },
    isOrchestrator: true,
    events: 2,
    rules: ['r'],
  },
];
for (const { id, request, isOrchestrator, events, rules } of REPLAYS) {
  test(`operator / routing / a replay ${id}`, async () => {
    const { routing, recorded } = await nodeWithEvent(isOrchestrator);
    const view = await routing.replay({ id: 'event-1', ...request });
    assert.deepEqual([view.causationid, view.route?.rules, await recorded()], [eventId(1), rules, events]);
    assert.equal(view.eventId !== undefined, events === 2);
    assert.equal(view.to, 'to' in request ? 'triage-general' : undefined);
  });
}

test('operator / routing / a dry replay on another node shows the route of an orchestrator', async () => {
  const { routing, recorded } = await nodeWithEvent(false, true);
  const { route } = await routing.replay({ id: 'event-1', dryRun: true });
  assert.deepEqual([route?.rules, await recorded()], [['r'], 1]);
});

const REFUSED = [
  { id: 'of an unknown event', request: { id: 'none' }, isOrchestrator: true },
  { id: 'to an unknown general', request: { id: 'event-1', to: 'triaje' }, isOrchestrator: true },
  {
    id: 'that is dry, without an orchestrator',
    request: { id: 'event-1', dryRun: true },
    isOrchestrator: false,
  },
];
for (const { id, request, isOrchestrator } of REFUSED) {
  test(`operator / routing / a replay ${id} is refused, and nothing is recorded`, async () => {
    const { routing, recorded } = await nodeWithEvent(isOrchestrator);
    await assert.rejects(routing.replay(request), isNotFound);
    assert.equal(await recorded(), 1);
  });
}
