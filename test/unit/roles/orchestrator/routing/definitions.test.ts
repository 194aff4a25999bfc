import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listNarrowedReviews } from '../../../../../agents/review/routing/narrowed-reviews.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { followRoutes } from '../../../../../roles/orchestrator/routing/definitions/route-source.ts';
import {
  buildRouteTable,
  type LocalRouting,
  type RouteTable,
} from '../../../../../roles/orchestrator/routing/definitions/route-table.ts';
import {
  buildFirstDistribution,
  planPlacement,
  restoreDemands,
} from '../../../../../roles/orchestrator/routing/distribution.ts';
import { routeEvent } from '../../../../../roles/orchestrator/routing/routes.ts';
import { MemorySets, parseValid } from '../../../../fakes/memory-sets.ts';
import { eventOf, pullRequest } from '../samples.ts';

type Files = Record<string, string>;

const general = (frontMatter: string) => `---\n${frontMatter}\n---\nCheck it.\n`;
const routes = (...rules: string[]) => ({ 'routes.yaml': `routes:\n${rules.map((each) => `  - ${each}\n`).join('')}` });
const BILLING = { 'billing.md': general('when: { paths: [billing/] }') };
const OPENED = eventOf({ data: { pullRequest: pullRequest() } });
const PUSHED = { ...OPENED, kind: 'pr_updated', type: 'com.github.pull_request.synchronize' } as const;

const tableOf = (files: Files, local: LocalRouting = {}) => buildRouteTable(local, new MemorySets().apply(files));
const listOwn = ({ routes }: RouteTable) =>
  routes.flatMap(({ name, origin, definitions }) =>
    origin === 'file' ? `${name} ${definitions?.version ?? '-'}` : [],
  );

function route(event: MeshEvent, table: RouteTable, isReviewer = (_general: string) => true) {
  const review = event === PUSHED ? 'changed' : undefined;
  return routeEvent(event, table.routes, 'fallback', { trust: 'member', review }, { isReviewer });
}

test('applied routes / local ones come first, and unnamed ones of both sources do not collide', () => {
  const local = {
    routes: [{ generals: ['triage'] }],
    generals: parseValid({ 'style.md': general('when: { events: issue }') }).generals,
  };
  const table = tableOf({ ...BILLING, ...routes('{ match: { kind: pr_merged }, generals: [triage] }') }, local);
  assert.deepEqual(listOwn(table), ['route-1 -', 'style.md -', 'routes.yaml-1 1', 'billing.md 1']);
  assert.deepEqual(table.applied?.overridden, []);
});

test('applied routes / a local route, file or directory of the same name wins, and is reported', () => {
  const files = {
    ...BILLING,
    'style.md': general('when: { events: alert }'),
    ...routes('{ name: pr-created, enabled: false }', '{ name: talk, match: { kind: discussion } }'),
  };
  const table = tableOf(files, {
    routes: [
      { name: 'pr-created', generals: ['security'] },
      { name: 'talk', enabled: false },
    ],
    generals: parseValid({ 'style.md': general('when: { events: issue }') }).generals,
    directories: ['billing'],
  });
  assert.deepEqual(listOwn(table), ['pr-created -', 'style.md -']);
  assert.deepEqual(table.applied?.overridden.toSorted(), ['billing.md', 'pr-created', 'style.md', 'talk']);
  assert.deepEqual([...table.generals.keys()], ['style']);
});

test('applied routes / a general that is named like a built-in route does not replace it', () => {
  const table = tableOf({ 'pr-created.md': general('when: { events: issue }') });
  assert.ok(route(OPENED, table).rules.includes('pr-created'));
});

test('applied routes / the route of a general takes no event from the general for unrouted events', () => {
  const list = (files: Files) => route(OPENED, tableOf(files, { defaults: false })).demands.map((each) => each.general);
  assert.deepEqual(list(BILLING), ['billing', 'fallback']);
  assert.deepEqual(list(routes('{ match: { kind: pr_created }, generals: [triage] }')), ['triage-general']);
});

for (const local of [{}, { reviewers: 'one' }, { defaults: false }] as const) {
  for (const isReviewer of [true, false]) {
    const kind = isReviewer ? 'reviewer' : 'commenter';
    test(`applied routes / a ${kind} of pull requests gets each head once, with ${JSON.stringify(local)}`, () => {
      const table = tableOf({ ...BILLING, 'other.md': general('when: { branches: release }') }, local);
      for (const event of [OPENED, PUSHED]) {
        const { rules, repeated } = route(event, table, () => isReviewer);
        assert.deepEqual([rules.filter((name) => name.endsWith('.md')), repeated], [['billing.md'], []]);
      }
    });
  }
}

test('applied routes / a waiting task keeps the clusters of its route after the route is removed', () => {
  const routing = route(OPENED, tableOf({ 'eu.md': general('when: { events: pull_request }\nwhere: [eu]') }));
  const view = { org: 'acme', region: '', offerings: () => [], cursor: () => 0 };
  const placement = planPlacement(routing.demands, OPENED.subject, view);
  const record = buildFirstDistribution({ event: OPENED, routing, placement, number: 0, at: 0, deadline: 0 });
  assert.partialDeepStrictEqual(restoreDemands(record, OPENED, [])[0], { general: 'eu', clusters: ['eu'] });
});

test('applied routes / the digest of the reviews changes only if a pull request may get other reviewers', () => {
  const sets = new MemorySets();
  const source = followRoutes({ digest: 'local' }, sets);
  const digestOf = (files: Files) => sets.apply(files) && source.current().reviewDigest;
  const others = { 'ci.md': general('when: { events: ci_failed }'), 'security.md': 'Check the logins.\n' };
  assert.equal(digestOf(others), 'local');
  const withReviewer = digestOf(BILLING);
  assert.equal(digestOf({ ...others, 'billing.md': `${BILLING['billing.md']}And more.\n` }), withReviewer);
  assert.equal(new Set(['local', withReviewer, digestOf(routes('{ name: pr-created, enabled: false }'))]).size, 3);
  assert.equal(source.current().digest, 'local');
});

const THREE = 'generals: [architecture, security, code-review]';
const replace = (fields: string) => routes(`{ name: pr-created, strategy: broadcast, ${fields} }`);
const ON_OPEN = 'match: { kind: pr_created }';
const EXTRA = `{ ${ON_OPEN}, generals: [legal] }`;

const NARROWING: readonly (readonly [string, Files, Files, RegExp])[] = [
  ['a disabled route', {}, routes('{ name: pr-created, enabled: false }'), /pr-created is removed.*code-review/],
  ['no review of new commits', {}, routes('{ name: new-commits, match: { review: changed } }'), /new commits/],
  ['no answer to why', {}, routes('{ name: review-why, enabled: false }'), /mindmesh why/],
  ['fewer generals', {}, replace(`${ON_OPEN}, generals: [security, code-review]`), /by architecture-general$/],
  ['a narrower match', {}, replace(`match: { kind: pr_created, branch: main }, ${THREE}`), /is changed/],
  [
    'a variant without the code reviewer',
    {},
    replace(`${ON_OPEN}, ${THREE}, variants: [{ name: a }, { name: b, generals: [architecture, security] }]`),
    /by code-review-general$/,
  ],
  ['a learned choice', {}, routes(`{ name: pr-created, ${ON_OPEN}, ${THREE}, strategy: learned }`), /code-review/],
  ['an earlier strategy', {}, routes('{ name: first, generals: [security] }'), /first changes the strategy/],
  [
    'an earlier model',
    {},
    routes(`{ name: x, ${ON_OPEN}, generals: [qa], variants: [{ name: a }, { name: b, model: x/tiny }] }`),
    /model of the reviewer quality-assurance/,
  ],
  ['a removed route of the set', routes(EXTRA), {}, /by legal$/],
  ['a removed reviewer', BILLING, {}, /^the reviewer billing is removed$/],
  ['other paths', BILLING, { 'billing.md': general('when: { paths: [billing/tax/] }') }, /fewer paths/],
  ['an exclusion', BILLING, { 'billing.md': general('when: { paths: [billing/, "!*.ts"] }') }, /fewer paths/],
  ['a label', BILLING, { 'billing.md': general('when: { paths: [billing/], labels: [tax] }') }, /by billing$/],
  ['a cluster', BILLING, { 'billing.md': general('when: { paths: [billing/] }\nwhere: [eu]') }, /by billing$/],
  ['fewer authors', BILLING, { 'billing.md': general('when: { paths: [billing/] }\ntrust: [owner]') }, /authors/],
  ['a comment', BILLING, { 'billing.md': general('when: { paths: [billing/] }\noutput: comment') }, /no longer/],
];

for (const [name, before, after, expected] of NARROWING) {
  test(`narrowed reviews / reports ${name}, and only the first time`, () => {
    assert.match(listNarrowedReviews(parseValid(before), parseValid(after)).join('\n'), expected);
    assert.deepEqual(listNarrowedReviews(parseValid(after), parseValid(after)), []);
  });
}

const HARMLESS: readonly (readonly [string, Files, Files])[] = [
  ['a new reviewer', {}, BILLING],
  ['more paths', BILLING, { 'billing.md': general('when: { paths: [billing/, tax/] }') }],
  ['a removed report', { 'report.md': general('when: { schedule: "0 8 * * MON" }') }, {}],
  ['a removed commenter', { 'hello.md': general('when: { events: pull_request }\noutput: comment') }, {}],
  ['more generals', {}, replace(`${ON_OPEN}, generals: [architecture, security, code-review, legal]`)],
  ['a route for other events', {}, routes('{ match: { kind: issue_opened }, generals: [security] }')],
  ['a disabled route without reviewers', {}, routes('{ name: commit-graph, enabled: false }')],
  ['a moved route', routes(EXTRA), routes('{ match: { kind: pr_merged }, generals: [triage] }', EXTRA)],
  ['a rollback to the built-in routes', routes('{ name: pr-created, enabled: false }'), {}],
];

for (const [name, before, after] of HARMLESS) {
  test(`narrowed reviews / does not report ${name}`, () => {
    assert.deepEqual(listNarrowedReviews(parseValid(before), parseValid(after)), []);
  });
}
