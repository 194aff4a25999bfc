import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { tableKey } from '../../../../../roles/ports/store/tables.ts';
import { getRow } from '../../../../../roles/replica/tables/rows.ts';
import { approvalRecord } from '../../../../fakes/agent-records.ts';
import { AT, eventId, statusRecord } from '../../../../fakes/records.ts';
import { SimReplicas } from '../../../../fakes/sim-replicas.ts';

const DAY_MS = 24 * 60 * 60_000;

/** Two nodes with one clock. What `a` writes may be dated otherwise. */
async function twoNodes() {
  const sim = new SimReplicas();
  await sim.bootAll('a', 'b');
  const say = async (name: string, ...records: Parameters<typeof sim.append>[1][]) => {
    await sim.append(name, ...records);
    await sim.clock.advance(1_000);
  };
  const { subject, textHash } = approvalRecord(1);
  const verdicts = () =>
    sim.nodes.map(({ disk }) => getRow(disk, 'approvals', tableKey(subject, textHash))?.verdict).join();
  return { sim, say, verdicts };
}

describe('replica / what people say', () => {
  const approved = approvalRecord(1, { verdict: 'approved', via: 'cli' });
  const denied = approvalRecord(1, { verdict: 'denied', via: 'cli' });

  for (const ahead of [DAY_MS, 0]) {
    test(`a later denial wins over an approval whose clock was ${ahead} ms ahead, on every node`, async () => {
      const { say, verdicts } = await twoNodes();
      await say('a', { ...approved, at: AT + ahead });
      await say('b', { ...denied, at: AT });
      assert.equal(verdicts(), 'denied,denied');
      await say('a', { ...approved, at: AT + 1 });
      assert.equal(verdicts(), 'approved,approved');
    });
  }

  test('a comment that is processed again takes nothing back', async () => {
    const { say, verdicts } = await twoNodes();
    const comment = { via: 'comment' } as const;
    await say('a', { ...denied, ...comment, eventId: eventId(1), at: AT });
    await say('b', { ...approved, ...comment, eventId: eventId(2), at: AT + 10 });
    await say('b', { ...denied, ...comment, eventId: eventId(1), at: AT });
    assert.equal(verdicts(), 'approved,approved');
  });

  test('an approval that is processed late does not undo a denial', async () => {
    const { say, verdicts } = await twoNodes();
    await say('a', { ...denied, via: 'comment', eventId: eventId(2), at: AT + 10 });
    await say('b', { ...approved, via: 'comment', eventId: eventId(1), at: AT });
    assert.equal(verdicts(), 'denied,denied');
  });

  test('an approval dated in the far future does not count', async () => {
    const { say, verdicts } = await twoNodes();
    await say('a', { ...denied, at: AT });
    await say('a', { ...approved, at: Number.MAX_SAFE_INTEGER });
    assert.equal(verdicts(), 'denied,denied');
  });

  test('a general can be made active again although the clock behind its last status was ahead', async () => {
    const { sim, say } = await twoNodes();
    await say('a', statusRecord('triage-general', { status: 'inactive', at: AT + DAY_MS }));
    await say('b', statusRecord('triage-general', { status: 'active', at: AT }));
    const statuses = sim.nodes.map(({ disk }) => getRow(disk, 'generals', tableKey('prod-us', 'triage-general')));
    assert.deepEqual(
      statuses.map((row) => row?.status),
      ['active', 'active'],
    );
  });
});
