import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { NEWEST_RELEASE, RELEASES } from '../../scripts/rigs/surface/releases.ts';
import { type Area, areaBreaks, storedBreaks } from './area.ts';
import { CORRECTIONS } from './corrections.ts';
import { AREA_NAMES, type AreaName, currentArea, getAreaFile, STORED_AREAS } from './surface.ts';

const current = new Map(await Promise.all(AREA_NAMES.map(async (name) => [name, await currentArea(name)] as const)));
const readArea = (file: string) => JSON.parse(readFileSync(file, 'utf8')) as Area;

function listNewestBreaks(name: AreaName): string[] {
  return areaBreaks(name, readArea(getAreaFile(NEWEST_RELEASE, name)), current.get(name) ?? assert.fail(name));
}

function listStoredBreaks(name: AreaName): string[] {
  const files = RELEASES.map((release) => getAreaFile(release, name)).filter(existsSync);
  const breaks = files.flatMap((file) => storedBreaks(name, readArea(file), current.get(name) ?? assert.fail(name)));
  return [...new Set(breaks)];
}

function assertCorrected(breaks: readonly string[]): void {
  const uncorrected = breaks.filter((line) => !CORRECTIONS.some(({ change }) => change === line));
  assert.deepEqual(uncorrected, [], 'this breaks the promise of docs/compatibility.md');
}

for (const name of AREA_NAMES) {
  test(`surface / ${name} / everything in the newest release keeps its meaning`, () => {
    assertCorrected(listNewestBreaks(name));
  });
}

for (const name of STORED_AREAS) {
  test(`surface / ${name} / the stored data of every release stays readable`, () => {
    assertCorrected(listStoredBreaks(name));
  });
}

test('surface / corrections / each one still applies and has a reason', () => {
  const breaks = [...AREA_NAMES.flatMap(listNewestBreaks), ...STORED_AREAS.flatMap(listStoredBreaks)];
  for (const { change, because } of CORRECTIONS) {
    assert.ok(breaks.includes(change), `nothing is corrected any more by: ${change}`);
    assert.ok(because.length > 20, change);
  }
});
