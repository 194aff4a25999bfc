// Needs its own process: this simulator replaces the global Web Crypto.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runOrgs } from './orgs/org-run.ts';
import { planOf } from './orgs/plan.ts';
import { ORG_PLANTS, type OrgPlant } from './orgs/plants.ts';
import { isClean } from './whole/summary.ts';

/** Runs only need processor time, so on a busy machine they can take many times as long. */
const PATIENT = { timeout: 600_000 };
/** Excerpt of what `npm run sim -- --orgs 2` does at full size. */
const SEEDS = [1, 2, 3, 4, 5, 6];

test('two orgs / a seed / gives identical runs, byte for byte', PATIENT, async () => {
  const [first, second] = [await runOrgs(planOf(7)), await runOrgs(planOf(7))];
  assert.ok(first.trace.lines.length > 50);
  assert.equal(first.trace.hash(), second.trace.hash());
});

test('two orgs / many seeds / nothing leaks, nobody gets in, and all work ends once (W7)', PATIENT, async () => {
  const outcomes = [];
  for (const seed of SEEDS) outcomes.push(await runOrgs(planOf(seed)));
  assert.deepEqual(
    outcomes.flatMap(({ plan: { seed }, violations }) => violations.map(({ what }) => ({ seed, what }))),
    [],
    'npm run sim -- --orgs 2 --story --seed N shows details',
  );
  assert.ok(outcomes.some(({ events }) => events > 5));
});

/** Where the search for a seed that detects the bug begins. */
const FIRST: Readonly<Record<OrgPlant, number>> = {
  'the card names the org': 1,
  'share not asked again': 1,
  'old revocation list accepted': 4,
  'quota counted after the work': 17,
  'open connections not checked again': 8,
};
const TRIES = 60;

for (const plant of ORG_PLANTS) {
  test(`two orgs / teeth / ${plant} is detected`, PATIENT, async () => {
    for (let seed = FIRST[plant]; seed < FIRST[plant] + TRIES; seed++) {
      if (!isClean(await runOrgs(planOf(seed), plant))) return;
    }
    assert.fail(`${TRIES} seeds did not detect it`);
  });
}

test(
  'two orgs / a slow connection / a request that waits to leave is decided again when the policy changes',
  PATIENT,
  async () => {
    const silence = { type: 'border silent', at: 17_017, node: 'acme-2', ms: 24_634 } as const;
    assert.deepEqual((await runOrgs({ ...planOf(811), faults: [silence] })).violations, []);
  },
);
