import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { computeDigest } from '../../../../protocols/ids.ts';
import { MIN_CATCH_UP_MS, type RouteSchedule } from '../../../../protocols/work/cron.ts';
import { markdown, parse } from './parsing.ts';

/** Files that a stored set may hold, with the digests from the parser of 59284aba. Never updated. */
const RELEASED = new URL('../../../golden/general-files-59284aba.json', import.meta.url);

/** That release wrote its default into every schedule, after the prompt. */
function withCatchUp(key: string, value: unknown): unknown {
  if (key !== 'schedule') return value;
  const { cron, timeZone, ask, ...rest } = value as RouteSchedule;
  return { cron, timeZone, ask, catchUp: MIN_CATCH_UP_MS, ...rest };
}

test('definitions / 59284aba / its files keep their manifest and routes', () => {
  const released: Record<string, string> = JSON.parse(readFileSync(RELEASED, 'utf8'));
  const digests = Object.keys(released).flatMap((text) =>
    parse({ 'a.md': markdown(text) }).definitions.generals.map(({ manifest, routes, clusters }) => [
      text,
      computeDigest([JSON.stringify([manifest, routes, clusters], withCatchUp)], 8),
    ]),
  );
  assert.deepEqual(Object.fromEntries(digests), released);
});
