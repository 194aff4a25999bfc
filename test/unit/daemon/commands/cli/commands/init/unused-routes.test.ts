import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { editYaml } from '../../../../../../../daemon/commands/cli/commands/init/edit-yaml.ts';
import {
  listDisabledRoutes,
  planRoutes,
  replanRoutes,
} from '../../../../../../../daemon/commands/cli/commands/init/unused-routes.ts';
import { routesSection } from '../../../../../../../daemon/node/config/sections/routes.ts';
import type { Kind } from '../../../../../../../protocols/events/event.ts';
import { KINDS } from '../../../../../../../protocols/events/event-constants.ts';
import { UNROUTED_GENERAL } from '../../../../../../../protocols/generals.ts';
import { mergeRoutes, routeEvent } from '../../../../../../../roles/orchestrator/routing/routes.ts';
import { eventOf } from '../../../../../roles/orchestrator/samples.ts';

const DEFAULTS = { comments: 'on', reviews: 'on', checks: 'on', labels: 'off', pullRequests: 'off' };
const ALL = { ...DEFAULTS, labels: 'on', pullRequests: 'on' };

const load = (text: string) => ({ routes: routesSection.schema.parse(parse(text)?.routes) });

function route(text: string, kind: Kind): string[] {
  const { demands } = routeEvent(eventOf({ kind }), mergeRoutes(load(text).routes), UNROUTED_GENERAL);
  return demands.map(({ general }) => general);
}

const MERGES = { pr_merged: [], pr_closed: [] };
const ISSUES = { issue_opened: [], issue_labeled: [], issue_commented: [], issue_updated: [], issue_closed: [] };
const OWNER_ROUTES = ['issue-opened', 'issue-labeled', 'issue-commented', 'issue-updated'];
const CASES = [
  ['the default effects', DEFAULTS, { commit_graph: [], ...MERGES, ...ISSUES }],
  ['all effects', ALL, { commit_graph: [], pr_merged: ['deployment-general'] }],
  [
    'no comments',
    { ...ALL, comments: 'off', labels: 'off' },
    { commit_graph: [], pr_merged: ['deployment-general'], ...ISSUES },
  ],
] as const;

for (const [name, effects, expected] of CASES)
  test(`cli / init / with ${name}, only events whose answers nobody can use lose generals`, () => {
    const text = editYaml('', planRoutes(effects));
    const changed = KINDS.filter((kind) => route(text, kind).join() !== route('', kind).join());
    assert.deepEqual(Object.fromEntries(changed.map((kind) => [kind, route(text, kind)])), expected);
  });

test('cli / init / deleting one line turns one route on', () => {
  const text = editYaml('# mine\n', planRoutes(DEFAULTS));
  assert.equal(editYaml(text, planRoutes(DEFAULTS)), text);
  const without = text.replace(/.*issue-sorted.*\n/, '');
  assert.deepEqual(route(without, 'issue_opened'), ['triage-general', 'priority-general']);
  assert.deepEqual(listDisabledRoutes(load(without)), [
    'commit-graph',
    'pr-merged',
    'pull-request-closed',
    ...OWNER_ROUTES,
  ]);
});

test('cli / init / routes follow later effects, except those that the user wrote or deleted', () => {
  const own = '  - { name: pr-merged, match: { kind: pr_merged }, generals: [security] } # mine\n';
  const first = editYaml('', planRoutes(DEFAULTS)).replace(/.*pr-merged.*\n/, own);
  const more = editYaml(first, replanRoutes(load(first), DEFAULTS, ALL));
  assert.deepEqual(listDisabledRoutes(load(more)), ['commit-graph']);
  const fewer = editYaml(more, replanRoutes(load(more), ALL, DEFAULTS));
  assert.deepEqual(listDisabledRoutes(load(fewer)), [
    'commit-graph',
    'issue-sorted',
    'pull-request-closed',
    ...OWNER_ROUTES,
  ]);
  assert.deepEqual(route(fewer, 'pr_merged'), ['security-general']);
  assert.match(fewer, /# mine/);

  const deleted = fewer.replace(/.*issue-sorted.*\n/, '');
  assert.deepEqual(replanRoutes(load(deleted), DEFAULTS, { ...DEFAULTS, checks: 'off' }), {});
  assert.deepEqual(replanRoutes(load(''), ALL, DEFAULTS), {});
});

test('cli / init / a configuration of 0.4.0 answers issues until it may no longer comment', () => {
  const released = editYaml('', planRoutes(DEFAULTS)).replace(/.*the product owner.*\n/g, '');
  const routeAfter = (effects: typeof DEFAULTS) =>
    route(editYaml(released, replanRoutes(load(released), DEFAULTS, effects)), 'issue_commented');
  for (const effects of [DEFAULTS, { ...DEFAULTS, labels: 'on' }, { ...DEFAULTS, checks: 'off' }, ALL])
    assert.deepEqual(routeAfter(effects), ['product-owner-general']);
  assert.deepEqual(routeAfter({ ...DEFAULTS, comments: 'off' }), []);
});
