import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildAuditRecord } from '../../agents/people/override-lookups.ts';
import { loadRemarkStates } from '../../agents/review/outcomes/remark-states.ts';
import { eventOrSubjectRendering } from '../../daemon/commands/cli/commands/work/explain/subject-view.ts';
import { PLAIN } from '../../daemon/commands/cli/output/paint.ts';
import { listAuditLines } from '../../operator/audit/audit.ts';
import { Queries } from '../../operator/queries.ts';
import { createResultsApi } from '../../operator/results/results.ts';
import { Summaries } from '../../operator/results/summaries.ts';
import { buildSlotId } from '../../protocols/ids.ts';
import { ACTION_PAYLOAD_BYTES } from '../../protocols/records/agent-records.ts';
import { DAY_MS } from '../../protocols/time.ts';
import { withOfflineNodes } from '../../roles/replica/queries/nodes/offline-nodes.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { actionRecord, approvalRecord, overrideRecord } from '../fakes/agent-records.ts';
import { AT, eventId } from '../fakes/records.ts';
import { type SimReplica, SimReplicas } from '../fakes/sim-replicas.ts';
import { Sweeps } from '../fakes/sweeps.ts';

const KEEP_MS = 60_000;
const PEOPLE = buildSlotId('people');
const OF_CHECK = overrideRecord({ at: AT + 1, decidedAt: AT + 1 });
const OF_FINDING = overrideRecord({ at: AT + 2, decidedAt: AT + 2, target: { remark: 'abc123' }, reason: 'test code' });

async function begin() {
  const sim = new SimReplicas({ keepMs: KEEP_MS });
  await sim.bootAll('a', 'b');
  const sweeps = new Sweeps(sim, KEEP_MS);
  /** Lets several retentions pass, and starts a node that has seen none of the first records. */
  const joinLater = async () => {
    for (let i = 0; i < 3; i++) await sweeps.later(2 * KEEP_MS);
    const late = await sim.boot('c');
    sim.connectAll();
    await sim.clock.advance(10_000);
    return late;
  };
  return { sim, joinLater };
}

async function audit({ replica }: SimReplica, subject?: string) {
  return (await listAuditLines({ limit: 100, since: 0, now: AT, subject }, replica.tables)).items;
}

test('sim / people’s decisions / stay in the audit for 400 days, also on a node that joins later (L10)', async () => {
  const { sim, joinLater } = await begin();
  await sim.append(
    'a',
    ...[OF_CHECK, OF_FINDING].flatMap((override) => [override, { v: 1 as const, ...buildAuditRecord(override) }]),
    approvalRecord(3, { eventId: eventId(3) }),
    approvalRecord(4, { eventId: eventId(4), verdict: 'denied', reason: 'not now' }),
    approvalRecord(5, { eventId: eventId(5), verdict: 'denied', lapsed: true, by: 'mindmesh' }),
    actionRecord(6, { slot: PEOPLE, actionType: 'drop', conversationId: 'acme/app#8' }),
    actionRecord(7, { slot: PEOPLE, actionType: 'ask' }),
  );
  await sim.append(
    'b',
    actionRecord(8, { actionType: 'finding_resolved' }),
    actionRecord(9, { actionType: 'remarks_judged', payload: { by: 'ada', remarks: [], verdicts: [] } }),
    actionRecord(10, { actionType: 'remarks_judged', payload: { remarks: [], verdicts: [] } }),
    actionRecord(11),
  );
  await sim.clock.advance(1_000);
  const decisions = (await audit(sim.node('a'))).filter(({ id }) => !['act-7', 'act-10', 'act-11'].includes(id));
  assert.deepEqual(
    decisions.map(({ action }) => action),
    ['check_overridden', 'finding_overridden', 'approved', 'denied', 'drop', 'finding_resolved', 'remarks_judged'],
  );

  const late = await joinLater();
  for (const node of sim.nodes) assert.deepEqual(await audit(node), decisions);
  assert.deepEqual(await audit(late, 'acme/app#8'), [decisions[4]]);

  const after = async (days: number) => {
    await new Sweeps(sim, KEEP_MS).sweepAt(late, AT + days * DAY_MS);
    return audit(late);
  };
  assert.deepEqual(await after(400), decisions);
  assert.deepEqual(await after(402), []);
});

test('sim / people’s decisions / more than one record can hold reach a node that joins later', async () => {
  const { sim, joinLater } = await begin();
  const payload = { reason: 'x '.repeat(ACTION_PAYLOAD_BYTES / 2 - 20) };
  for (let number = 1; number <= 40; number++)
    await sim.append('a', actionRecord(number, { slot: PEOPLE, actionType: 'drop', payload }));
  assert.equal((await audit(await joinLater())).length, 40);
});

test('sim / people’s decisions / explain names an overridden finding whose review has expired', async () => {
  const { sim, joinLater } = await begin();
  await sim.append('a', OF_FINDING);
  const { replica, runtime, peer } = await joinLater();
  const roster = { members: () => [], onChange: () => {} };
  const parts = withOfflineNodes({ journal: replica, tables: replica.tables, roster, runtime });
  const queries = new Queries({ self: peer }, { ...parts, openEvents: () => 0 });
  const loadRemarks = (subject: string) => loadRemarkStates(subject, parts);
  const summaries = new Summaries({ ...parts, redact: maskSecrets, loadRemarks });
  const sources = { ...parts, queries, redact: maskSecrets, forge: undefined, summaries };
  const view = await createResultsApi({ keepMs: KEEP_MS }, sources).subject({ subject: OF_FINDING.subject });
  const text = eventOrSubjectRendering.table(view, { paint: PLAIN, width: 120, wide: false, now: runtime.wall() });
  assert.match(text, /findings +1 overridden; unknown, because a review has expired/);
  assert.match(text, /override +finding abc123 overridden by ada: test code/);
});
