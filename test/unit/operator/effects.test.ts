import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listEffectLines } from '../../../operator/audit/audit.ts';
import { buildSlotId } from '../../../protocols/ids.ts';
import { AT, effectRecord, eventId, intendedRecord, SLOT } from '../../fakes/records.ts';
import { startedNode } from '../../fakes/replica-node.ts';

const TRIAGE = buildSlotId('triage-general', 'prod-us');

/** Four events: 2 has the newest effect, the one of 4 is not confirmed. */
const RECORDS = [
  effectRecord(1, { at: AT + 10, ref: { id: '17', url: 'https://github.com/acme/app/pull/7#issuecomment-17' } }),
  effectRecord(2, { at: AT + 30, slot: TRIAGE }),
  effectRecord(3, { at: AT + 20, kind: 'branch', target: { repository: 'acme/web', branch: 'fix' } }),
  intendedRecord(4, { at: AT + 40 }),
];

const QUESTIONS: readonly {
  id: string;
  ask: Partial<Parameters<typeof listEffectLines>[0]>;
  are: readonly number[];
}[] = [
  { id: 'all, the newest first, without unconfirmed ones', ask: {}, are: [2, 3, 1] },
  { id: 'the newest two', ask: { limit: 2 }, are: [2, 3] },
  { id: 'since a time', ask: { since: AT + 20 }, are: [2, 3] },
  { id: 'of one repository, in any case', ask: { repository: 'Acme/App' }, are: [2, 1] },
  { id: 'of one general, in any cluster', ask: { general: 'triage-general' }, are: [2] },
  { id: 'of one event, by the end of its id', ask: { event: 'event-1' }, are: [1] },
  { id: 'of an unknown event', ask: { event: 'event-9' }, are: [] },
];
for (const { id, ask, are } of QUESTIONS) {
  test(`operator / effects / ${id}`, async () => {
    const node = await startedNode('a');
    for (const record of RECORDS) await node.replica.append(record);
    const lines = (await listEffectLines({ limit: 10, ...ask }, node.disk)).items;
    assert.deepEqual(
      lines.map((line) => line.eventId),
      are.map(eventId),
    );
  });
}

test('operator / effects / a line says what was written where, for which event, and links to it', async () => {
  const node = await startedNode('a');
  for (const record of RECORDS) await node.replica.append(record);
  const [line] = (await listEffectLines({ limit: 1, event: 'event-1' }, node.disk)).items;
  assert.deepEqual(line, {
    at: AT + 10,
    kind: 'comment',
    repository: 'acme/app',
    number: 7,
    general: 'security-general',
    eventId: eventId(1),
    slot: SLOT,
    id: '17',
    url: 'https://github.com/acme/app/pull/7#issuecomment-17',
  });
});
