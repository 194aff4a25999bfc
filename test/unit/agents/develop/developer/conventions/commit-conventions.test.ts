import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyCommitConventions } from '../../../../../../agents/develop/developer/conventions/commit-conventions.ts';
import { describeChanges } from '../../../../../../agents/develop/developer/names.ts';

const TYPED = ['fix: a', 'feat(api)!: b', 'chore: c', 'docs: d', 'Update README.md'];
const BY_PACKAGE = ['net/http: a', 'cmd: b', 'os: c', 'io: d', 'fmt: e'];

const FORMS: readonly (readonly [id: string, subjects: readonly string[], given: string, wanted: string])[] = [
  ['gets a type where most have one', TYPED, 'Round the fee\n\nWhy.', 'fix: round the fee\n\nWhy.'],
  ['keeps the capitals of a name', TYPED, 'README names the fee', 'fix: README names the fee'],
  ['keeps its own type', TYPED, 'perf(fee): round once', 'perf(fee): round once'],
  ['gets no type where subjects name a package', BY_PACKAGE, 'Round the fee', 'Round the fee'],
  ['gets no type from a short history', TYPED.slice(0, 4), 'Round the fee', 'Round the fee'],
];
for (const [id, subjects, given, wanted] of FORMS) {
  test(`developer / form of commits / a message ${id}`, () => {
    assert.equal(applyCommitConventions(given, 'fix', { subjects, signOff: false }), wanted);
  });
}

const CHANGE = { files: [], tests: [], remove: ['old.js'], rest: [], confidence: 1 };
const FIRST = { ...CHANGE, commitMessage: 'Round the fee', notes: 'Totals may differ by a cent.' };
const REPAIR = { ...CHANGE, commitMessage: 'Correct an import', notes: 'It needs Node 22.' };

test('developer / description / a repair neither names the change nor drops earlier notes', () => {
  assert.deepEqual(describeChanges([{ ...REPAIR, remove: [], notes: '' }, FIRST, FIRST, REPAIR]), {
    commitMessage: 'Round the fee',
    notes: 'Totals may differ by a cent.\n\nIt needs Node 22.',
  });
});

test('developer / description / notes that a later answer extends appear once', () => {
  const notes = `${FIRST.notes} ${REPAIR.notes}`;
  assert.equal(describeChanges([FIRST, { ...REPAIR, notes }]).notes, notes);
});

test('developer / description / empty text replaces nothing', () => {
  const empty = { ...REPAIR, commitMessage: ' ', notes: '', describesAll: true };
  assert.deepEqual(describeChanges([FIRST, empty]), { commitMessage: FIRST.commitMessage, notes: FIRST.notes });
});

test('developer / description / an answer that describes everything replaces those before it', () => {
  assert.deepEqual(describeChanges([FIRST, { ...REPAIR, describesAll: true }]), {
    commitMessage: REPAIR.commitMessage,
    notes: REPAIR.notes,
  });
});
