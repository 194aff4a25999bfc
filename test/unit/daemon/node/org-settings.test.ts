import assert from 'node:assert/strict';
import { test } from 'node:test';
import { digestSharedSettings } from '../../../../daemon/node/health/settings.ts';
import { OrgSettings, type OrgSettingsParts } from '../../../../daemon/node/org-settings/org-settings.ts';
import { findUnappliedConcerns } from '../../../../daemon/node/org-settings/unapplied.ts';
import { type NodeCard, NodeCardSchema } from '../../../../protocols/presence.ts';
import type { Member } from '../../../../roles/ports/mesh/roster.ts';
import { memberOf } from '../../../fakes/members.ts';
import { configOf, faultOf } from './config/loading.ts';

/** Starts to follow these members on a node with this configuration, whose logs are empty. */
async function follow(yaml: string, members: readonly Member[] = []) {
  const loaded = await configOf({ yaml });
  const parts = {
    self: memberOf('self').presence.card,
    roster: { members: () => members, onChange: () => undefined },
    replica: { tables: { get: () => undefined, range: async () => [] }, writers: {}, onCommit: () => undefined },
    sync: { isCaughtUp: () => true },
    revoked: new Set(),
  };
  const settings = new OrgSettings(loaded, parts as unknown as OrgSettingsParts);
  await settings.start();
  const digests = digestSharedSettings({ ...loaded.config, ...settings.current }, { rules: new Map() });
  return { settings, digests, ...settings.current };
}

/** Returns an orchestrator with this configuration, as its card arrives at other nodes. */
async function orchestrator(name: string, yaml: string, fields: Partial<NodeCard> = {}, live = true): Promise<Member> {
  const { ownValues } = (await follow(yaml)).settings;
  const member = memberOf(name, { roles: ['orchestrator'] }, { live });
  const card = NodeCardSchema.parse(
    JSON.parse(JSON.stringify({ ...member.presence.card, settings: ownValues, ...fields })),
  );
  return { ...member, presence: { ...member.presence, card } };
}

const HOME = `
routing: { reviewers: one, unrouted: triage, deadline: 90m }
approvals: { by: [member, owner], never: [Renovate] }
routes:
  - { match: { kind: issue_opened, repository: "*", label: "bug*" }, generals: [] }
  - { match: { alertLabels: 'team="db", severity=~"crit.*"' }, generals: security, priority: high }
  - { name: trial, generals: code-review, variants: [{ name: a }, { name: b, model: openai/large }] }
`;

test('node / org settings / an orchestrator without settings acts like the one that has them (T16)', async () => {
  const [home, guest] = [await follow(HOME), await follow('', [await orchestrator('home', HOME)])];
  assert.deepEqual([guest.routes, guest.routing, guest.approvals], [home.routes, home.routing, home.approvals]);
  assert.deepEqual(guest.digests, home.digests);
  assert.deepEqual(guest.settings.ownValues, {}, 'it announces neither defaults nor what it inherits');
});

test('node / org settings / own routes replace all inherited ones, and own routing only its key', async () => {
  const own = 'routes: [{ name: mine }]\nrouting: { reviewers: all }';
  const { routes, routing, inherited } = await follow(own, [await orchestrator('home', HOME)]);
  assert.deepEqual([routes.map(({ name }) => name), routing.reviewers, routing.deadline], [['mine'], 'all', 5_400_000]);
  assert.deepEqual(
    inherited.map(({ key }) => key),
    ['routing.unrouted', 'routing.deadline', 'approvals.by', 'approvals.never'],
  );
});

test('node / org settings / routes for partners and schedules are not inherited (T16)', async () => {
  const yaml = `routes:
  - { generals: security, orgs: [self, globex] }
  - { generals: security, alsoAsk: globex }
  - { name: daily, generals: triage, schedule: { cron: "0 8 * * *", ask: Report. } }
  - { generals: triage, orgs: self }`;
  const { routes } = await follow('', [await orchestrator('home', yaml)]);
  assert.deepEqual(
    routes.map(({ name }) => name),
    ['route-4'],
  );
});

test('node / org settings / an announcement tightens approvals, and grants nothing (T16)', async () => {
  const settings = {
    'approvals.wanted': ['acme/vault'],
    'approvals.by': ['owner', 'collaborator'],
    'approvals.always': ['mallory'],
    'approvals.autoMerge': ['**'],
    'effects.merges': 'on',
    routes: [{ generals: ['security'], orgs: ['globex'] }],
  };
  const members = [await orchestrator('home', '', { settings })];
  const { approvals, routes, inherited } = await follow('approvals: { wanted: acme/shop }', members);
  const tightened = { wanted: ['acme/vault', 'acme/shop'], by: ['owner'] };
  assert.deepEqual(approvals, { ...tightened, always: [], autoMerge: [], never: [], waive: [] });
  assert.deepEqual(routes, []);
  assert.ok(inherited.every(({ key }) => key !== 'effects.merges' && key !== 'approvals.always'));
  assert.deepEqual((await follow('', [await orchestrator('home', 'approvals: { wanted: [] }')])).approvals.wanted, [
    '**',
  ]);
});

test('node / org settings / only orchestrators of the org announce, until a Pod replaces them (T16)', async () => {
  const listSources = async (...members: Member[]) => (await follow('', members)).inherited.map(({ from }) => from);
  const yaml = 'model: { budgets: { day: { usd: 1 } } }';
  assert.deepEqual(await listSources(await orchestrator('home', yaml, { roles: ['general'] })), []);
  assert.deepEqual(await listSources(await orchestrator('home', yaml, { org: 'globex' })), []);
  const old = await orchestrator('ops-7d9f8b6c5-aaaaa', yaml, {}, false);
  assert.deepEqual(await listSources(old, await orchestrator('other', '')), ['ops-7d9f8b6c5-aaaaa']);
  assert.deepEqual(await listSources(old, await orchestrator('ops-5c6b8f9d7-bbbbb', '')), []);
});

test('node / org settings / a node without the card of an orchestrator in its logs takes no work (T16)', async () => {
  assert.equal((await follow('')).settings.hasHeard(), false);
});

test('node / org settings / exclusions are unknown while an orchestrator that is down has unapplied files (T16)', async () => {
  const { settings } = await follow('', [await orchestrator('home', '', { unapplied: {} }, false)]);
  assert.throws(settings.reviewDefaults, { code: 'definitions-unapplied' });
  assert.match(findUnappliedConcerns(settings.unapplied)[0]?.fix ?? '', /peers forget home/);
});

test('node / org settings / an orchestrator with more settings than it can announce does not start', async () => {
  const routes = Array.from({ length: 200 }, (_, at) => ({ match: { repository: `acme/app-${at}` } }));
  const { message } = await faultOf({ yaml: JSON.stringify({ routes }) });
  assert.match(message, /can announce only 20 ?KiB.*routes\.yaml/);
  await configOf({ yaml: JSON.stringify({ routes, node: { roles: ['general'] } }) });
});
