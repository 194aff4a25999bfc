import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listEvents } from '../../../../../operator/events/list.ts';
import { formatCampaignState } from '../../../../../protocols/display/campaign-text.ts';
import type { Result } from '../../../../../protocols/work/result.ts';
import { approvalRecord, sessionOrderRecord, usageRecord } from '../../../../fakes/agent-records.ts';
import { deadRecord, failedRecord, startedRecord } from '../../../../fakes/records.ts';
import { ANSWER } from '../../../../fakes/scripted-model.ts';
import { proposalOf, startCampaignScene } from '../../../../support/campaign-scene.ts';

const BRIEF = proposalOf('acme/a');
const PARTIAL = { state: 'partial', cause: 'limits' } as const;

async function startOne(rule?: string) {
  const scene = await startCampaignScene();
  const campaign = await scene.start('acme/a');
  const task = await campaign.reach('acme/a', rule);
  const read = async () => {
    const { state, rows } = await campaign.view();
    return `${state} / ${rows.map((row) => `${formatCampaignState(row)} / ${row.detail ?? ''}`)}`;
  };
  return { ...scene, ...campaign, task, read };
}

const RESULTS: readonly (readonly [string, Partial<Result>, RegExp])[] = [
  ['silence', {}, /^done . nothing to do . Already on Node 24/],
  ['an answer', { chat: { title: 'Upgrade' } }, /^done . answered . Already/],
  ['a partial answer', { incomplete: PARTIAL }, /^incomplete . failed . the agent reached one of its limits/],
  ['rules only', { engine: 'offline-rules' }, /^incomplete . failed . no model/],
  ['a pause', { engine: 'offline-rules', leftOut: 'repository-paused' }, /^done . paused/],
  ['an exclusion', { engine: 'offline-rules', leftOut: 'generals' }, /^done . skipped/],
  ['an issue', { proposal: { ...BRIEF, output: 'issue' } }, /^done . issue/],
  [
    'a partial issue',
    { proposal: { ...BRIEF, output: 'issue', isPartial: true }, incomplete: PARTIAL },
    /^incomplete . issue . Incomplete/,
  ],
  [
    'the partial issue of an earlier task',
    { proposal: { ...BRIEF, output: 'issue', outcome: 'kept', isPartial: true } },
    /^incomplete . issue . Incomplete, because the run that wrote it/,
  ],
  ['an unchecked issue', { proposal: { ...BRIEF, outcome: 'kept' }, incomplete: PARTIAL }, /^incomplete . failed/],
  ['manual work', { proposal: { ...BRIEF, output: 'issue', manual: 'all' } }, /^incomplete . waiting for a person/],
  ['manual work that is done', { proposal: { ...BRIEF, output: 'issue', manual: 'all', isObsolete: true } }, /^done/],
  [
    'a finding without a proposal',
    { answer: { ...ANSWER, findings: [{ severity: 'medium', title: 'No timeout', detail: 'In ci.yml.' }] } },
    /^incomplete . waiting for a person . .*No timeout/,
  ],
  ['a declined proposal', { proposal: { ...BRIEF, outcome: 'declined' } }, /^done . closed/],
];
for (const [name, result, expected] of RESULTS) {
  test(`campaign table / result: ${name}`, async () => {
    const { answer, task, read } = await startOne();
    await answer(task, result);
    assert.match(await read(), expected);
  });
}

for (const [rule, expected] of [
  ['repository-paused', /^done . paused/],
  ['campaign-overlap', /^done . skipped . an earlier run/],
  ['campaign-withdrawn', /^incomplete . cancelled/],
  ['campaign-expired', /^incomplete . failed/],
] as const) {
  test(`campaign table / no task: ${rule}`, async () => assert.match(await (await startOne(rule)).read(), expected));
}

for (const [tests, status, expected] of [
  ['passed', 'pr_created', /^done . draft . the tests passed/],
  ['untested', 'pr_created', /^done . untested draft/],
  ['as-before', 'pr_created', /^done . untested draft . the tests also fail/],
  [undefined, 'pr_created', /^done . draft . its description says/],
  ['failed', 'failed', /^incomplete . failed . The tests failed/],
  ['passed', 'merged', /^done . merged/],
  ['passed', 'closed', /^done . closed/],
] as const) {
  test(`campaign table / build: tests ${tests}, ${status}`, async () => {
    const { propose, build, endBuild, task, read } = await startOne();
    await propose(task, BRIEF);
    assert.match(await read(), /^waiting-for-approval . waiting for approval/);
    const building = await build(BRIEF);
    assert.match(await read(), /^running . building/);
    await endBuild(building, BRIEF, tests, status);
    assert.match(await read(), expected);
  });
}

test('campaign table / a task without a result', async () => {
  const { write, task, read } = await startOne();
  for (const [record, expected] of [
    [startedRecord(1, task), /^running . running/],
    [failedRecord(1, task), /^running . queued . will be retried: it broke/],
    [deadRecord(1, task), /^incomplete . failed . the deadline passed/],
    [sessionOrderRecord(1, { ...task, order: 'cancel' }), /^incomplete . cancelled/],
  ] as const) {
    await write(record);
    assert.match(await read(), expected);
  }
});

test('campaign table / a merged draft that omits protected files is incomplete, but has not failed', async () => {
  const { propose, build, endBuild, task, read } = await startOne();
  await propose(task, BRIEF);
  await endBuild(await build(BRIEF), BRIEF, 'passed', 'merged', true);
  assert.match(await read(), /^incomplete . merged . .*protected files/);
});

test('campaign table / a missing event is queued, and after the retention expired', async () => {
  const { view } = await (await startCampaignScene()).start('acme/a');
  const states = [await view(), await view(Number.MAX_VALUE)].map(({ state, rows }) => `${state} ${rows[0]?.state}`);
  assert.deepEqual(states, ['running queued', 'incomplete expired']);
});

test('campaign table / the cost has failed attempts and builds, but not those of an earlier campaign', async () => {
  const { write, propose, build, endBuild, answer, start, task, view } = await startOne();
  await write(usageRecord(1, task), failedRecord(1, task), usageRecord(2, task));
  await propose(task, BRIEF);
  await endBuild(await build(BRIEF), BRIEF, 'passed');
  const second = await start('acme/a');
  await answer(await second.reach('acme/a'), { engine: 'offline-rules', proposal: { ...BRIEF, outcome: 'kept' } });
  const seen = [await view(), await second.view()].map(({ cost, rows: [row] }) => [
    cost.nanoUsd,
    row?.state,
    row?.isNew,
  ]);
  assert.deepEqual(seen, [
    [630_000, 'draft', true],
    [0, 'draft', false],
  ]);
});

type Scene = Awaited<ReturnType<typeof startOne>>;
const OTHER_TEXT = { ...BRIEF, textHash: 'e'.repeat(64) };
const STEPS = {
  built: async (s: Scene) => s.endBuild(await s.build(BRIEF), BRIEF, 'passed'),
  rejected: async (s: Scene) => s.endBuild(await s.build(BRIEF), BRIEF, 'passed', 'closed'),
  rewritten: (s: Scene) => s.announce(s.task, OTHER_TEXT),
  edited: (s: Scene) => s.announce(s.task, OTHER_TEXT, { textHash: BRIEF.textHash }),
  untrusted: (s: Scene) => s.announce(s.task, BRIEF, { untrusted: 'issues' }),
  closed: (s: Scene) => s.announce(s.task, BRIEF, {}, true),
  denied: (s: Scene) =>
    s.write(approvalRecord(1, { subject: BRIEF.subject, textHash: BRIEF.textHash, verdict: 'denied' })),
};
for (const [note, steps, expected, hasCode] of [
  [{}, ['built', 'rewritten'], /^done . draft/, false],
  [{}, ['built', 'closed'], /^done . draft/, false],
  [{}, ['built', 'edited'], /^waiting-for-approval . draft . A person edited/, false],
  [{}, ['edited'], /^waiting-for-approval . waiting for approval . A person edited/, false],
  [{}, ['untrusted'], /waiting for approval . Uses Node 18/, true],
  [{ outcome: 'kept' }, [], /unchanged: Uses Node 18/, true],
  [{ outcome: 'kept', isObsolete: true }, [], /^done . issue .*can be closed. Uses/, false],
  [{ outcome: 'declined' }, ['denied'], /^done . denied/, false],
  [{ outcome: 'declined' }, ['closed'], /closed . the issue was closed/, false],
  [{ outcome: 'declined' }, ['rejected'], /closed . the draft was closed/, false],
] as const) {
  test(`campaign table / brief: ${[...Object.entries(note).flat(), ...steps].join(' ')}`, async () => {
    const scene = await startOne();
    await scene.propose(scene.task, { ...BRIEF, ...note });
    for (const step of steps) await STEPS[step](scene);
    assert.match(await scene.read(), expected);
    assert.equal((await scene.view()).approvalCode !== undefined, hasCode);
  });
}

test('campaign view / the list of events does not call a campaign done', async () => {
  const { start, node } = await startCampaignScene();
  await start('acme/a');
  const { items } = await listEvents({ limit: 10 }, { journal: node.replica, tables: node.disk });
  assert.deepEqual(
    items.map(({ state }) => state),
    ['started'],
  );
});
