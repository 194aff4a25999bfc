import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PLAIN } from '../../../../daemon/commands/cli/output/paint.ts';
import { orderedRendering } from '../../../../daemon/commands/cli/views/sessions.ts';
import { Approvals } from '../../../../operator/people/approvals.ts';
import { Conversations } from '../../../../operator/people/conversations.ts';
import { SessionService } from '../../../../operator/people/sessions.ts';
import { hasCode } from '../../../../protocols/errors.ts';
import { buildSlotId } from '../../../../protocols/ids.ts';
import { borrowedName } from '../../../../protocols/orgs/lent-work.ts';
import type { NodeCard } from '../../../../protocols/presence.ts';
import type { NewRecord } from '../../../../protocols/records/record.ts';
import type { Journal } from '../../../../roles/ports/store/journal.ts';
import type { Tables } from '../../../../roles/ports/store/tables.ts';
import { approvalAskedRecord, approvalRecord, conversationRecord } from '../../../fakes/agent-records.ts';
import { cardOf } from '../../../fakes/cards.ts';
import { ADDRESSES } from '../../../fakes/platform.ts';
import {
  AT,
  acceptedRecord,
  cardRecord,
  distributionRecord,
  eventId,
  eventRecord,
  SLOT,
  sessionRecord,
  settledRecord,
  startedRecord,
} from '../../../fakes/records.ts';
import { type ReplicaNode, startedNode } from '../../../fakes/replica-node.ts';

const ISSUE = 'acme/app#7';
const [A, B] = ['a'.repeat(64), 'b'.repeat(64)];

async function nodeWith(...records: readonly NewRecord[]): Promise<ReplicaNode> {
  const node = await startedNode('a');
  for (const record of records) await node.replica.append(record);
  return node;
}

const withModel = (card?: Partial<NodeCard>) =>
  cardRecord('a', { at: AT + 1, card: { ...cardOf('a'), models: ['openai/gpt'], ...card } });

/** An event whose one slot this very node has accepted and begun. */
const atWork = (node: ReplicaNode) => [
  withModel(),
  eventRecord(1),
  distributionRecord(1, [node.peer]),
  acceptedRecord(1),
  startedRecord(1),
];

async function desk(...records: readonly NewRecord[]) {
  const node = await nodeWith();
  for (const record of [...atWork(node), ...records]) await node.replica.append(record);
  return { node, sessions: createSessions(node) };
}

function createSessions({ replica: journal, disk: tables, runtime }: ReplicaNode): SessionService {
  const findEvent = async (id: string) => (eventId(1).endsWith(id) ? eventId(1) : undefined);
  return new SessionService({ journal, tables, runtime, findEvent });
}

test('operator / sessions / what a general has in hand is listed with its checkpoint', async () => {
  const { node, sessions } = await desk(sessionRecord(1, { step: 'act', turn: 3 }));
  const [line, ...more] = (await sessions.list({ limit: 10 })).items;
  assert.deepEqual(more, []);
  assert.deepEqual([line?.state, line?.step, line?.turn, line?.node, line?.said], ['running', 'act', 3, node.peer, 0]);
  assert.deepEqual((await sessions.list({ limit: 10, general: 'other-general' })).items, []);
});

test('operator / sessions / a pause and a word to the agent are seen, and found by the id of the session', async () => {
  const { sessions } = await desk(sessionRecord(1));
  const ordered = await sessions.order({ id: 'event-1', order: 'pause', by: 'ada' });
  assert.deepEqual(ordered, { order: 'pause', eventId: eventId(1), slots: [SLOT] });
  await sessions.order({ id: 'ses-1', order: 'steer', text: 'mind the cache' });
  const view = await sessions.show({ id: 'ses-1' });
  assert.deepEqual([view.state, view.by], ['paused', 'ada']);
  assert.deepEqual(
    view.words.map(({ by, text }) => [by, text]),
    [['operator', 'mind the cache']],
  );
});

test('operator / sessions / what is cancelled is given up at once and listed nowhere', async () => {
  const { node, sessions } = await desk();
  await sessions.order({ id: 'event-1', slot: SLOT, order: 'cancel', by: 'ada' });
  const [letter] = node.disk.rows('dead').map(([, row]) => Object(row));
  assert.deepEqual([letter.letter.reason, letter.dropped], ['cancelled by ada', 0]);
  assert.deepEqual((await sessions.list({ limit: 10 })).items, []);
  const again = sessions.order({ id: 'event-1', order: 'resume' });
  await assert.rejects(again, (error) => hasCode(error, 'not-found'), 'it has ended');
});

const DEAF: readonly {
  readonly problem: RegExp;
  readonly general?: string;
  readonly card?: Partial<NodeCard>;
  readonly step?: string;
}[] = [
  { problem: /the partner globex does this task/, general: borrowedName('security-general', 'globex') },
  {
    problem: /a service does this task/,
    card: { generals: [{ name: SLOT, capacity: 1, concurrency: 1, specialisations: [], endpoint: 'linter' }] },
  },
  { problem: /fixed rules do this task/, card: { models: [] } },
  { problem: /has already given its final answer/, step: 'publish' },
  { problem: /may still go to a coding agent/, general: 'developer-general', card: { requestsRuns: true } },
];

async function deskOf({ general = SLOT, card, step }: Omit<(typeof DEAF)[number], 'problem'>) {
  const node = await nodeWith(eventRecord(1));
  const slot = buildSlotId(general);
  const { slots, ...decision } = distributionRecord(1, [node.peer]);
  for (const record of [
    withModel(card),
    { ...decision, slots: slots.map((plan) => ({ ...plan, slot, general })) },
    acceptedRecord(1, { slot }),
    ...(step === undefined ? [] : [sessionRecord(1, { slot, step })]),
  ])
    await node.replica.append(record);
  return createSessions(node);
}

for (const { problem, ...task } of DEAF) {
  test(`operator / sessions / a message is refused, and not stored: ${problem.source}`, async () => {
    const sessions = await deskOf(task);
    await assert.rejects(sessions.order({ id: 'event-1', order: 'steer', text: 'Hurry.' }), problem);
    const { words, actions = [] } = await sessions.show({ id: 'event-1' });
    const working = actions.filter(({ refusal }) => refusal === undefined).map(({ order }) => order);
    assert.deepEqual([words, working], [[], ['pause', 'cancel']]);
  });
}

test('operator / sessions / a developer that does the work itself takes messages', async () => {
  for (const task of [{}, { card: { requestsRuns: true }, step: 'plan' }] as const) {
    const sessions = await deskOf({ general: 'developer-general', ...task });
    await sessions.order({ id: 'event-1', order: 'steer', text: 'Hurry.' });
    assert.equal((await sessions.show({ id: 'event-1' })).said, 1);
  }
});

test('operator / sessions / an order to an event names the sessions on which it has no effect', async () => {
  const { node, sessions } = await desk();
  const other = buildSlotId('triage-general');
  const { slots, ...decision } = distributionRecord(1, [node.peer], { revision: 1 });
  await node.replica.append({ ...decision, slots: [...slots, { slot: other, general: other, candidates: [] }] });
  await sessions.order({ id: 'event-1', slot: SLOT, order: 'pause' });
  const result = await sessions.order({ id: 'event-1', order: 'resume' });
  const printed = orderedRendering.table(result, { paint: PLAIN, width: 80, wide: false, now: AT });
  assert.match(
    printed,
    /^security-general of .*: resumed\ntriage-general of .*: skipped, because the task is not paused/,
  );
});

test('operator / sessions / what is not there is not found', async () => {
  const { sessions } = await desk();
  for (const query of [{ id: 'nothing' }, { id: 'event-1', slot: 'other-general' }]) {
    await assert.rejects(sessions.show(query), (error) => hasCode(error, 'not-found'));
  }
});

async function approvals(...records: readonly NewRecord[]) {
  const node = await nodeWith(...records);
  const { replica: journal, disk: tables, runtime } = node;
  const isWanted = (repository: string) => repository === 'acme/app';
  return { node, desk: new Approvals({ journal, tables, runtime, isWanted, org: 'acme', addresses: ADDRESSES }) };
}

test('operator / approvals / an issue that is ready waits, and what an agent asked for as long as its event is open', async () => {
  const records = [
    eventRecord(1),
    eventRecord(2),
    approvalAskedRecord(1, { textHash: B, what: 'merge it' }),
    approvalAskedRecord(2, { textHash: 'c'.repeat(64) }),
    conversationRecord(2, { status: 'ready_for_dev', textHash: A }),
    conversationRecord(1, { conversationId: 'acme/other#1', repoFullName: 'acme/other', status: 'ready_for_dev' }),
    conversationRecord(1, { conversationId: 'acme/app#8', status: 'needs_clarification' }),
    settledRecord(2),
  ];
  const { desk: open } = await approvals(...records);
  assert.deepEqual(
    (await open.list({ limit: 10 })).items.map(({ subject, textHash, what }) => [subject, textHash[0], what]),
    [
      [ISSUE, 'b', 'merge it'],
      [ISSUE, 'a', 'development of issue #7'],
    ],
  );
});

test('operator / approvals / a text that is analysed from this moment on is not shown as ready', async () => {
  const node = await nodeWith(conversationRecord(1, { status: 'ready_for_dev', textHash: A }));
  const { replica: journal, disk, runtime } = node;
  const analysed = conversationRecord(1, { at: AT + 9, status: 'analyzing', textHash: B });
  const tables: Tables = {
    get: (table, key) => disk.get(table, key),
    range: async (table, range) => {
      const rows = await disk.range(table, range);
      if (table === 'conversations_status') await journal.append(analysed);
      return rows;
    },
  };
  const desk = new Approvals({ journal, tables, runtime, isWanted: () => true, org: 'acme', addresses: ADDRESSES });
  assert.deepEqual((await desk.list({ limit: 10 })).items, []);
});

test('operator / approvals / an approval begins the development also where a comment comes in the same moment', async () => {
  const node = await nodeWith(conversationRecord(1, { status: 'ready_for_dev', textHash: A }));
  const { replica, disk: tables, runtime } = node;
  const written: NewRecord[] = [];
  const journal: Journal = {
    epoch: replica.epoch,
    onCommit: (listener) => replica.onCommit(listener),
    read: (position) => replica.read(position),
    append: async (record) => {
      written.push(record);
      const commented = conversationRecord(1, { at: AT + 9, status: 'analyzing', textHash: A });
      if (record.type === 'approval') await replica.append(commented);
      return replica.append(record);
    },
  };
  const desk = new Approvals({ journal, tables, runtime, isWanted: () => true, org: 'acme', addresses: ADDRESSES });
  await desk.decide({ subject: ISSUE, verdict: 'approved' });
  const told = written.find((record) => record.type === 'event');
  assert.deepEqual(told?.event.data.issue?.labels, ['ready-for-dev']);
});

test('operator / approvals / a request shows its text after its event is forgotten', async () => {
  const ready = { status: 'ready_for_dev', textHash: A, analysis: { refined_description: 'A tenth off.' } } as const;
  const {
    replica: journal,
    disk: tables,
    runtime,
  } = await nodeWith(conversationRecord(1, { ...ready, text: 'Discount' }));
  const desk = new Approvals({ journal, tables, runtime, isWanted: () => true, org: 'acme', addresses: ADDRESSES });
  const [line] = (await desk.list({ limit: 10 })).items;
  assert.equal(line?.text, 'Discount\n\nThe product owner’s interpretation: A tenth off.');
});

test('operator / approvals / an answer holds for one text, and may be taken back', async () => {
  const asked = [eventRecord(1), approvalAskedRecord(1, { textHash: A })];
  const { node, desk: open } = await approvals(...asked);
  assert.equal((await open.decide({ subject: 'ACME/app#7', verdict: 'approved', by: 'ada' })).state, 'approved');
  assert.deepEqual((await open.list({ limit: 10 })).items, []);
  await node.runtime.advance(1);
  await open.decide({ subject: ISSUE, hash: A.slice(0, 7), verdict: 'denied', reason: 'not now' });
  const [line] = (await open.list({ limit: 10, all: true })).items;
  assert.deepEqual([line?.state, line?.reason, line?.by], ['denied', 'not now', 'operator']);
});

const UNCLEAR: readonly { id: string; request: { subject: string; hash?: string }; code: 'usage' | 'not-found' }[] = [
  { id: 'two texts wait', request: { subject: ISSUE }, code: 'usage' },
  { id: 'six digits', request: { subject: ISSUE, hash: 'aaaaaa' }, code: 'usage' },
  { id: 'no hash', request: { subject: ISSUE, hash: 'main' }, code: 'usage' },
  { id: 'another text', request: { subject: ISSUE, hash: 'ccccccc' }, code: 'not-found' },
  { id: 'another issue', request: { subject: 'acme/app#8' }, code: 'not-found' },
];
for (const { id, request, code } of UNCLEAR) {
  test(`operator / approvals / nothing is approved where it is not clear what: ${id}`, async () => {
    const asked = [A, B].map((textHash, i) => approvalAskedRecord(i + 1, { textHash, at: AT + i }));
    const { node, desk: open } = await approvals(eventRecord(1), eventRecord(2), ...asked);
    await assert.rejects(open.decide({ ...request, verdict: 'approved' }), (error) => hasCode(error, code));
    assert.equal(node.disk.rows('approvals').length, 0);
  });
}

test('operator / approvals / a word that nobody asked for is listed with all', async () => {
  const { desk: open } = await approvals(approvalRecord(1));
  assert.deepEqual((await open.list({ limit: 10 })).items, []);
  const [line] = (await open.list({ limit: 10, all: true })).items;
  assert.deepEqual([line?.subject, line?.state], [ISSUE, 'approved']);
});

test('operator / conversations / are listed by state and repository, and each change is told once, as it counts', async () => {
  const node = await nodeWith(
    conversationRecord(1, { at: AT + 5 }),
    conversationRecord(1, { conversationId: 'acme/web#1', repoFullName: 'acme/web' }),
  );
  const talks = new Conversations({ journal: node.replica, tables: node.disk });
  const told: string[] = [];
  const end = talks.onChange(({ id, status }) => told.push(`${id} ${status}`));
  await node.replica.append(conversationRecord(2, { at: AT + 9, status: 'ready_for_dev' }));
  await node.replica.append(conversationRecord(3, { at: AT + 7, status: 'needs_clarification' }));
  end();
  await node.replica.append(conversationRecord(4, { at: AT + 11, status: 'completed' }));
  assert.deepEqual(told, [`${ISSUE} ready_for_dev`]);
  const ids = async (query: object) => (await talks.list({ limit: 10, ...query })).items.map(({ id }) => id);
  assert.deepEqual(await ids({}), [ISSUE, 'acme/web#1']);
  assert.deepEqual(await ids({ status: 'completed' }), [ISSUE]);
  assert.deepEqual(await ids({ repository: 'acme/web' }), ['acme/web#1']);
  assert.deepEqual(await ids({ status: 'ready_for_dev' }), []);
  const [line] = (await talks.list({ limit: 1 })).items;
  assert.deepEqual([line?.updatedAt, line?.textHash, line?.issueNumber], [AT + 11, A, 7]);
});
