import assert from 'node:assert/strict';
import { test } from 'node:test';
import { areaBreaks } from './area.ts';
import { CORRECTIONS } from './corrections.ts';
import { AREA_NAMES, type AreaName, currentArea, releasedAreas } from './surface.ts';

const current = new Map(await Promise.all(AREA_NAMES.map(async (name) => [name, await currentArea(name)] as const)));

function breaksIn(name: AreaName): string[] {
  const released = releasedAreas(name);
  assert.ok(released.length > 0, `no release has recorded ${name}`);
  return [...new Set(released.flatMap((area) => areaBreaks(name, area, current.get(name) ?? assert.fail(name))))];
}

const corrected = new Set(CORRECTIONS.map(({ change }) => change));

for (const name of AREA_NAMES) {
  test(`surface / ${name} / everything released keeps its meaning`, () => {
    const breaks = breaksIn(name).filter((line) => !corrected.has(line));
    assert.deepEqual(breaks, [], 'people and older nodes rely on it: docs/compatibility.md says what to do');
  });
}

test('surface / corrections / each one still applies and has a reason', () => {
  const breaks = AREA_NAMES.flatMap(breaksIn);
  for (const { change, because } of CORRECTIONS) {
    assert.ok(breaks.includes(change), `nothing is corrected any more by: ${change}`);
    assert.ok(because.length > 20, change);
  }
});
