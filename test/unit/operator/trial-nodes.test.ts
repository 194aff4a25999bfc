import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rankTrialNodes, type TrialPlacement } from '../../../operator/trial/trial-nodes.ts';
import type { NodeCard } from '../../../protocols/presence.ts';
import type { Member } from '../../../roles/ports/mesh/roster.ts';
import { cardOf } from '../../fakes/cards.ts';
import { pullRequestEvent } from '../../fakes/events.ts';
import { memberOf } from '../../fakes/members.ts';

const CAPABLE: Partial<NodeCard> = { roles: ['general'], models: ['openai/gpt'], asksGitHub: true };

function rank(members: readonly Member[], placement: Partial<TrialPlacement>) {
  const nodes = rankTrialNodes(members, { self: cardOf('self'), ...placement });
  return nodes.map(({ card, problem = 'is asked' }) => `${card.name} ${problem}`);
}

test('operator / trials / a node that cannot run the trial is not asked, and has a reason', () => {
  const members = [
    memberOf('stopped', CAPABLE, { live: false }),
    memberOf('rules', { ...CAPABLE, models: [] }),
    memberOf('blind', { ...CAPABLE, asksGitHub: undefined }),
    memberOf('fit', CAPABLE),
    memberOf('far', { ...CAPABLE, cluster: 'eu' }),
    memberOf('partner', { ...CAPABLE, org: 'globex' }),
    memberOf('ops', { ...CAPABLE, roles: ['orchestrator'] }),
  ];
  assert.deepEqual(rank(members, { event: pullRequestEvent(), clusters: ['prod-us'] }), [
    'stopped is down',
    'rules is missing a model',
    'blind is missing a credential for the forge',
    'fit is asked',
    'far is in the cluster eu',
  ]);
});

test('operator / trials / a schedule needs no forge, and prefers cluster tools to the own cluster', () => {
  const members = [
    memberOf('far', { ...CAPABLE, cluster: 'eu' }),
    memberOf('near', CAPABLE),
    memberOf('watcher', { ...CAPABLE, cluster: 'eu', asksGitHub: undefined, tools: ['kubernetes'] }),
  ];
  assert.deepEqual(rank(members, {}), ['watcher is asked', 'near is asked', 'far is asked']);
});
