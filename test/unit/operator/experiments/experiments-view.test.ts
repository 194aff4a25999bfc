import assert from 'node:assert/strict';
import { test } from 'node:test';
import { experimentsRendering } from '../../../../daemon/commands/cli/commands/generals/experiments-view.ts';
import { PLAIN } from '../../../../daemon/commands/cli/output/paint.ts';
import { loadExperimentsView } from '../../../../operator/experiments/experiments-view.ts';
import type { ExperimentsView } from '../../../../protocols/api/experiments.ts';
import type { ExposureEnd, Variant } from '../../../../protocols/records/experiment-records.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import { DAY_MS } from '../../../../protocols/time.ts';
import type { Member } from '../../../../roles/ports/mesh/roster.ts';
import { outcomesRecord } from '../../../fakes/agent-records.ts';
import { remarksOf, variantOf } from '../../../fakes/exposures.ts';
import { memberOf } from '../../../fakes/members.ts';
import { AT, eventId } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

interface Subjects {
  readonly count: number;
  /** Of four remarks at each. Absent: it has none. */
  readonly fixed?: number;
  readonly end?: Partial<ExposureEnd>;
  readonly variant?: Partial<Variant>;
}

let numbers = 0;

function recordsOf(name: string, { count, fixed, end, variant }: Subjects): MeshRecord[] {
  return Array.from({ length: count }, () => {
    const subject = `acme/app#${++numbers}`;
    const ended = { at: AT + 20_000, done: 1, failed: 0, costNanoUsd: 10_000_000, ...end };
    const trial = { subject, eventId: eventId(numbers), since: AT, variant: variantOf(name, variant), end: ended };
    const remarks = fixed === undefined ? [] : remarksOf('security-general', 4, fixed, { subject });
    // Posted before the experiment and long after it.
    const others = [-DAY_MS, DAY_MS].flatMap((ms) => remarksOf('x', 1, 1, { subject, id: `${ms}`, since: AT + ms }));
    return outcomesRecord({}, { remarks: [...remarks, ...others], trials: [trial] });
  });
}

async function viewOf(
  records: readonly MeshRecord[],
  { members = [], configured = [], now = AT }: { members?: Member[]; configured?: Variant[]; now?: number } = {},
): Promise<ExperimentsView> {
  const { replica } = await startedNode('a');
  await Promise.all(records.map((record) => replica.append(record)));
  const parts = { journal: replica, tables: replica.tables, roster: { members: () => members } };
  return loadExperimentsView({ now, configured }, parts);
}

function render(view: ExperimentsView): string {
  return experimentsRendering.table(view, { paint: PLAIN, width: undefined, wide: false, now: AT });
}

function listVerdicts({ experiments }: ExperimentsView) {
  return Object.fromEntries(
    experiments[0]?.variants[1]?.figures.map(({ measure, verdict }) => [measure, verdict]) ?? [],
  );
}

test('experiments / view / a variant that helps more and costs more is better and worse', async () => {
  const b = { count: 40, fixed: 3, end: { costNanoUsd: 50_000_000 }, variant: { model: 'openai/large' } };
  const view = await viewOf([...recordsOf('a', { count: 40, fixed: 1 }), ...recordsOf('b', b)]);
  const same = { done: 'unclear', disputed: 'unclear', time: 'unclear' };
  assert.deepEqual(listVerdicts(view), { ...same, fixed: 'better', fixes: 'better', cost: 'worse' });
  assert.match(render(view), /^b +security-general +round_robin +openai\/large +40 +0 +0$/m);
  assert.match(render(view), /^findings fixed +25% +75% +\+\d+% to \+\d+% +better$/m);
  assert.match(render(view), /^cost per PR or issue +\$0\.0100 +\$0\.0500 +\+\$0\.03\d+ to \+\$0\.04\d+ +worse$/m);
});

test('experiments / view / twelve pull requests are too few, although they have 48 remarks', async () => {
  const view = await viewOf([...recordsOf('a', { count: 40, fixed: 0 }), ...recordsOf('b', { count: 12, fixed: 4 })]);
  assert.deepEqual(new Set(Object.values(listVerdicts(view))), new Set(['too-few']));
  assert.match(render(view), /^findings fixed +0% +100% +- +too few: 12 of 30 PRs or issues$/m);
});

test('experiments / view / a few subjects that are left out are told, and many end all verdicts', async () => {
  const base = [...recordsOf('a', { count: 36 }), ...recordsOf('b', { count: 36, end: { at: AT + 1_000 } })];
  const spoilt = (count: number) => viewOf([...base, ...recordsOf('b', { count, end: { flaw: 'older-build' } })]);
  const few = await spoilt(4);
  assert.deepEqual(listVerdicts(few), { done: 'unclear', cost: 'unclear', time: 'better' });
  assert.match(render(few), /^note 4 pull requests or issues .*older version.*Upgrade/m);
  assert.deepEqual(new Set(Object.values(listVerdicts(await spoilt(5)))), new Set(['unreliable']));
});

test('experiments / view / a model without a price does not win by cost', async () => {
  const free = { count: 30, end: { costNanoUsd: 0, isUnpriced: true } } as const;
  const view = await viewOf([...recordsOf('a', { count: 30 }), ...recordsOf('b', free)]);
  assert.deepEqual(listVerdicts(view), { done: 'unclear', cost: 'unreliable', time: 'unclear' });
  assert.match(render(view), /30 pull requests or issues .*price/);
});

test('experiments / view / changed variants are counted apart, and an ended experiment leaves the list', async () => {
  const records = [...recordsOf('a', { count: 2 }), ...recordsOf('a', { count: 3, variant: { design: 'other' } })];
  const countSubjects = async (now: number) =>
    (await viewOf(records, { now, configured: [variantOf('a')] })).experiments.map(
      ({ variants }) => variants[0]?.subjects,
    );
  assert.deepEqual(await countSubjects(AT), [2, 3]);
  assert.deepEqual(await countSubjects(AT + 31 * DAY_MS), [2]);
  assert.match(render(await viewOf([])), /^No experiments since 2023-10-16/);
});

test('experiments / view / names what keeps subjects away now', async () => {
  const health = (routes: string) => ({ presence: { health: { boot: '', concerns: [], settings: { routes } } } });
  const members = [
    memberOf('one', {}, health('1')),
    memberOf('two', {}, health('2')),
    memberOf('gen', { offers: ['security-general'], models: ['openai/small'] }),
  ];
  const configured = [variantOf('a', { model: 'openai/small' }), variantOf('b', { model: 'openai/large' })];
  const notes = render(await viewOf([], { members, configured })).match(/^note .*/gm) ?? [];
  assert.equal(notes.length, 2);
  assert.match(notes.join(), /tasks of variant b are waiting: .* openai\/large.*have different routes/);
});
