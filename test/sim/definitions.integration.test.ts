import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listSetActions } from '../../operator/definitions/audit.ts';
import { checkDefinitions } from '../../operator/definitions/concerns.ts';
import { shortenSetId } from '../../protocols/display/set-text.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { judgeSets } from './definitions/checks.ts';
import { drawPlan, NODES, type Plan } from './definitions/plan.ts';
import { runSets } from './definitions/run.ts';

/** Excerpt of what `npm run sim -- --definitions` does at full size. */
const SEEDS = [6, 53];

/** Both sides of a partition replace the first set, and issues are opened before, during and after it. */
const PARTITION: Plan = {
  seed: 1,
  mode: 'copied',
  nodes: NODES,
  faults: [{ type: 'partition', at: 20_000, ms: 120_000, nodes: ['orc-eu', 'gen-eu'], way: 'both' }],
  applies: [
    { at: 5_000, node: 'orc-us', by: 'alice', generals: ['anywhere'] },
    { at: 40_000, node: 'orc-us', by: 'bob', generals: ['anywhere', 'everywhere'] },
    { at: 50_000, node: 'orc-eu', by: 'carol', generals: ['european'] },
  ],
  deliveries: [19_000, 60_000, 139_000, 200_000].map((at, id) => ({
    at,
    id,
    kind: 'issue_opened',
    subject: `acme/app#${id + 1}`,
    to: 'agg-us',
  })),
};

test('simulator / definitions / two applies in a partition end with one set, and every node names the loser', async () => {
  const run = await runSets(PARTITION);
  assert.partialDeepStrictEqual(judgeSets(run), { applies: 3, lostSets: 1 });
  assert.deepEqual(judgeSets(run).violations, []);
  const [, loser = assert.fail(), winner = assert.fail()] = run.applied.map(({ stamp }) => stamp);
  assert.equal(run.world.running().length, NODES.length);
  for (const { card, roster, runtime, sets = assert.fail() } of run.world.running()) {
    assert.deepEqual(sets.current()?.stamp, winner, card.name);
    const concerns = checkDefinitions({ self: card, members: roster.members(), sets, now: runtime.wall() });
    assert.equal(concerns.length, 1, card.name);
    assert.match(JSON.stringify(concerns), new RegExp(`bob.*${shortenSetId(loser)}.*carol`));
    assert.partialDeepStrictEqual(
      listSetActions(sets).filter(({ action }) => action === 'definitions-lost'),
      [{ actor: 'bob', payload: { set: shortenSetId(loser), winner: { set: shortenSetId(winner) } } }],
    );
  }
  const answered = (id: number) =>
    run.observer.storyOf(buildEventId('github', `event-${id}`)).tasks.map(({ general }) => general);
  assert.ok(answered(1).includes('anywhere'), 'the losing set was in effect on its side');
  assert.deepEqual(answered(3).sort(), ['european', 'product-general']);
});

test('simulator / definitions / changes amid faults lose no task, and repeat none', async () => {
  const results = [];
  for (const seed of SEEDS) results.push(judgeSets(await runSets(drawPlan(seed))));
  assert.deepEqual(
    results.flatMap(({ seed, violations }) => violations.map((what) => `seed ${seed}: ${what}`)),
    [],
    'npm run sim -- --definitions --story --seed N shows details',
  );
  assert.ok(results.every(({ applies, answers }) => applies > 1 && answers > 0));
});
