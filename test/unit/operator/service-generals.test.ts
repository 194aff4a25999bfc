import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConcernFacts } from '../../../operator/health/concerns/concern.ts';
import { findConcerns } from '../../../operator/health/concerns/concerns.ts';
import { mergeOrgHealth } from '../../../operator/health/org-health.ts';
import { MeshError } from '../../../protocols/errors.ts';
import type { GeneralLoad, NodeCard } from '../../../protocols/presence.ts';
import { assessNode } from '../../../protocols/work/capabilities.ts';
import { summarizeOwnGenerals } from '../../../roles/border/own-generals.ts';
import { listAddressees } from '../../../roles/policy/asking/directory.ts';
import type { Member } from '../../../roles/ports/mesh/roster.ts';
import { cardOf, idleLoad } from '../../fakes/cards.ts';
import { memberOf } from '../../fakes/members.ts';

const SERVICES = ['lint', 'scan'];

/** A node without a model, with a reviewer for each service, and these other generals. */
function nodeWith(others: readonly string[], load: GeneralLoad[] = [], services = SERVICES): Member {
  const base = cardOf('home', { offers: [...services, ...others], roles: ['aggregator', 'orchestrator', 'general'] });
  const card: NodeCard = {
    ...base,
    generals: base.generals.map((each) =>
      services.includes(each.name) ? { ...each, endpoint: each.name, reviews: true } : each,
    ),
    ...(services.length > 0 && { endpoints: services.map((name) => ({ name, generals: [name], concurrency: 2 })) }),
  };
  const member = memberOf('home');
  return { ...member, presence: { ...member.presence, card, load } };
}

function listConcerns(member: Member, more: Partial<ConcernFacts> = {}) {
  const self = member.presence.card;
  const facts = {
    ...{ self, members: [member], uptimeMs: 600_000, listed: [], joined: [], routed: [], quarantined: [] },
    ...{ model: { configured: false }, webhookSecrets: 1, unreadable: 0, room: { stage: 'calm' } },
    ...more,
  } as unknown as ConcernFacts;
  return mergeOrgHealth(self, findConcerns(facts), facts.members).concerns;
}

test('service generals / only a node without services is told that it is missing a model', () => {
  const diagnose = (member: Member) => ({
    concerns: listConcerns(member).map(({ id }) => id),
    lacksModel: assessNode(member.presence.card).gaps.some(({ need }) => need === 'model'),
  });
  // The built-in generals run by default, also after `init --provider none`.
  const builtIn = ['general-purpose-general', 'triage-general'];
  assert.deepEqual(diagnose(nodeWith(builtIn)), { concerns: [], lacksModel: false });
  assert.deepEqual(diagnose(nodeWith(builtIn, [], [])), { concerns: ['missing-model/model'], lacksModel: true });
});

test('service generals / a failed probe replaces the backoff warning of its own service, and of no other', () => {
  const rest = { since: 0, retryAt: 5_000, service: 'endpoint' };
  const load = SERVICES.map((name) => ({ ...idleLoad(name), rest }));
  const error = new MeshError('endpoint-unavailable', { endpoint: 'lint', problem: 'ECONNREFUSED' });
  const concerns = listConcerns(nodeWith([], load), { endpointOutages: new Map([['lint', { error }]]) });
  assert.deepEqual(
    concerns.map(({ id }) => id),
    ['endpoints/endpoint/lint', 'unavailable-services/endpoint/scan'],
  );
  assert.equal(concerns[0]?.fix, error.fix);
});

test('service generals / the fix for one that no node runs is its endpoint', () => {
  const defined = new Map([['style', { manifest: { endpoint: 'linter' } }]]);
  assert.deepEqual(
    listConcerns(nodeWith([]), { routed: ['style'], defined }).map(({ fix }) => fix),
    [new MeshError('endpoint-missing', { endpoint: 'linter', general: 'style' }).fix],
  );
});

test('service generals / can be asked without a model, and are not offered to partners', () => {
  const members = [nodeWith(['triage-general'])];
  const addressees = listAddressees({ org: 'acme', members, cards: [], isDisabled: () => false });
  assert.deepEqual(
    addressees.filter(({ lacksModel }) => !lacksModel).map(({ general }) => general),
    SERVICES,
  );
  assert.deepEqual(
    summarizeOwnGenerals(members, { org: 'acme', others: [] }).map(({ name }) => name),
    ['triage-general'],
  );
});
