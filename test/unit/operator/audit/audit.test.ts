import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listAuditLines } from '../../../../operator/audit/audit.ts';
import { recordOperatorAction } from '../../../../operator/people/operator-actions.ts';
import { buildSlotId } from '../../../../protocols/ids.ts';
import { actionRecord } from '../../../fakes/agent-records.ts';
import { AT, eventId, eventRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

const DAY = 86_400_000;
const PO = buildSlotId('product-owner-general');
const OTHER = buildSlotId('security-general', 'prod-us');

const QUESTIONS: readonly { id: string; ask: Partial<Parameters<typeof listAuditLines>[0]>; are: readonly string[] }[] =
  [
    { id: 'the last day, the newest last', ask: {}, are: ['act-2', 'act-3', 'act-4'] },
    { id: 'the newest two', ask: { limit: 2 }, are: ['act-3', 'act-4'] },
    { id: 'longer ago', ask: { since: 0 }, are: ['act-1', 'act-2', 'act-3', 'act-4'] },
    { id: 'of one general', ask: { general: 'security-general' }, are: ['act-4'] },
    { id: 'about one subject', ask: { subject: 'acme/app#8' }, are: ['act-3'] },
    { id: 'about nothing that is here', ask: { subject: 'acme/app#99' }, are: [] },
  ];
for (const { id, ask, are } of QUESTIONS) {
  test(`operator / audit / ${id}`, async () => {
    const node = await startedNode('a');
    const records = [
      actionRecord(1, { at: AT, slot: PO }),
      actionRecord(2, { at: AT + 2 * DAY, slot: PO }),
      actionRecord(3, { at: AT + 2 * DAY + 1, slot: PO, conversationId: 'acme/app#8' }),
      actionRecord(4, { at: AT + 2 * DAY + 2, slot: OTHER, agentType: 'security-general' }),
    ];
    for (const record of records) await node.replica.append(record);
    const lines = (await listAuditLines({ limit: 10, now: AT + 2 * DAY + 5, ...ask }, node.disk)).items;
    assert.deepEqual(
      lines.map((line) => line.id),
      are,
    );
  });
}

test('operator / audit / a line says who did what, for whom, and whose act led there', async () => {
  const node = await startedNode('a');
  await node.replica.append(actionRecord(1, { slot: PO }));
  const [line] = (await listAuditLines({ limit: 1, now: AT }, node.disk)).items;
  assert.deepEqual(line, {
    id: 'act-1',
    at: AT + 1,
    general: 'product-owner-general',
    action: 'analysed',
    subject: 'acme/app#7',
    actor: 'ada',
    eventId: eventId(1),
    slot: PO,
    payload: { questions: 2 },
  });
});

test('operator / audit / what a person did to an event stands beside the actions of agents, with the name', async () => {
  const { replica: journal, disk: tables, runtime } = await nodeWithEvent();
  const act = { name: 'orderSession', by: 'ada, by token ci', request: { id: '1', order: 'pause', by: 'ada' } };
  const parts = { journal, tables, runtime };
  await recordOperatorAction({ ...act, answer: { eventId: eventId(1), slots: [] } }, parts);
  // These are about no event: the log of the node has them.
  await recordOperatorAction({ ...act, name: 'createToken', answer: { name: 'ci' } }, parts);
  const lines = (await listAuditLines({ limit: 10, now: runtime.wall() + 1, since: 0 }, tables)).items;
  assert.equal(lines.length, 1);
  assert.partialDeepStrictEqual(lines[0], {
    general: 'people',
    action: 'order-session',
    subject: 'acme/app#7',
    actor: 'ada, by token ci',
    payload: { id: '1', order: 'pause' },
  });
});

test('operator / audit / neither the task of a run nor a request that is too long is repeated', async () => {
  const { replica: journal, disk: tables, runtime } = await nodeWithEvent();
  const parts = { journal, tables, runtime };
  const requests = [{ task: { env: { PIN: '1234' } }, by: 'ada' }, { text: 'x'.repeat(20_000) }];
  for (const request of requests) {
    await recordOperatorAction({ name: 'wantRun', by: 'ada', request, answer: { eventId: eventId(1) } }, parts);
  }
  const lines = (await listAuditLines({ limit: 2, now: runtime.wall() + 1, since: 0 }, tables)).items;
  assert.deepEqual(new Set(lines.map(({ payload }) => JSON.stringify(payload))), new Set(['{}', '{"cut":true}']));
});

async function nodeWithEvent() {
  const node = await startedNode('a');
  await node.replica.append(eventRecord(1));
  return node;
}
