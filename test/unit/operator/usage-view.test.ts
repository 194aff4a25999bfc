import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadSubjectCost } from '../../../operator/results/subject-cost.ts';
import { loadPullRequestUsage, loadUsageView } from '../../../operator/views/usage-view.ts';
import { USAGE_GROUPS } from '../../../protocols/api/usage.ts';
import { sumUsage } from '../../../protocols/display/usage-text.ts';
import { effectKey } from '../../../protocols/effects/effects.ts';
import { buildSlotId } from '../../../protocols/ids.ts';
import { INTERNAL_QUESTION_TYPE, OPERATOR_QUESTION_TYPE, SCHEDULE_TYPE } from '../../../protocols/node-tools.ts';
import type { UsageRecord } from '../../../protocols/records/agent-records.ts';
import { DAY_MS, formatUtcDay } from '../../../protocols/time.ts';
import { PULL_REQUEST_EFFECT } from '../../../roles/replica/tables/developed-pulls.ts';
import { Draft } from '../../../roles/replica/tables/draft.ts';
import { cutUsage } from '../../../roles/replica/tables/usage.ts';
import { codeGenerationRecord, usageRecord } from '../../fakes/agent-records.ts';
import { UsageLog } from '../../fakes/governed.ts';
import { eventId, eventRecord } from '../../fakes/records.ts';
import { startedNode } from '../../fakes/replica-node.ts';

const day = (text: string) => Date.parse(`${text}T12:00:00Z`);
const NOW = day('2026-11-21');
const figures = (calls: number, nanoUsd: number) => {
  return { calls, promptTokens: calls * 1_000, completionTokens: calls * 100, costNanoUsd: nanoUsd };
};

const RECORDS = [
  usageRecord(1, { at: day('2026-11-20') }),
  usageRecord(2, { at: day('2026-11-21'), general: 'developer-general', costNanoUsd: 1_234_567_891, model: 'opus' }),
  usageRecord(3, { at: day('2026-11-21'), repository: '' }),
  usageRecord(4, { at: day('2026-09-01'), general: 'triage-general' }),
];

/** A log of which the first records lie below the floor already. */
async function tablesWith(records: readonly UsageRecord[], cut: number) {
  const log = new UsageLog();
  for (const record of records) await log.append(record);
  const draft = new Draft(log.disk);
  draft.apply(cutUsage(records.slice(0, cut), draft));
  await log.disk.commit({ batches: [], ops: draft.ops() });
  return log.tables;
}

const VIEWS = [
  {
    by: 'general',
    lines: [
      { name: 'developer-general', ...figures(1, 1_234_567_891) },
      { name: 'security-general', ...figures(2, 420_000) },
    ],
  },
  {
    by: 'day',
    lines: [
      { name: '2026-11-21', ...figures(2, 1_234_777_891) },
      { name: '2026-11-20', ...figures(1, 210_000) },
    ],
  },
  {
    by: 'repository',
    lines: [
      { name: 'acme/app', ...figures(2, 1_234_777_891) },
      { name: '', ...figures(1, 210_000) },
    ],
  },
  {
    by: 'model',
    lines: [
      { name: 'openai/opus', ...figures(1, 1_234_567_891) },
      { name: 'openai/gpt-4o-mini', ...figures(2, 420_000) },
    ],
  },
] as const;
for (const { by, lines } of VIEWS) {
  for (const cut of [0, 1, 3]) {
    test(`operator / usage / by ${by}, with ${cut} records below the floor`, async () => {
      const view = await loadUsageView({ by, now: NOW }, await tablesWith(RECORDS, cut));
      assert.deepEqual(view, { by, since: '2026-10-23', lines, total: figures(3, 1_234_987_891) });
    });
  }
}

test('operator / usage / a day on which it begins is counted, what lies before is not', async () => {
  const tables = await tablesWith(RECORDS, 2);
  const namesSince = async (since: string) => {
    const { lines } = await loadUsageView({ by: 'day', since, now: NOW }, tables);
    return lines.map(({ name }) => name);
  };
  assert.deepEqual(await namesSince('2026-11-21'), ['2026-11-21']);
  assert.deepEqual(await namesSince('2026-11-22'), []);
  assert.deepEqual(await namesSince('2026-09-01'), ['2026-11-21', '2026-11-20', '2026-09-01']);
});

test('operator / usage / nothing was asked yet', async () => {
  const view = await loadUsageView({ by: 'model', now: NOW }, await tablesWith([], 0));
  assert.deepEqual([view.lines, view.total.calls], [[], 0]);
});

test('operator / usage / what a change cost is the sum of all that worked on it, also behind a floor', async () => {
  const developer = buildSlotId('developer-general');
  const at = day('2026-11-20');
  const records = [
    usageRecord(1, { at }),
    usageRecord(1, { at, slot: buildSlotId('code-review-general') }),
    usageRecord(2, { at, slot: developer, costNanoUsd: 5_000_000 }),
    usageRecord(2, { at, slot: buildSlotId('product-owner-general') }),
    usageRecord(3, { at: day('2026-09-01') }),
  ];
  const node = await startedNode('a');
  const kinds = ['pr_created', 'issue_commented', 'pr_updated'];
  for (const [i, kind] of kinds.entries()) {
    const about = { kind, subject: kind === 'issue_commented' ? 'acme/app#5' : 'acme/app#7' };
    await node.replica.append(eventRecord(i + 1, { at: records[i === 0 ? 0 : i + i]?.at ?? at }, about));
  }
  const generationId = effectKey(eventId(2), developer, PULL_REQUEST_EFFECT);
  await node.replica.append(codeGenerationRecord(2, { generationId, prNumber: 8 }));
  for (const record of records) await node.replica.append(record);
  const told = async () => (await loadUsageView({ by: 'pull-request', now: NOW }, node.disk)).lines;
  const lines = [
    { name: 'acme/app#8', ...figures(1, 5_000_000) },
    { name: 'acme/app#7', ...figures(2, 420_000) },
    { name: '', ...figures(1, 210_000) },
  ];
  const readPages = () =>
    Array.fromAsync(['acme/app#8', 'acme/app#7'], (subject) =>
      loadPullRequestUsage({ subject, eventIds: [1, 2, 3].map((each) => eventId(each)), now: NOW }, node.disk),
    );
  // A page has no period, so it includes the call of September.
  const pages = [figures(1, 5_000_000), figures(3, 630_000)];
  assert.deepEqual([await told(), await readPages()], [lines, pages]);
  const draft = new Draft(node.disk);
  draft.apply(cutUsage(records.slice(0, 3), draft));
  await node.disk.commit({ batches: [], ops: draft.ops() });
  assert.deepEqual([await told(), await readPages()], [lines, pages]);
  const expired = { subject: 'acme/app#7', isPullRequest: true, work: [], read: [], now: NOW };
  assert.deepEqual(await loadSubjectCost(expired, node.disk), { tokens: 2_200, nanoUsd: 420_000, isUnpriced: false });
});

test('operator / usage / an asker pays for the questions that generals asked for them, and for nothing else', async () => {
  const ada = 'ada (Slack U0123ABCDEF)';
  const events = [
    { type: OPERATOR_QUESTION_TYPE, actor: ada },
    { type: INTERNAL_QUESTION_TYPE, actor: ada, correlationid: eventId(1) },
    { type: OPERATOR_QUESTION_TYPE, actor: 'bob' },
    { type: SCHEDULE_TYPE, actor: 'bob' },
    { type: INTERNAL_QUESTION_TYPE, actor: 'bob', correlationid: eventId(4) },
    { actor: 'bob' },
    { type: OPERATOR_QUESTION_TYPE, actor: 'long ago' },
  ];
  const node = await startedNode('a');
  for (const [i, event] of events.entries()) {
    const at = day(event.actor === 'long ago' ? '2026-09-01' : '2026-11-20');
    await node.replica.append(eventRecord(i + 1, { at }, event));
    await node.replica.append(usageRecord(i + 1, { at }));
  }
  assert.deepEqual((await loadUsageView({ by: 'asker', now: NOW }, node.disk, node.replica)).lines, [
    { name: '', ...figures(3, 630_000) },
    { name: ada, ...figures(2, 420_000) },
    { name: 'bob', ...figures(1, 210_000) },
  ]);
});

test('operator / usage / over 40 days, the lines of every grouping add up to the calls in the range', async () => {
  const node = await startedNode('a');
  const calls: UsageRecord[] = [];
  for (let i = 0; i < 120; i++) {
    const at = NOW - Math.floor((119 - i) / 3) * DAY_MS;
    const repository = ['acme/app', 'acme/api', ''][i % 3] ?? '';
    const about = repository
      ? { repository, kind: 'pr_created', subject: `${repository}#${i}` }
      : { repository, type: OPERATOR_QUESTION_TYPE, subject: `question:${i}`, actor: 'ada' };
    // Some work continues on the day after its event.
    const event = eventRecord(i + 1, { at: i % 4 === 0 ? at - DAY_MS : at }, about);
    const call = usageRecord(i + 1, { at, repository, costNanoUsd: 1_000 + i });
    calls.push(call);
    await node.replica.append(event);
    await node.replica.append(call);
  }
  const draft = new Draft(node.disk);
  draft.apply(cutUsage(calls.slice(0, 99), draft));
  await node.disk.commit({ batches: [], ops: draft.ops() });
  for (const days of [1, 2, 3, 7, 30, 90]) {
    const since = formatUtcDay(NOW - (days - 1) * DAY_MS);
    for (const repository of [undefined, 'acme/app', 'acme/none']) {
      const wanted = calls.filter(
        (call) => formatUtcDay(call.at) >= since && call.repository === (repository ?? call.repository),
      );
      const expected = sumUsage(wanted.map((call) => ({ ...call, calls: 1 })));
      for (const by of USAGE_GROUPS) {
        const { lines, total } = await loadUsageView({ by, since, repository, now: NOW }, node.disk, node.replica);
        assert.deepEqual([total, sumUsage(lines)], [expected, expected], `${days} days of ${repository} by ${by}`);
      }
    }
  }
  const { lines } = await loadUsageView({ by: 'asker', now: NOW }, node.disk, node.replica);
  assert.deepEqual(
    lines.map(({ name }) => name),
    ['(unknown)', '', 'ada'],
  );
});

test('operator / usage / a line that mixes priced and unpriced calls is marked, also after they expire', async () => {
  const node = await startedNode('a');
  const calls = [usageRecord(1, { at: NOW }), usageRecord(1, { at: NOW, model: 'local', costNanoUsd: 0 })];
  await node.replica.append(eventRecord(1, { at: NOW }, { kind: 'pr_created', subject: 'acme/app#7' }));
  for (const call of calls) await node.replica.append(call);
  for (const expired of [[], calls]) {
    const draft = new Draft(node.disk);
    draft.apply(cutUsage(expired, draft));
    await node.disk.commit({ batches: [], ops: draft.ops() });
    for (const by of USAGE_GROUPS) {
      const { lines, total } = await loadUsageView({ by, now: NOW }, node.disk, node.replica);
      const marks = [total, ...lines].map(({ isUnpriced }) => isUnpriced);
      assert.deepEqual(marks, by === 'model' ? [true, undefined, true] : [true, true], by);
    }
  }
});
