import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createLineMapper } from '../../../../../agents/review/remarks/follow-line.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';

const OLD = ['a', 'b', 'c', 'd', 'e'];
const CASES: readonly {
  id: string;
  now: readonly string[];
  line: number;
  is: readonly [number, number] | undefined;
}[] = [
  { id: 'nothing changed', now: OLD, line: 3, is: [3, 3] },
  { id: 'two lines above it', now: ['x', 'y', ...OLD], line: 3, is: [5, 5] },
  { id: 'one line less above it', now: ['b', 'c', 'd', 'e'], line: 3, is: [2, 2] },
  { id: 'lines above and below it', now: ['x', 'a', 'b', 'c', 'y', 'd', 'e'], line: 3, is: [4, 4] },
  { id: 'another line in its place', now: ['a', 'b', 'x', 'd', 'e'], line: 3, is: [3, 3] },
  { id: 'two lines in its place', now: ['a', 'b', 'x', 'y', 'd', 'e'], line: 3, is: [3, 4] },
  { id: 'the last line written anew', now: ['a', 'b', 'c', 'd', 'x'], line: 5, is: [5, 5] },
  { id: 'deleted', now: ['a', 'b', 'd', 'e'], line: 3, is: undefined },
  { id: 'no such line', now: OLD, line: 9, is: undefined },
];
for (const { id, now, line, is } of CASES) {
  test(`review / a line is followed: ${id}`, () => {
    const place = createLineMapper(OLD.join('\n'), now.join('\n'))(line);
    assert.deepEqual(place && [place.from, place.to], is);
    assert.equal(place?.isSame === true, is !== undefined && now[(is[0] ?? 0) - 1] === OLD[line - 1]);
  });
}

test('review / a line that still exists is found, whatever changed around it', () => {
  const random = seeded(7);
  for (let round = 0; round < 300; round++) {
    const old = Array.from({ length: 1 + Math.floor(random() * 12) }, (_, i) => `line ${i}`);
    const now = old.flatMap((line) => {
      const added = random() < 0.3 ? [`new ${random()}`] : [];
      return random() < 0.3 ? added : [...added, line];
    });
    const follow = createLineMapper(old.join('\n'), now.join('\n'));
    for (const [i, line] of old.entries()) {
      const place = follow(i + 1);
      const is = now.indexOf(line) + 1;
      assert.equal(place?.isSame === true, is > 0, `${old} → ${now}: ${line}`);
      if (is > 0) assert.equal(place?.from, is);
      else if (place !== undefined) assert.ok(now.slice(place.from - 1, place.to).every((each) => !old.includes(each)));
    }
  }
});
