import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkAnswered } from '../../../../../../../daemon/commands/cli/commands/init/answer-state.ts';
import type { ExplainView } from '../../../../../../../protocols/api/operator.ts';

const CLEAN = { attempts: [], result: { answer: { findings: [] } } };
const FOUND = { attempts: [], result: { answer: { findings: [{}] } } };
const POSTED = { kind: 'review', doneAt: 1, ref: { url: 'link' } };

function judge(fields: object, state: 'on' | 'off' = 'on', hasOpenFindings = false): string | undefined {
  const view: Partial<ExplainView> = { waiting: [], tasks: [], settled: { at: 1, outcome: 'done' }, ...fields };
  return JSON.stringify(checkAnswered(view as ExplainView, { comments: state, reviews: state }, hasOpenFindings));
}

const CASES = [
  ['posted findings', { tasks: [FOUND], effects: [POSTED] }, /"done".*link/],
  ['no findings', { tasks: [CLEAN] }, /"done".*there were no findings/],
  ['rejected findings', { tasks: [FOUND], judgements: [{ verdicts: [{ outcome: 'rejected' }] }] }, /"done"/],
  ['only a check run', { tasks: [FOUND], effects: [{ ...POSTED, kind: 'check-run' }] }, /"blockers".*not been posted/],
  ['an unfinished comment', { tasks: [FOUND], effects: [POSTED, { kind: 'comment' }] }, /"blockers".*not been posted/],
  [
    'a skipped draft',
    { tasks: [{ result: { ...CLEAN.result, leftOut: 'reviews.drafts' } }] },
    /"blockers".*reviews\.drafts/,
  ],
  [
    'a requested specialist that has yet to read',
    {
      tasks: [
        { result: { ...CLEAN.result, requested: [{ general: 'security-general' }] } },
        { general: 'security-general', result: { ...CLEAN.result, passed: 'no signal' } },
      ],
    },
    /"blockers".*working/,
  ],
  ['open work', { tasks: [CLEAN], settled: undefined }, /"blockers".*working/],
  ['a dead task', { tasks: [{ attempts: [], dead: 'refused', fix: 'Grant it.' }] }, /"blockers":\["refused","Grant it/],
  [
    'rules in place of the model',
    { tasks: [{ result: { incomplete: { cause: 'model' } } }], effects: [POSTED] },
    /"blockers".*model was not/,
  ],
] as const;

for (const [name, fields, expected] of CASES)
  test(`cli / init / the last step with ${name}`, () => assert.match(judge(fields) ?? '', expected));

test('cli / init / an event without work is no answer, and effects that are off are named', () => {
  assert.equal(judge({}), undefined);
  assert.match(judge({ tasks: [FOUND] }, 'off') ?? '', /"done".*comments and reviews are disabled/);
});

test('cli / init / an event without findings is no answer if another event has the review', () => {
  assert.equal(judge({ tasks: [CLEAN] }, 'on', true), undefined);
  assert.equal(judge({ tasks: [CLEAN], reviewedFor: [{ general: 'security-general', eventId: 'other' }] }), undefined);
  assert.match(judge({ tasks: [FOUND], effects: [POSTED] }, 'on', true) ?? '', /"done".*link/);
});
