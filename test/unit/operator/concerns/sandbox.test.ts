import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConcernFacts } from '../../../../operator/health/concerns/concern.ts';
import { checkSandbox } from '../../../../operator/health/concerns/sandbox.ts';
import { cardOf } from '../../../fakes/cards.ts';

const missingSandbox = { problem: 'it is broken', fix: 'Repair it.' };

const CASES = [
  ['no node has one', {}, {}, /^no node has a sandbox.*: it is broken$/],
  ['another node has one', {}, { sandbox: true }, /^$/],
  ['a node of another org has one', {}, { sandbox: true, org: 'globex' }, /^no node has a sandbox/],
  ['this node gets work for its Jobs', { sandbox: true }, { sandbox: true }, /^tests cannot run.*: it is broken$/],
] as const;
for (const [name, own, other, expected] of CASES) {
  test(`sandbox concerns / ${name}`, () => {
    const self = cardOf('home', own);
    const members = [self, cardOf('other', other)].map((card) => ({ presence: { card } }));
    const facts = { self, members } as unknown as ConcernFacts;
    assert.match(checkSandbox({ ...facts, missingSandbox })[0]?.problem ?? '', expected);
    assert.deepEqual(checkSandbox(facts), []);
  });
}

test('sandbox concerns / a pending check is neither a success nor a failure', () => {
  const facts = { missingSandbox: { ...missingSandbox, isPending: true } } as ConcernFacts;
  assert.deepEqual(checkSandbox(facts), [{ level: 'warning', about: 'sandbox', ...missingSandbox }]);
});
