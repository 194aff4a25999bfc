import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadExperimentsView } from '../../operator/experiments/experiments-view.ts';
import { SlotIdSchema } from '../../protocols/ids.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { peerNamed } from '../fakes/cards.ts';
import { variantOf } from '../fakes/exposures.ts';
import * as records from '../fakes/records.ts';
import { type SimReplica, SimReplicas } from '../fakes/sim-replicas.ts';
import { Sweeps } from '../fakes/sweeps.ts';

const KEEP_MS = 60_000;
const MODEL = 'openai/large';
const { AT } = records;
const { slots: planned } = records.distributionRecord(0, ['b', 'old'].map(peerNamed));
const slots = planned.map((slot) => ({ ...slot, rule: 'review', model: MODEL }));
const DECIDED = records.distributionRecord(0, [], { slots, variants: [variantOf('b', { model: MODEL })] });
const ACCEPTED = records.acceptedRecord(0, { attempt: 1, model: MODEL });
const DONE = records.doneRecord(0, { at: AT + 5_000 });

/** `a` has decided about an event, for the variant `b`. */
async function begin() {
  const sim = new SimReplicas({ keepMs: KEEP_MS });
  await sim.bootAll('a', 'b');
  await sim.append('a', records.eventRecord(0), DECIDED);
  return { sim, sweeps: new Sweeps(sim, KEEP_MS) };
}

async function loadLine({ replica }: SimReplica) {
  const parts = { journal: replica, tables: replica.tables, roster: { members: () => [] } };
  const { variants, notes } = (await loadExperimentsView({ now: AT, configured: [] }, parts)).experiments[0] ?? {};
  const { subjects, leftOut, figures = [] } = variants?.[1] ?? {};
  return { subjects, leftOut, values: figures.map(({ value }) => value), note: notes?.[0]?.problem };
}

test('sim / exposures / a dead letter counts as failed, until its retry is done', async () => {
  const { sim, sweeps } = await begin();
  await sim.append('b', ACCEPTED, records.failedRecord(0));
  await sim.append('a', records.deadRecord(0), records.settledRecord(0, { outcome: 'dead' }));
  await sweeps.later();
  assert.equal((await loadLine(sim.node('b'))).values[0], 0);
  await sim.append('a', records.retriedRecord(0));
  await sim.append('b', { ...DONE, at: AT + 70_000 });
  await sweeps.later();
  assert.equal((await loadLine(sim.node('a'))).values[0], 1);
});

test('sim / exposures / one that expired unrecorded is left out, and not counted as free', async () => {
  const { sim, sweeps } = await begin();
  for (const name of ['a', 'b']) sweeps.cards.set(name, { roles: ['general'] });
  await sim.append('b', ACCEPTED, DONE);
  await sim.append('a', records.settledRecord(0));
  await sweeps.later(2 * KEEP_MS);
  assert.match(
    (await loadLine(sim.node('a'))).note ?? '',
    /^1 pull request or issue excluded from the comparison: the events expired/,
  );
});

const stray = (rule: string) => records.distributionRecord(1, [], { slots: slots.map((slot) => ({ ...slot, rule })) });
const published = records.effectRecord(0, { slot: SlotIdSchema.parse('pull-request-summary'), kind: 'review' });
const byAgent = { ...DONE, result: { ...DONE.result, agent: 'claude' } };

/** What a node of this build writes, what one of an older build writes, and the note. */
const CASES: Readonly<Record<string, readonly [MeshRecord[], MeshRecord[], RegExp | undefined]>> = {
  'an older general': [[], [records.acceptedRecord(0), DONE], /an older version/],
  'an older owner that revised the decision': [
    [ACCEPTED, DONE],
    [{ ...DECIDED, revision: 1, variants: undefined }],
    /an older version/,
  ],
  'an older owner of the next event': [[ACCEPTED, DONE], [stray('pr-created')], /an older version/],
  'an older node that published': [[ACCEPTED, DONE], [published], /an older version/],
  'an offer without the model': [[records.acceptedRecord(0), DONE], [], /without the model/],
  'a coding agent': [[ACCEPTED, byAgent], [], /a coding agent/],
  'an owner with the route but no variants': [[ACCEPTED, DONE, stray('review')], [], /without the variants/],
  'an event of another route': [[ACCEPTED, DONE, stray('other')], [], undefined],
  'an older node that gave out nothing': [
    [ACCEPTED, DONE],
    [records.distributionRecord(1, [], { slots: [] })],
    undefined,
  ],
};

for (const [name, [ofNew, ofOld, note]] of Object.entries(CASES)) {
  test(`sim / exposures / ${name}: the subject ${note ? 'is left out' : 'counts'}`, async () => {
    const { sim } = await begin();
    // Its card is written with its first record.
    Object.assign((await sim.boot('old')).card, { models: undefined });
    sim.connectAll();
    await sim.append('old', records.settledRecord(9), ...ofOld);
    await sim.append('b', records.settledRecord(9), ...ofNew);
    await sim.clock.advance(5_000);
    const line = await loadLine(sim.node('a'));
    assert.deepEqual([line.subjects, line.leftOut], note ? [0, 1] : [1, 0]);
    assert.match(line.note ?? '', note ?? /^$/);
  });
}
