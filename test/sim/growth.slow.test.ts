import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeGrowth } from './growth/judge.ts';
import { planOf } from './growth/plan.ts';
import { GROWTH_PLANT_NAMES, type GrowthPlant } from './growth/plants.ts';
import { PROOFS, PROVERS, type Story, toPlan, twice } from './growth/stories.ts';

/** Together they reach all situations, and need no exception. The suite `simulator` runs more. */
const SEEDS = [6, 14, 16, 81];
const prefix = (start: string, names: readonly string[]) => names.map((name) => `${start} ${name}`);
const CAPABILITIES = ['model', 'credential', 'sandbox', 'tools'];
const SITUATIONS = [
  ...prefix('added', ['aggregator', 'orchestrator', 'general', 'during the work', 'owns a subject']),
  ...prefix('added with', CAPABILITIES),
  ...prefix('added without', CAPABILITIES),
  ...prefix('added', ['in a known cluster', 'in a new cluster', 'of the current release', 'of an older release']),
  ...prefix('added works on:', ['pull', 'issue', 'alert', 'question', 'command']),
  ...['outage', 'check passes', 'check blocks', 'a model checked the findings', 'has the label bug', 'has a reply'],
  ...['code-review read the diff', 'command worked in a sandbox', 'triage saw eu', 'triage saw a cluster'],
];

test('growth / with one more node, no work ends worse and no check passes with less evidence', async () => {
  const seen = new Set<string>();
  for (const seed of SEEDS) {
    const { violations, exceptions, ...run } = await judgeGrowth(planOf(seed));
    assert.deepEqual([...violations, ...exceptions], [], `npm run sim -- --growth --seed ${seed} --story`);
    for (const each of run.seen) seen.add(each);
  }
  assert.deepEqual(
    SITUATIONS.filter((each) => !seen.has(each)),
    [],
  );
});

const REVIEWS = { home: { generals: ['quality-assurance'] }, work: twice({ is: 'pull', change: 'clean' }) };
const WITHOUT_MODEL = { ...REVIEWS, added: { ...REVIEWS.home, model: false } };
const PLANTED: Record<GrowthPlant, readonly [story: Story, symptom: RegExp]> = {
  'placement ignores the model': [
    { added: { model: false }, work: twice({ is: 'issue' }) },
    /was done by a model, and is done by fixed rules/,
  ],
  'placement ignores the credential': [
    { added: { credential: 'none', sandbox: false, cluster: 'us' }, work: [{ is: 'pull', change: 'clean' }] },
    /was complete, and is not done/,
  ],
  'placement ignores the sandbox': [
    {
      gate: { credential: 'read' },
      home: { generals: PROVERS },
      added: { generals: PROVERS, sandbox: false },
      work: PROOFS,
    },
    /no longer: command worked in a sandbox/,
  ],
  'placement ignores cluster tools': [
    { added: { tools: false, cluster: 'us' }, work: [{ is: 'alert', clusters: [] }] },
    /was done, and is partial/,
  ],
  'fixed rules count as a model': [WITHOUT_MODEL, /the check passes, although no model has read the diff/],
};

for (const plant of GROWTH_PLANT_NAMES) {
  test(`growth / the property notices that ${plant}`, async () => {
    const [story, symptom] = PLANTED[plant];
    assert.match((await judgeGrowth(toPlan(story), plant)).violations.join('\n'), symptom);
  });
}
