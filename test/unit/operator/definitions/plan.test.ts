import assert from 'node:assert/strict';
import test from 'node:test';
import { listNarrowedReviews, listReplacedRoutes } from '../../../../agents/review/routing/narrowed-reviews.ts';
import { createDefinitionsApi } from '../../../../operator/definitions/definitions.ts';
import type { NodeFacts } from '../../../../operator/definitions/rollout.ts';
import type { DefinitionFile } from '../../../../protocols/definitions/definitions.ts';
import { hasCode, type MeshError } from '../../../../protocols/errors.ts';
import type { NodeCard, OfferedGeneral } from '../../../../protocols/presence.ts';
import { AppliedSets } from '../../../../roles/replica/definitions/applied-sets.ts';
import { matchesRepository } from '../../../../roles/text/patterns/glob.ts';
import { isSelected } from '../../../../roles/text/patterns/selection.ts';
import { cardOf, peerNamed } from '../../../fakes/cards.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

const OPS = peerNamed('ops');
const BILLING = { name: 'billing.md', text: '---\nwhen:\n  paths: [billing/]\n---\nCheck the rounding.\n' };
const SECURITY = { name: 'security.md', text: 'Tokens live in the vault.\n' };
const routes = (text: string) => ({ name: 'routes.yaml', text });
const bump = (settings: string) => ({ name: 'bump.md', text: `---\n${settings}\n---\nUpgrade.\n` });
const weekly = (repositories: string, output = 'issue') =>
  bump(`when: { schedule: "@weekly", repositories: [${repositories}] }\noutput: ${output}`);
/** Connected, but without events. */
const QUIET = Array.from({ length: 501 }, (_, at) => `initech/r${at}`);
const ISSUES: Partial<NodeCard> = { asksGitHub: true, effects: ['issues'] };

function node(name: string, card: Partial<NodeCard> = {}, facts: Partial<NodeFacts> = {}): NodeFacts {
  return { card: cardOf(name, card), isLive: true, report: { from: [OPS] }, ...facts };
}

function worker(name: string, card: Partial<NodeCard> = {}, facts: Partial<NodeFacts> = {}): NodeFacts {
  const { generals, roles } = cardOf(name, { offers: ['security-general'] });
  return node(name, { generals, roles, models: ['local/model'], ...card }, facts);
}

async function openApi(others: readonly NodeFacts[], { from = [OPS] } = {}) {
  const { card, replica, identity, runtime } = await startedNode('ops');
  const sets = new AppliedSets({ card, from }, { journal: replica, tables: replica.tables, identity, runtime });
  const nodes = [...others];
  const api = createDefinitionsApi({
    self: card,
    sets,
    loadNodes: async () => [node('ops', {}, { report: sets.report() }), ...nodes],
    loadLocalRoutes: async () => [{ name: 'ours', generals: ['billing'] }],
    listConnected: async (patterns) => ({
      names: QUIET.filter((name) => isSelected(patterns, [name], matchesRepository)),
    }),
    loadRepositories: async () => ['git.acme.test/acme/shop'],
    listNarrowedReviews,
    listReplacedRoutes,
  });
  const request = (files: readonly DefinitionFile[]) => ({
    files: [...files],
    removeReviews: false,
    replaceAll: false,
  });
  return {
    api,
    sets,
    nodes,
    plan: (files: readonly DefinitionFile[]) => api.planDefinitions(request(files)),
    apply: (files: readonly DefinitionFile[], more = {}) =>
      api.applyDefinitions({ ...request(files), replaces: sets.newest()?.id ?? null, by: 'ada', ...more }),
  };
}

const LOCAL_BILLING: OfferedGeneral = {
  name: 'billing',
  specialisations: [],
  concurrency: 1,
  capacity: 1,
  source: 'local',
};
const TRIAGE_ONLY = { rights: { roles: ['general'], generals: ['triage-general'] } };

interface Case {
  readonly id: string;
  readonly nodes: readonly NodeFacts[];
  readonly files?: readonly DefinitionFile[];
  /** State and issues of the node `x`. */
  readonly x?: RegExp;
  readonly error?: RegExp;
  readonly warning?: RegExp;
}

const CASES: readonly Case[] = [
  {
    id: 'a pull request needs issues and a developer',
    nodes: [worker('x', { asksGitHub: true, effects: [] })],
    files: [weekly('initech/r1', 'pull-request')],
    warning: /bump cannot be posted.*effects\.issues: on.* of x,.*runs the developer/,
  },
  {
    id: 'an issue needs a credential',
    nodes: [worker('x')],
    files: [weekly('initech/r1')],
    warning: /^no node that would run bump has a forge credential/,
  },
  {
    id: 'a reviewer needs a node that may post its findings',
    nodes: [worker('x', ISSUES)],
    warning: /^findings of billing cannot be posted on GitHub/,
  },
  {
    id: 'an effect counts only on the nodes that would run the general',
    nodes: [worker('a', ISSUES), worker('x', { asksGitHub: true, effects: [], cluster: 'eu' })],
    files: [bump('when: manual\noutput: issue\nwhere: [eu]')],
    warning: /bump cannot be posted.* of x,/,
  },
  {
    id: 'repositories without events can be listed and excluded',
    nodes: [
      worker('x', ISSUES),
      node('dev', { generals: cardOf('dev', { offers: ['developer-general'] }).generals, sandbox: true }),
    ],
    files: [weekly('initech/*, "!initech/r1"', 'pull-request')],
  },
  {
    id: 'a campaign has a limit',
    nodes: [worker('x', ISSUES)],
    files: [weekly('initech/*')],
    warning: /matches 501 repositories.*first 500/,
  },
  {
    id: 'an exclusion needs its host',
    nodes: [worker('x', ISSUES)],
    files: [weekly('git.acme.test/acme/*, "!acme/shop"')],
    error: /Write !git\.acme\.test\/acme\/shop\./,
  },
  {
    id: 'a route for alerts needs their source',
    nodes: [worker('a'), node('x', { roles: ['aggregator'], webhooks: [] })],
    files: [routes('routes: [{ match: { alertLabels: team=db }, generals: [security] }]')],
    warning: /routes\.yaml gets no alerts/,
  },
  {
    id: 'a matcher without the event alert is probably a mistake',
    nodes: [worker('a'), node('x')],
    files: [{ name: 'dba.md', text: '---\nwhen: { labels: team="db" }\n---\nLook.' }],
    warning: /dba\.md looks like a matcher/,
  },
  {
    id: 'an orchestrator that has not opted in gets its line of configuration',
    nodes: [worker('a'), node('x', {}, { report: { from: [] } })],
    error: new RegExp(`orchestrator x .*definitions: \\{ from: \\[${OPS}\\] \\}`),
  },
  {
    id: 'an orchestrator that trusts another writer keeps that entry',
    nodes: [worker('a'), node('x', {}, { report: { from: ['orchestrators'] } })],
    error: new RegExp(`does not trust sets from ops.*from: \\[orchestrators, ${OPS}\\]`),
  },
  {
    id: 'a node that is down catches up',
    nodes: [worker('a'), node('x', {}, { isLive: false })],
    x: /^down .*catches up/,
  },
  {
    id: 'a node that is down and has not opted in does not',
    nodes: [worker('a'), worker('x', {}, { isLive: false, report: { from: [] } })],
    x: /^down (?!.*catches up).*has not opted in/,
  },
  {
    id: 'a reviewer needs a node that has opted in',
    nodes: [worker('x', {}, { report: { from: [] } })],
    error: /no node would run the reviewer billing/,
  },
  {
    id: 'a reviewer needs a node in its clusters',
    nodes: [worker('x')],
    files: [{ ...BILLING, text: BILLING.text.replace('when:', 'where: [eu]\nwhen:') }],
    error: /no node would run the reviewer billing/,
  },
  {
    id: 'a reviewer needs a required credential that allows it',
    nodes: [worker('x', {}, { ...TRIAGE_ONLY, isRestricted: true })],
    x: /credential does not allow billing/,
    error: /no node would run the reviewer billing/,
  },
  { id: 'a credential that is not required restricts nothing', nodes: [worker('x', {}, TRIAGE_ONLY)], x: /^pending $/ },
  {
    id: 'added instructions need their reviewer',
    nodes: [worker('x', { generals: [] })],
    files: [SECURITY],
    error: /no node would use security\.md/,
  },
  {
    id: 'a reviewer whose nodes are down waits',
    nodes: [worker('x', {}, { isLive: false })],
    warning: /are down.*Start x/,
  },
  { id: 'a reviewer without a model is a warning', nodes: [worker('x', { models: [] })], warning: /has a model/ },
  {
    id: 'a local general wins',
    nodes: [worker('x', { generals: [LOCAL_BILLING] })],
    x: /its local billing wins over billing\.md/,
  },
  {
    id: 'a route needs its general',
    nodes: [worker('x')],
    files: [routes('routes:\n  - { match: { kind: issue_opened }, generals: [payroll] }\n')],
    error: /names the general payroll/,
  },
  {
    id: 'a general of the replaced set does not count for a route',
    nodes: [worker('x', { generals: [{ ...LOCAL_BILLING, source: 'applied' }] })],
    files: [routes('routes:\n  - { match: { kind: issue_opened }, generals: [billing] }\n')],
    error: /names the general billing/,
  },
  {
    id: 'a local route wins',
    nodes: [worker('x')],
    files: [routes('routes:\n  - { name: ours, match: { kind: issue_opened }, generals: [security] }\n')],
    warning: /the local route ours wins/,
  },
  {
    id: 'a report needs a chat channel',
    nodes: [worker('x')],
    files: [{ name: 'weekly.md', text: '---\nwhen:\n  schedule: "0 8 * * MON"\n---\nSummarise the week.\n' }],
    warning: /no chat channel would get the answers of weekly/,
  },
  {
    id: 'different local routes are a warning',
    nodes: [worker('a'), node('x', {}, { routesDigest: 'one' }), node('y', {}, { routesDigest: 'other' })],
    warning: /different local routes/,
  },
  {
    id: 'a pause of a Gitea repository needs its host',
    nodes: [worker('x')],
    files: [routes('paused: [acme/shop]\n')],
    error: /paused in routes\.yaml has acme\/shop, .*Write git\.acme\.test\/acme\/shop\./,
  },
  {
    id: 'a mesh with two Giteas needs the host also for a repository without events',
    nodes: [worker('x', { forges: ['git.acme.test', 'git.globex.test'], effects: ['comments'] })],
    files: [{ ...BILLING, text: BILLING.text.replace('when:', 'when:\n  repositories: [globex/*]') }],
    error: /when\.repositories in billing\.md .*Write git\.acme\.test\/globex\/\* or git\.globex/,
  },
  {
    id: 'a misspelled repository gets the nearest one',
    nodes: [worker('x', { forges: ['git.acme.test'] })],
    files: [routes('routes:\n  - { match: { kind: issue_opened, repository: acme/shpo }, generals: [security] }\n')],
    warning: /acme\/shpo, which matches no repository.*Did you mean git\.acme\.test\/acme\/shop\?/,
  },
  {
    id: 'a full name, a URL and "*" pause a Gitea repository',
    nodes: [worker('x')],
    files: [routes('paused: [git.acme.test/acme/shop, "http://git.acme.test:3000/acme/shop", "*"]\n')],
    error:
      /^the set removes or narrows reviews or investigations: (reviews are paused for [^;]+; ){2}reviews are paused.*--remove-reviews\.$/,
  },
  {
    id: 'an orchestrator that is down and was not heard may not follow the set',
    nodes: [worker('a'), node('x', {}, { isLive: false, report: undefined })],
    x: /^down (?!.*catches up)/,
    warning: /orchestrator x is down, and may route without the set/,
  },
  ...['match: { kind: needs_attention }, generals: []', 'enabled: false'].map((rest) => ({
    id: `ending investigations with ${rest} needs confirmation`,
    nodes: [],
    files: [routes(`routes:\n  - { name: needs-attention, ${rest} }\n`)],
    error: /alerts may no longer be investigated.*--remove-reviews/,
    warning:
      /(replaces|disables) the built-in route needs-attention \(its events no longer go to triage-general, priority-general\)/,
  })),
  {
    id: 'a replaced route that still investigates alerts is only named',
    nodes: [worker('x', { generals: cardOf('x', { offers: ['triage-general'] }).generals })],
    files: [
      routes('routes:\n  - { name: needs-attention, match: { kind: needs_attention }, generals: [triage-general] }\n'),
    ],
    warning: /replaces the built-in route needs-attention \(its events no longer go to priority-general\)/,
  },
  { id: 'an empty directory is probably the wrong one', nodes: [], files: [], error: /no definitions.*--replace-all/ },
];

for (const { id, nodes, files = [BILLING], x = /^/, error = /^$/, warning = /^$/ } of CASES) {
  test(`definitions / plan / ${id}`, async () => {
    const { plan, apply, sets } = await openApi(nodes);
    const planned = await plan(files);
    const join = (issues: readonly { problem: string; fix: string }[] = []) =>
      issues.map(({ problem, fix }) => `${problem}. ${fix}`).join(' ');
    const { state, issues } = planned.nodes.find(({ name }) => name === 'x') ?? {};
    assert.match(`${state} ${join(issues)}`, x);
    assert.match(join(planned.errors), error);
    assert.match(join(planned.warnings), warning);
    if (planned.errors.length === 0) return;
    await assert.rejects(apply(files), (thrown) => hasCode(thrown, 'apply-blocked'));
    assert.equal(sets.newest(), undefined);
  });
}

test('definitions / plan / `paused: true` is answered with "*"', async () => {
  const { plan } = await openApi([worker('a')]);
  for (const value of ['true', 'all']) await assert.rejects(plan([routes(`paused: ${value}\n`)]), /paused: "\*"/);
});

test('definitions / plan / says that the findings of a removed reviewer stay', async () => {
  const { plan, apply } = await openApi([worker('a')]);
  await apply([BILLING, SECURITY]);
  assert.match(JSON.stringify((await plan([SECURITY])).warnings), /removed reviewer billing.*mindmesh override/);
});

test('definitions / apply / a node that would not accept its own set names the line that fixes it', async () => {
  const { plan } = await openApi([worker('a')], { from: [] });
  const isExplained = ({ code, fix }: MeshError) =>
    code === 'apply-refused' && fix.includes(`definitions: { from: [${OPS}] }`);
  await assert.rejects(plan([BILLING]), isExplained);
});

test('definitions / apply / the same files make no version, and a stale plan is a conflict', async () => {
  const { apply } = await openApi([worker('a')]);
  const { set } = await apply([BILLING]);
  assert.deepEqual(await apply([BILLING]), { set, isNew: false });
  await assert.rejects(apply([BILLING, SECURITY], { replaces: null }), (error) => hasCode(error, 'apply-conflict'));
});

test('definitions / apply / removing the last reviewer, or pausing, needs confirmation', async () => {
  const { plan, apply, sets } = await openApi([worker('a')]);
  await apply([BILLING]);
  const paused = await plan([BILLING, routes('paused: [acme/api]\n')]);
  assert.deepEqual(paused.changes, [{ kind: 'pause', name: 'acme/api', change: 'added' }]);
  assert.match(paused.errors[0]?.fix ?? '', /--remove-reviews/);
  assert.match((await plan([])).warnings[0]?.problem ?? '', /local route ours names the general billing/);
  assert.equal((await plan([BILLING, routes('paused: "*"\n')])).changes[0]?.name, '*');
  for (const flags of [{ removeReviews: true }, { replaceAll: true }])
    await assert.rejects(apply([], flags), (error) => hasCode(error, 'apply-blocked'));
  await apply([], { removeReviews: true, replaceAll: true });
  assert.deepEqual(sets.current()?.removedReviews, ['the reviewer billing is removed']);
  assert.deepEqual((await plan([])).errors, []);
});

test('definitions / rollout / a node runs a set once it reports it and offers its generals', async () => {
  const { api, apply, nodes } = await openApi([worker('a')]);
  const { id, version } = (await apply([BILLING])).set;
  const read = async (facts: NodeFacts) => {
    nodes[0] = facts;
    const view = await api.definitions();
    return [view.nodes[0]?.state, view.isComplete];
  };
  const set = { id, version, writer: OPS };
  const report = { from: [OPS], running: set };
  assert.deepEqual(await read(worker('a')), ['pending', false]);
  assert.deepEqual(await read(worker('a', {}, { report })), ['pending', false]);
  assert.deepEqual(await read(worker('a', { generals: [{ ...LOCAL_BILLING, source: 'applied' }] }, { report })), [
    'running',
    true,
  ]);
  const skipped = [{ ...set, reason: 'invalid', problem: 'cannot parse', fix: 'Upgrade.' }];
  assert.deepEqual(await read(worker('a', {}, { report: { from: [OPS], skipped } })), ['refusing', false]);
});

test('definitions / export / finds a set by version or id, and lists what is stored', async () => {
  const { api, apply } = await openApi([worker('a')]);
  const { set } = await apply([BILLING]);
  await apply([BILLING, SECURITY]);
  assert.equal((await api.exportDefinitions({})).set.version, 2);
  for (const name of ['1', set.id.slice(0, 8)])
    assert.deepEqual(await api.exportDefinitions({ set: name }), { set, files: [BILLING] });
  await assert.rejects(api.exportDefinitions({ set: '7' }), ({ fix }: MeshError) => /versions 2 \(\w+\), 1 /.test(fix));
});

test('definitions / plan / a schedule counts neither excluded nor paused repositories', async () => {
  const { plan } = await openApi([worker('x')]);
  const files = [BILLING, weekly('"initech/r?", "!initech/r1"', 'pull-request'), routes('paused: initech/r2')];
  const { automations } = await plan(files);
  assert.deepEqual(
    automations?.map(({ general, tasks, digest }) => [general, tasks, digest?.length]),
    [['bump', 8, 40]],
  );
});
