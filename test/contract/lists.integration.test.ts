import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client';
import type { Endpoint } from '../../protocols/api/endpoint.ts';
import { OPERATOR_API } from '../../protocols/api/operator-api.ts';
import { NEXT_CURSOR } from '../../protocols/api/page.ts';
import { buildSlotId } from '../../protocols/ids.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { actionRecord, approvalAskedRecord, conversationRecord, lessonRecord } from '../fakes/agent-records.ts';
import { pullRequestEvent } from '../fakes/events.ts';
import {
  AT,
  deadRecord,
  distributionRecord,
  effectRecord,
  eventId,
  eventRecord,
  runRequestedRecord,
  settledRecord,
  startedRecord,
} from '../fakes/records.ts';
import { type ReplicaNode, startedNode } from '../fakes/replica-node.ts';
import { StoredIncidents } from '../support/alerting/stored-incidents.ts';
import { BEARER } from '../support/http-servers.ts';
import { serveLists } from '../support/served-lists.ts';

const SLOTS = ['security-general', 'docs-general', 'triage-general'].map((general) => buildSlotId(general));

/** An event with two running tasks and a dead one, and a row in every list. All times are equal. */
function recordsOf(number: number, { peer }: ReplicaNode): MeshRecord[] {
  const [at, subject] = [AT, `acme/app#${number}`];
  const plans = distributionRecord(number, [peer]).slots;
  const slots = SLOTS.flatMap((slot) => plans.map((plan) => ({ ...plan, slot })));
  const review = { base: 'main', head: 'b'.repeat(40), generals: ['triage-general'] };
  return [
    eventRecord(number, { at }, { subject, data: pullRequestEvent({ number }).data }),
    distributionRecord(number, [peer], { at, slots, subject, review }),
    ...SLOTS.map((slot, i) => (i === 2 ? deadRecord : startedRecord)(number, { at, slot })),
    actionRecord(number, { at }),
    effectRecord(number, { at }),
    runRequestedRecord(number, { at }),
    approvalAskedRecord(number, { at, subject }),
    conversationRecord(number, { at, conversationId: subject }),
    lessonRecord({ id: String(number).padStart(8, '0') }),
  ];
}

async function served(t: TestContext) {
  const node = await startedNode('a');
  await Promise.all([1, 2, 3, 4, 5, 6].flatMap((n) => recordsOf(n, node)).map((record) => node.replica.append(record)));
  return { node, ...(await serveLists(t, node)) };
}

const sorted = (items: readonly unknown[]) => items.map((item) => JSON.stringify(item)).sort();

test('lists / http / every list with a limit is read whole by its links, and the last page has none', async (t) => {
  const { url, node } = await served(t);
  const incidents = new StoredIncidents(node.peer);
  for (const name of 'ABCDEF') incidents.add({ name, at: AT });
  await Promise.all(incidents.records.map((record) => node.replica.append(record)));
  const endpoints: readonly Endpoint[] = Object.values(OPERATOR_API);
  const limited = endpoints.filter(
    ({ method, request }) => method === 'GET' && 'limit' in Object(Object(request).shape),
  );
  assert.equal(limited.length, 13);
  for (const { path } of limited) {
    const whole = await fetch(url + path, { headers: BEARER });
    assert.equal(whole.headers.get(NEXT_CURSOR), null, path);
    const pages: unknown[][] = [];
    for (let next: string | undefined = '?limit=3'; next !== undefined;) {
      const page: Response = await fetch(new URL(next, url + path), { headers: BEARER });
      pages.push((await page.json()) as unknown[]);
      next = /^<(.+)>; rel="next"$/.exec(page.headers.get('link') ?? '')?.[1];
      assert.equal(page.headers.get(NEXT_CURSOR), new URLSearchParams(next).get('cursor'), path);
    }
    assert.ok(pages.length >= 2 && pages.every(({ length }) => length === 3), path);
    assert.deepEqual(sorted(pages.flat()), sorted((await whole.json()) as unknown[]), path);
  }
});

test('lists / cli / a list that is cut says so beside its output, with the cursor that continues it', async (t) => {
  const { cli } = await served(t);
  for (const command of [
    'events',
    'tasks',
    'dlq ls',
    'sessions ls',
    'approvals ls',
    'runs',
    'effects',
    'audit --since 9999d',
  ]) {
    const list = (...more: string[]) => cli(...command.split(' '), '-o', 'json', ...more);
    const [whole, first] = [await list(), await list('-n', '5')];
    const cursor = /^Showing the first 5 results\..* --cursor (\S+)\n$/.exec(first.err)?.[1] ?? '';
    const rest = await list('--cursor', cursor);
    assert.deepEqual([whole.err, rest.err, first.code], ['', '', 0], command);
    assert.deepEqual(
      sorted([...JSON.parse(first.out), ...JSON.parse(rest.out)]),
      sorted(JSON.parse(whole.out)),
      command,
    );
  }
});

test('lists / a cursor holds when its own item has left the list and others have come', async (t) => {
  const { cli, node } = await served(t);
  const cursor = (await cli('tasks', '-n', '4')).err.trim().split(' ').at(-1) ?? '';
  for (const record of [settledRecord(1), settledRecord(2), ...recordsOf(7, node)]) await node.replica.append(record);
  const rest: { eventId: string }[] = JSON.parse((await cli('tasks', '--cursor', cursor, '-o', 'json')).out);
  assert.deepEqual([...new Set(rest.map((task) => task.eventId))], [3, 4, 5, 6, 7].map(eventId));
});

test('lists / a cursor of another list, or half of one, is refused', async (t) => {
  const { cli } = await served(t);
  const cursor = (await cli('events', '-n', '1')).err.trim().split(' ').at(-1) ?? '';
  for (const argv of [
    ['tasks', '--cursor', cursor],
    ['events', '--cursor', cursor.slice(0, -4)],
  ]) {
    const { code, out, err } = await cli(...argv);
    assert.deepEqual([code, out], [2, '']);
    assert.match(err, /does not belong to the list of \w+\nfix: Copy the whole cursor/);
  }
});

test('lists / mcp / a tool says that there is more, and takes the cursor', async (t) => {
  const { url } = await served(t);
  const client = new Client({ name: 'pm-agent', version: '1.0.0' });
  await client.connect(new StreamableHTTPClientTransport(new URL(`${url}/mcp`), { requestInit: { headers: BEARER } }));
  t.after(() => client.close());
  for (const name of ['events', 'runs', 'approvals']) {
    const call = async (given: Record<string, unknown>) =>
      ((await client.callTool({ name, arguments: given })).content as { text: string }[]).map(({ text }) => text);
    const [first = '', more = ''] = await call({ limit: 4 });
    const [rest = '', ...others] = await call({ limit: 4, cursor: more.split(' ').at(-1) });
    assert.deepEqual([JSON.parse(first).length, JSON.parse(rest).length, others], [4, 2, []], name);
  }
});
