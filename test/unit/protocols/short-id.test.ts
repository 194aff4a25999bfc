import assert from 'node:assert/strict';
import { test } from 'node:test';
import { abbreviatesId, resolveShortId } from '../../../protocols/ids.ts';

const EVENT = 'github:117043f9-a6e8-4e0d-98d6-e6402d982e73';
const CASES: readonly [given: string, expected: boolean][] = [
  ['117043f9', true],
  ['github:1170', true],
  ['982e73', true],
  [EVENT, true],
  ['a6e8', false],
  ['', false],
];

for (const [given, expected] of CASES) {
  test(`ids / short / ${JSON.stringify(given)} is ${expected ? '' : 'not '}short for ${EVENT}`, () => {
    assert.equal(abbreviatesId(EVENT, given), expected);
  });
}

test('ids / short / a run is abbreviated by its beginning, with or without its prefix', () => {
  assert.deepEqual(
    ['mm-3f2a', '3f2a', '9c'].map((given) => abbreviatesId('mm-3f2a000000000000009c', given)),
    [true, true, true],
  );
});

test('short id / a name that two sources use means neither', () => {
  assert.equal(resolveShortId(['github:job-1', 'gitea:job-1'], 'job-1'), undefined);
});

test('short id / a whole name is found although longer ones start with it', () => {
  const ids = ['github:discussion-10', 'github:discussion-1', 'github:discussion-11'];
  assert.deepEqual(
    ['discussion-1', 'sion-11', 'discussion'].map((given) => resolveShortId(ids, given)),
    ['github:discussion-1', 'github:discussion-11', undefined],
  );
});
