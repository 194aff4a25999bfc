import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { createIncidentsApi } from '../../../../operator/incidents/incidents.ts';
import { EventIdSchema } from '../../../../protocols/ids.ts';
import { DAY_MS, MINUTE_MS } from '../../../../protocols/time.ts';
import type { Journal } from '../../../../roles/ports/store/journal.ts';
import type { Tables } from '../../../../roles/ports/store/tables.ts';
import { Retention } from '../../../../roles/replica/retention/retention.ts';
import { type ReplicaNode, startedNode } from '../../../fakes/replica-node.ts';
import { StoredIncidents } from '../../../support/alerting/stored-incidents.ts';
import { openSummaries } from '../../../support/summaries.ts';

async function storeWeek(events: number) {
  const node = await startedNode('a');
  const stored = new StoredIncidents(node.peer);
  const ids = stored.addWeek(events, node.runtime.wall());
  await Promise.all(stored.records.map((record) => node.replica.append(record)));
  return { node, ids };
}

/** Returns the API without any cached result, and counts the rows and records that it reads. */
function openApi({ replica, runtime, card }: ReplicaNode) {
  const counter = { reads: 0 };
  const count = <T>(value: T, reads = 1): T => {
    counter.reads += reads;
    return value;
  };
  const tables: Tables = {
    get: (...args) => count(replica.tables.get(...args)),
    watch: (...args) => replica.tables.watch?.(...args) ?? { hasChanged: true },
    range: (...args) => replica.tables.range(...args).then((rows) => count(rows, 1 + rows.length)),
  };
  const journal = { read: (position) => count(replica.read(position)) } satisfies Partial<Journal> as Journal;
  const api = createIncidentsApi(card, {
    ...openSummaries(replica),
    tables,
    journal,
    runtime,
    roster: { members: () => [] },
    nameOf: String,
    findOfflineHolder: () => undefined,
    findEvent: async (id) => EventIdSchema.parse(id),
  });
  return { api, counter };
}

describe('incidents among other events', async () => {
  const stores = await Promise.all([100, 500].map(storeWeek));
  type Request = (api: ReturnType<typeof openApi>['api'], ids: (typeof stores)[number]['ids']) => Promise<unknown>;
  const REQUESTS: Readonly<Record<string, Request>> = {
    'the list': async (api) => assert.equal((await api.incidents({ limit: 50 })).items.length, 5),
    'the list with ended ones': async (api) => assert.ok((await api.incidents({ all: true, limit: 10 })).next),
    'an open one': async (api, { open }) => assert.equal((await api.incident({ id: open })).firing, 3),
    'an ended one': async (api, { ended }) => assert.ok((await api.incident({ id: ended })).ending?.diagnosis),
    // Its ending counts the merges, which takes one small row for each.
    'one that has lasted through all others': async (api, { long }) =>
      assert.equal((await api.incident({ id: long })).ending?.changes.length, 8),
  };
  for (const [name, request] of Object.entries(REQUESTS)) {
    test(`${name} takes hardly more reads with five times the events`, async () => {
      const [small = 0, large = 0] = await Array.fromAsync(stores, async ({ node, ids }) => {
        const { api, counter } = openApi(node);
        await request(api, ids);
        return counter.reads;
      });
      assert.ok(large <= 1.5 * small, `${large} reads against ${small}`);
    });
  }

  test('the pages of the list have each incident once, the open ones first', async () => {
    const { api } = openApi(stores[0]?.node ?? assert.fail());
    const { items: whole } = await api.incidents({ all: true, limit: 1_000 });
    const paged = [];
    for (let page = await api.incidents({ all: true, limit: 3 }); ;) {
      paged.push(...page.items);
      if (page.next === undefined) break;
      page = await api.incidents({ all: true, limit: 3, cursor: page.next });
    }
    assert.deepEqual(paged, whole);
    assert.deepEqual(
      whole.map(({ state }) => state),
      [...Array(5).fill('firing'), ...Array(22).fill('resolved')],
    );
  });

  test('a repeated list reads little, and still follows new records and the time', async () => {
    const node = await startedNode('a');
    const { api, counter } = openApi(node);
    const stored = new StoredIncidents(node.peer);
    const at = node.runtime.wall() - MINUTE_MS;
    stored.add({ name: 'Standing', at, groups: 2 });
    stored.add({ name: 'Brief', at, endedAt: at + 1 });
    const list = async () =>
      (await api.incidents({ all: true, limit: 50 })).items
        .map(({ title, state, total, diagnosis }) => `${title} ${state} ${total} ${diagnosis !== undefined}`)
        .sort();
    const seen = new Set<string>();
    for (const record of stored.records) {
      await node.replica.append(record);
      for (const line of await list()) seen.add(line);
    }
    assert.ok(
      ['Standing firing 1 false', 'Standing firing 1 true', 'Brief firing 1 true'].every((line) => seen.has(line)),
    );
    counter.reads = 0;
    assert.deepEqual(await list(), ['Brief resolved 1 true', 'Standing firing 2 true']);
    assert.ok(counter.reads < 30, `${counter.reads} reads`);
    await node.runtime.advance(2 * DAY_MS);
    assert.deepEqual(await list(), ['Brief resolved 1 true', 'Standing unreported 2 true']);
  });

  test('the rows of their lists expire with the events', async () => {
    const { node } = await storeWeek(20);
    const { replica, disk, runtime, meter, peer: self } = node;
    const countRows = () =>
      (['event_lists', 'listed_events', 'firing_groups'] as const).map((table) => disk.rows(table).length);
    assert.ok(countRows().every((rows) => rows > 0));
    await runtime.advance(100 * DAY_MS);
    const parts = { replica, disk, tables: disk, runtime, meter, lowestOf: () => Number.POSITIVE_INFINITY };
    await new Retention({ keepMs: 7 * DAY_MS, self }, parts).sweep();
    assert.deepEqual(countRows(), [0, 0, 0]);
  });
});
