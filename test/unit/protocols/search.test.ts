import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildRouteViews } from '../../../operator/views/views.ts';
import { listDetails, searchRoutes } from '../../../protocols/display/route-text.ts';
import { createNameMatcher, hasTerms, parseSearch } from '../../../protocols/display/search.ts';
import { DEFAULT_ROUTES } from '../../../roles/orchestrator/routing/default-routes.ts';

const CASES: readonly (readonly [typed: string, text: string, matches: boolean, kind?: string])[] = [
  ['"sql injection"', 'An SQL\ninjection', true],
  ['“sql injection” login', 'Login: SQL injection', true],
  ["'sql injection'", 'SQL injection', true],
  ['"sql injection"', 'An injection into SQL', false],
  ['"sql inj', 'SQL injection', true],
  ["don't retry", 'Don’t ever retry', true],
  ['"a.b (c"', 'a.b (c)', true],
  ['cafe', 'Café', true],
  ['CAFÉ', 'cafe\u0301', true],
  ['"resume 🎉"', 'Re\u0301sume\u0301 🎉', true],
  ['ошибка', 'ОШИБКА', true],
  ['[a-z]^\\', 'matches [a-z]^\\d', true],
  ['strasse lodz', 'Straße in Łódź', true],
  ['ハス', 'バス', false],
  ['pull request zebra', 'Zebra', true, 'pr_created'],
  ['PRs merged', '', true, 'pr_merged'],
  ['PRs merged', '', false, 'pr_created'],
  ['"issue opened"', '', true, 'issue_opened'],
  ['pushes', '', true, 'commit_graph'],
  ['request timeout', 'A timeout', false, 'pr_created'],
];
for (const [typed, text, matches, kind = 'other'] of CASES) {
  test(`search / ${typed} ${matches ? 'finds' : 'does not find'} ${JSON.stringify(text)} of the kind ${kind}`, () => {
    assert.equal(hasTerms(parseSearch(typed), text, [kind]), matches);
  });
}

test('search / part of a name is enough, unless it is in quotes', () => {
  const find = (typed: string) => ['Bob.Smith', 'bob', 'alice'].filter(createNameMatcher(typed));
  assert.deepEqual(['bob', 'smith', '"Bob"'].map(find), [['Bob.Smith', 'bob'], ['Bob.Smith'], ['bob']]);
});

const ROUTES = buildRouteViews(
  DEFAULT_ROUTES.map((rule) => ({ ...rule, schedule: undefined, variants: undefined, origin: 'default' as const })),
  'triage-general',
).map((route) => ({ ...route, matched: 0, matchedSince: '' }));

test('search / routes are found by the everyday names of their events', () => {
  for (const [typed, found, omitted] of [
    ['alert', 'needs-attention', 'pr-created'],
    ['alerts', 'needs-attention', 'pr-created'],
    ['pull request', 'pr-created', 'issue-opened'],
    ['issue opened', 'issue-sorted', 'issue-commented'],
    ['push', 'commit-graph', 'pr-merged'],
  ] as const) {
    const names = searchRoutes(ROUTES, typed).map(({ name }) => name);
    assert.deepEqual([names.includes(found), names.includes(omitted)], [true, false], typed);
  }
});

test('search / a route explains its conditions', () => {
  const route = ROUTES.find(({ name }) => name === 'pr-created') ?? assert.fail();
  const { means } = Object.fromEntries(listDetails(route));
  assert.equal(means, 'pull request opened; except: the pull request is already closed or merged');
});
