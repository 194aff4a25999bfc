import assert from 'node:assert/strict';
import { test } from 'node:test';
import { routesRendering } from '../../../../../daemon/commands/cli/commands/work/routes-view.ts';
import { PLAIN } from '../../../../../daemon/commands/cli/output/paint.ts';
import { listLocallyRouted } from '../../../../../operator/health/concerns/work.ts';
import { listVariants } from '../../../../../roles/orchestrator/routing/learning/variants.ts';
import { mergeRoutes } from '../../../../../roles/orchestrator/routing/routes.ts';
import { buildUnmatchedRoutes } from '../../../../fakes/routes.ts';
import { configOf, faultOf } from './loading.ts';

const TWO = 'variants: [{ name: a }, { name: b }]';

test('config / variants / inherit from their route, and are shown with their shares', async () => {
  const variants = '[{ name: a, weight: 3 }, { name: b, generals: [triage], strategy: capability, model: openai/x }]';
  const { config } = await configOf({ yaml: `routes: [{ name: r, generals: [security], variants: ${variants} }]` });
  const routes = mergeRoutes(config.routes, { defaults: false });
  assert.deepEqual(listLocallyRouted(routes, []), ['security-general', 'triage-general']);
  const views = buildUnmatchedRoutes(
    routes.map((route) => ({ ...route, match: {}, variants: listVariants(route) })),
    'nobody',
  );
  assert.match(
    routesRendering.table(views, { paint: PLAIN, width: undefined, wide: false, now: 0 }),
    /75% a: security-general, round_robin\n +to +25% b: triage-general, capability, model openai\/x/,
  );
});

const FAULTS: readonly (readonly [routes: string, problem: RegExp])[] = [
  [`{ ${TWO} }`, /needs a name/],
  [`{ name: r, ${TWO} }, { name: r }`, /routes\[\d\]\S*: .*another route/],
  ['{ name: r, variants: [{ name: a }] }', /must have 2 to 8 variants/],
  ['{ name: r, variants: [{ name: a }, { name: a }] }', /routes\[0\]\.variants\S*: .*same name/],
  ['{ name: r, variants: [{ name: a, weight: 0 }, { name: b }] }', /weight/],
  [
    '{ name: r, variants: [{ name: a, model: gpt }, { name: b }] }',
    /routes\[0\]\.variants\[0\]\.model: .*PROVIDER\/MODEL/,
  ],
  ['{ name: r, orgs: [self, globex], variants: [{ name: a, model: a/b }, { name: b }] }', /partner orgs use their own/],
  ['{ generals: [security, security-general], strategy: learned }', /list at least two/],
  ['{ name: r, generals: [security], variants: [{ name: a }, { name: b, strategy: learned }] }', /list at least two/],
];

for (const [routes, problem] of FAULTS) {
  test(`config / variants / refuses ${routes}`, async () => {
    assert.match((await faultOf({ yaml: `routes: [${routes}]` })).message, problem);
  });
}
