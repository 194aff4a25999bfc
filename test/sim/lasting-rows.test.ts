import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadEndings } from '../../agents/investigate/endings/table.ts';
import { PROJECTIONS } from '../../daemon/node/agents.ts';
import { listAuditLines } from '../../operator/audit/audit.ts';
import { loadExperimentsView } from '../../operator/experiments/experiments-view.ts';
import { loadOutcomesView } from '../../operator/views/outcomes-view.ts';
import { buildSlotId } from '../../protocols/ids.ts';
import type { OutcomeField } from '../../protocols/records/outcome-records.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import type { TableName } from '../../protocols/tables/tables.ts';
import { DAY_MS } from '../../protocols/time.ts';
import { REMARK_PROVED } from '../../protocols/work/proof.ts';
import { listLastingRows } from '../../roles/replica/retention/retain-lasting.ts';
import { actionRecord, outcomesRecord, usageRecord } from '../fakes/agent-records.ts';
import { peerNamed } from '../fakes/cards.ts';
import { pullRequestEvent } from '../fakes/events.ts';
import { variantOf } from '../fakes/exposures.ts';
import * as records from '../fakes/records.ts';
import { type SimReplica, SimReplicas } from '../fakes/sim-replicas.ts';
import { Sweeps } from '../fakes/sweeps.ts';

const KEEP_MS = 60_000;
const { AT } = records;

interface Sample {
  readonly records: readonly MeshRecord[];
  /** Returns what a user sees of them. */
  readonly load: (node: SimReplica) => Promise<unknown>;
  readonly expected: unknown;
  /** They are empty after the limit. */
  readonly tables: readonly TableName[];
}

const MODEL = 'openai/large';
const SLOTS = records
  .distributionRecord(0, [peerNamed('a')])
  .slots.map((slot) => ({ ...slot, rule: 'review', model: MODEL }));
const ENDING = { alert: 'down', startedAt: AT - 1, endedAt: AT, diagnosis: 'The disk is full.', changes: [] };

async function loadAudit({ replica }: SimReplica): Promise<string[]> {
  return (await listAuditLines({ limit: 10, since: 0, now: AT }, replica.tables)).items.map(({ action }) => action);
}

const SAMPLES: Readonly<Record<OutcomeField, Sample>> = {
  remarks: {
    records: [
      outcomesRecord({ outcomes: ['posted', 'thumbsUp', 'reproduced'] }),
      outcomesRecord({ outcomes: ['posted', 'fixed', 'reproduced'] }),
      outcomesRecord({ id: 'bbbbbb' }),
    ],
    load: async ({ disk }) => {
      const { total } = await loadOutcomesView({ by: 'general', now: AT }, disk);
      return [total.posted, total.fixed, total.thumbsUp, total.proofs?.reproduced];
    },
    expected: [2, 1, 1, 1],
    tables: ['outcomes', 'remarks', 'proved_remarks'],
  },
  trials: {
    records: [
      records.eventRecord(0),
      records.distributionRecord(0, [], { slots: SLOTS, variants: [variantOf('b', { model: MODEL })] }),
      records.acceptedRecord(0, { attempt: 1, model: MODEL }),
      usageRecord(0),
      records.failedRecord(0),
      usageRecord(0),
      records.doneRecord(0, { at: AT + 5_000 }),
      records.settledRecord(0),
    ],
    load: async ({ replica }) => {
      const parts = { journal: replica, tables: replica.tables, roster: { members: () => [] } };
      const { variants } = (await loadExperimentsView({ now: AT, configured: [] }, parts)).experiments[0] ?? {};
      return variants?.[1]?.figures.map(({ value }) => value);
    },
    expected: [1, 0.00042, 5_000],
    tables: ['trials'],
  },
  decisions: {
    records: [actionRecord(1, { slot: buildSlotId('people'), actionType: 'drop' })],
    load: loadAudit,
    expected: ['drop'],
    tables: ['people_decisions'],
  },
  endings: {
    records: [outcomesRecord({}, { remarks: [], endings: [ENDING] })],
    load: ({ disk }) => loadEndings({ alert: ENDING.alert }, AT, disk),
    expected: [ENDING],
    tables: ['alert_endings'],
  },
  actions: {
    records: [
      records.eventRecord(0, {}, { data: pullRequestEvent().data }),
      records.settledRecord(0),
      actionRecord(1, { actionType: REMARK_PROVED }),
    ],
    load: loadAudit,
    expected: [REMARK_PROVED],
    tables: ['agent_actions', 'agent_actions_subject', 'agent_actions_created_at'],
  },
};

for (const { field } of listLastingRows(PROJECTIONS))
  test(`sim / lasting rows / ${field} outlive retentions, a restart and their writers, until their limit (L10)`, async () => {
    const sample = SAMPLES[field];
    const sim = new SimReplicas({ keepMs: KEEP_MS });
    const sweeps = new Sweeps(sim, KEEP_MS);
    const join = async (...how: Parameters<SimReplicas['boot']>) => {
      await sim.boot(...how);
      sim.connectAll();
      await sim.clock.advance(20_000);
      for (const node of sim.nodes) assert.deepEqual(await sample.load(node), sample.expected);
    };
    await sim.bootAll('a', 'b');
    const positions = await sim.append('a', ...sample.records);
    await sim.clock.advance(1_000);
    for (let i = 0; i < 3; i++) await sweeps.later(2 * KEEP_MS);
    assert.equal(await sim.node('b').replica.read(positions.at(-1) ?? assert.fail()), undefined);

    const logs = sim.node('a').replica.have();
    await sweeps.later(0);
    assert.deepEqual(sim.node('a').replica.have(), logs, 'they are recorded once in a retention');

    await join('a', await sim.kill('a'));
    await join('c');
    for (const name of ['a', 'b']) await sim.kill(name);
    for (let i = 0; i < 2; i++) await sweeps.later(2 * KEEP_MS);
    await join('d');

    // The first sweep forgets an abandoned pull request, and the next its actions.
    const last = sim.node('d');
    for (const days of [402, 403, 404]) await sweeps.sweepAt(last, AT + days * DAY_MS);
    for (const table of sample.tables) assert.deepEqual(last.disk.rows(table), [], table);
  });
