import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runAll } from './whole/pool.ts';
import { run } from './whole/run.ts';
import { FIRST_SEED_WITH_LIES, scheduleOf } from './whole/schedule.ts';
import { stallScheduleOf } from './whole/stalls.ts';
import { isClean, RECOVERY_MS, type Result, summaryOf } from './whole/summary.ts';

/** Excerpt of what `npm run sim` does at full size. */
const SEEDS = 5;
const EVENTS = 40;

test('simulator / a seed / gives the same run, byte for byte, in another thread', async () => {
  const [seed, events] = [7, 60];
  const hashes: string[] = [];
  const jobs = [{ seed, events }];
  await runAll(
    () => jobs.pop(),
    ({ hash }) => hashes.push(hash),
  );
  const { trace } = await run(scheduleOf({ seed, events }));
  assert.ok(trace.lines.length > 100);
  assert.deepEqual(hashes, [trace.hash()]);
});

test('simulator / two seeds / give different runs', async () => {
  const [first, second] = await Promise.all([1, 2].map((seed) => run(scheduleOf({ seed, events: 20 }))));
  assert.notEqual(first?.trace.hash(), second?.trace.hash());
});

test('simulator / many seeds / nothing is lost, duplicated or left undone', async () => {
  const results: Result[] = [];
  let next = 1;
  await runAll(
    () => (next <= SEEDS ? { seed: next++, events: EVENTS } : undefined),
    (result) => results.push(result),
  );
  assert.equal(results.length, SEEDS);
  assert.deepEqual(
    results.filter((each) => !isClean(each)).map(({ seed, counts }) => ({ seed, ...counts })),
    [],
    'npm run sim -- --events 40 --story --seed N shows details',
  );
  const { events, recoveryP99Ms } = summaryOf(results);
  assert.ok(events > (SEEDS * EVENTS) / 2, `${events} events were acknowledged`);
  assert.ok(recoveryP99Ms < RECOVERY_MS, `${recoveryP99Ms} ms`);
});

test('simulator / a member that lies / delays, ends and duplicates nothing', async () => {
  const seeds = Array.from({ length: 4 }, (_, i) => FIRST_SEED_WITH_LIES + 3 + i);
  const outcomes = [];
  for (const seed of seeds) outcomes.push(await run(scheduleOf({ seed, events: 20 })));
  assert.ok(outcomes.some(({ schedule }) => schedule.faults.some(({ type }) => type === 'lie')));
  assert.deepEqual(
    outcomes.flatMap(({ violations }) => violations.map(({ what }) => what)),
    [],
  );
});

test('simulator / a disk that stalls / delays no work of other nodes, and repeats no effect (L12)', async () => {
  const schedule = stallScheduleOf({ seed: 11, events: 60 });
  assert.ok(schedule.faults.some((fault) => fault.type === 'disk stall' && fault.ms > 180_000));
  const { violations, troubles } = await run(schedule);
  assert.deepEqual([violations, troubles], [[], []]);
});
