import assert from 'node:assert/strict';
import { test } from 'node:test';
import { editYaml } from '../../../daemon/commands/cli/commands/init/edit-yaml.ts';
import { planRoutes } from '../../../daemon/commands/cli/commands/init/unused-routes.ts';
import { inspectEquipment } from '../../../daemon/node/capabilities.ts';
import { findUnposted, listDemands } from '../../../operator/unposted.ts';
import { parseDefinitions } from '../../../protocols/definitions/parse-definitions.ts';
import type { NodeCard } from '../../../protocols/presence.ts';
import { buildRouteTable, type LocalRouting } from '../../../roles/orchestrator/routing/definitions/route-table.ts';
import { cardOf } from '../../fakes/cards.ts';
import { configOf } from '../daemon/node/config/loading.ts';

const FORGES = {
  GitHub: { github: { baseUrl: 'http://127.0.0.1:1', token: { env: 'TOKEN' } } },
  Gitea: { gitea: { url: 'http://127.0.0.1:1', token: { env: 'TOKEN' } } },
};
const ALL = ['comments', 'reviews', 'checks', 'labels', 'issues', 'pullRequests', 'merges'];
const PROPOSED = ALL.slice(0, 3);

function toSwitches(enabled: readonly string[]): Record<string, string> {
  return Object.fromEntries(ALL.map((name) => [name, enabled.includes(name) ? 'on' : 'off']));
}

/** Returns the card of a node with all built-in generals and `own`. */
async function announce(enabled: readonly string[], forge: object = FORGES.Gitea, name = 'gen'): Promise<NodeCard> {
  const settings = { ...forge, effects: toSwitches(enabled), sandbox: { enabled: 'off' } };
  const { config } = await configOf({ yaml: JSON.stringify(settings), env: { TOKEN: 'a-token' } });
  const { equipment } = await inspectEquipment(config, { warn: () => {} });
  const own = cardOf(name, { offers: ['own'] });
  return { ...own, ...equipment, generals: [...equipment.generals, ...own.generals] };
}

function find(cards: readonly NodeCard[], routing: LocalRouting = {}) {
  const { routes, generals } = buildRouteTable(routing);
  return findUnposted(listDemands(routes, [...generals.values()]), cards);
}

function summarize(cards: readonly NodeCard[], routing?: LocalRouting): string[] {
  return find(cards, routing)
    .map(({ effects, isWanted }) => `${isWanted ? 'warning' : 'note'} ${effects}`)
    .sort();
}

for (const [name, forge] of Object.entries(FORGES)) {
  test(`unposted / what init proposes leaves nothing out on ${name}`, async () => {
    const { config } = await configOf({ yaml: editYaml('', planRoutes(toSwitches(PROPOSED))) });
    const cards = [cardOf('ops'), await announce(PROPOSED, forge)];
    for (const reviewers of ['one', 'all'] as const)
      assert.deepEqual(find(cards, { routes: config.routes, reviewers }), []);
  });

  test(`unposted / a commit status on ${name} cannot show the findings that fail it`, async () => {
    const [found] = find([await announce(['checks'], forge)]).filter(({ isWanted }) => isWanted);
    assert.match(
      found?.problem ?? '',
      /^findings of .*code-review-general.* without effects\.comments or effects\.reviews$/,
    );
    assert.match(found?.fix ?? '', /`effects\.reviews: on` in the configuration of gen,/);
  });
}

const BUILT_IN: readonly (readonly [effects: string[], expected: string[]])[] = [
  [[], ['note comments', 'note labels', 'warning comments,reviews']],
  [['comments'], ['note labels']],
  [['reviews'], ['note comments', 'note labels']],
  [['comments', 'labels'], []],
];
for (const [effects, expected] of BUILT_IN) {
  test(`unposted / the built-in routes with the effects [${effects}]`, async () => {
    assert.deepEqual(summarize([await announce(effects)]), expected);
  });
}

test('unposted / the check run of an App shows the findings', async () => {
  const card = { ...(await announce(['checks'], FORGES.GitHub)), checkAuthor: '123' };
  assert.deepEqual(summarize([card]), ['note comments', 'note labels']);
});

test('unposted / one node that may post is enough, but only for its forge', async () => {
  const [reader, writer] = [await announce([]), await announce(ALL, FORGES.Gitea, 'writer')];
  assert.deepEqual(find([reader, writer]), []);
  const forges = find([reader, await announce(ALL, FORGES.GitHub, 'writer')]).map(({ forge }) => forge);
  assert.deepEqual([...new Set(forges)], ['127.0.0.1']);
});

test('unposted / a mesh without a credential, or without routes from a forge, is not meant to post', async () => {
  assert.deepEqual(find([await announce([], {})]), []);
  const routes = [{ match: { alertLabels: ['team=db'] }, generals: ['triage'] }];
  assert.deepEqual(find([await announce([])], { defaults: false, routes }), []);
});

const MARKDOWN: readonly (readonly [settings: string, effects: string[], missing: string[]])[] = [
  ['when: pull_request', ['reviews'], []],
  ['when: pull_request\noutput: check-run', ['comments'], ['checks']],
  ['when: commit_graph\noutput: report', ['comments'], ['checks']],
  ['when: issue\noutput: label\nlabels: [db]', PROPOSED, ['labels']],
  ['when: issue\nlabels: [db]', PROPOSED, ['labels']],
  ['when: issue\nlabels: [db]', ['comments', 'labels'], []],
  ['when: { command: ours }', ['reviews', 'checks'], ['comments']],
  ['when: ci_failed', ['reviews'], ['comments,checks']],
  ['when: manual\noutput: issue', PROPOSED, ['issues']],
  ['when: manual\noutput: pull-request', ['issues'], ['pullRequests']],
  ['when: manual\noutput: pull-request', ['issues', 'pullRequests'], []],
  ['when: alert', [], []],
  ['when: { schedule: "@weekly" }', [], []],
];
for (const [settings, effects, missing] of MARKDOWN) {
  test(`unposted / ${settings.replaceAll('\n', ', ')}, with the effects [${effects}]`, async () => {
    const { definitions, problems } = parseDefinitions([{ name: 'own.md', text: `---\n${settings}\n---\nLook.\n` }]);
    assert.deepEqual(problems, []);
    assert.deepEqual(
      summarize([await announce(effects)], { defaults: false, generals: definitions.generals }),
      missing.map((names) => `warning ${names}`),
    );
  });
}
