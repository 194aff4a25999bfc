import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runCli } from '../../../../../../daemon/commands/cli/cli.ts';
import { routesRendering } from '../../../../../../daemon/commands/cli/commands/work/routes-view.ts';
import { PLAIN } from '../../../../../../daemon/commands/cli/output/paint.ts';
import { warning } from '../../../../../../operator/health/concerns/concern.ts';
import { buildRouteViews } from '../../../../../../operator/views/views.ts';
import { mergeRoutes } from '../../../../../../roles/orchestrator/routing/routes.ts';
import { fakeTerminal } from '../fake-terminal.ts';
import { json, operatorServer } from '../operator-server.ts';

const OWN = { name: 'billing', match: { kind: 'deployment_created', label: 'needs review' }, generals: ['analytics'] };
const ROUTES = buildRouteViews(
  mergeRoutes([OWN]).map(({ schedule: _schedule, variants: _variants, ...route }) => ({
    ...route,
    match: { ...route.match },
  })),
  'general-purpose-general',
).map((route) => ({ ...route, matched: 12, matchedSince: '2026-12-13T11:00:00.000Z', orchestrators: ['boss'] }));

for (const width of [undefined, 80, 120]) {
  test(`cli / routes / -o wide shows every condition, in ${width ?? 'a pipe with 80'} columns`, () => {
    const text = routesRendering.table(ROUTES, { paint: PLAIN, width, wide: true, now: 0 });
    for (const line of text.split('\n')) assert.ok(line.length <= (width ?? 80), line);
    const names = [...text.matchAll(/^(\S+) +12 /gm)].map(([, name]) => name);
    assert.deepEqual(names, routesRendering.names(ROUTES));
    assert.match(text, /^YOUR ROUTES .*\nbilling .*\n(?: .*\n)+\nBUILT-IN ROUTES /m);
    const unwrapped = text.replaceAll(/\|\n +/g, '|');
    for (const { match, except = [] } of ROUTES) {
      for (const [key, value] of [match, ...except].flatMap((each) => Object.entries(each))) {
        assert.ok(unwrapped.includes(`${key}=${[value].flat().join('|')}`), `${key}=${value}`);
      }
    }
    assert.match(text, /^unrouted .*\n +when +no other route matches$/m);
  });
}

test('cli / routes / own routes and the built-in ones that matched fit one screen', () => {
  const routes = ROUTES.map((route, at) => ({ ...route, matched: at >= 1 && at <= 10 ? 12 : 0 }));
  const text = routesRendering.table(routes, { paint: PLAIN, width: 80, wide: false, now: 0 });
  const lines = text.split('\n');
  assert.ok(lines.length <= 24 && lines.every(({ length }) => length <= 80), text);
  const names = [...text.matchAll(/^(\S+) +\d+ /gm)].map(([, name]) => name);
  assert.deepEqual(names, routesRendering.names(routes).slice(0, 11));
  assert.match(text, /^billing .*\n +when +kind=deployment_created/m);
  assert.ok(text.includes(`${routes.length - 11} built-in routes matched no event. Add -o wide`));
});

test('cli / routes / warnings go to standard error, and JSON remains a list', async (t) => {
  const concerns = [warning('settings', `other orchestrators differ: ${'chief, '.repeat(20)}boss`, 'Align them.')];
  const { socket } = await operatorServer(t, { '/v1/routing': json({ routes: ROUTES, concerns }) });
  const terminal = fakeTerminal();
  assert.equal(await runCli(['routes', '-o', 'json', '--socket', socket], terminal), 0);
  assert.deepEqual(JSON.parse(terminal.out()), JSON.parse(JSON.stringify(ROUTES)));
  assert.match(terminal.err(), /^warning: other orchestrators differ.*fix: Align them\.\n$/s);
  for (const line of terminal.err().split('\n')) assert.ok(line.length <= 80, line);
});

test('cli / routes / matchers are not shown as alternatives, and their limit is named', () => {
  const match = { alertLabels: ['team="db"', 'env!=dev'] };
  const routes = ROUTES.slice(0, 1).map((route) => ({ ...route, match, incidents: 'on' as const }));
  const text = routesRendering.table(routes, {
    paint: PLAIN,
    width: 80,
    wide: false,
    now: 0,
  });
  assert.match(text, /when +alertLabels: team="db", env!=dev\n.*limit +per incident/s);
});
