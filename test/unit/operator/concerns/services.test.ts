import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConcernFacts } from '../../../../operator/health/concerns/concern.ts';
import { checkMissingModel, checkSplitReviewers } from '../../../../operator/health/concerns/services.ts';
import type { NodeCard } from '../../../../protocols/presence.ts';
import { cardOf } from '../../../fakes/cards.ts';
import { memberOf } from '../../../fakes/members.ts';

const offer = (...names: string[]) => ({
  generals: names.map((name) => ({ name, specialisations: [], concurrency: 1, capacity: 1 })),
});
const MODEL = { models: ['openai/gpt'] };
const GITEA = { forges: ['git.acme.test'] };

/** Returns the concerns that the first node reports. */
function listConcerns(nodes: Record<string, Partial<NodeCard>>) {
  const members = Object.entries(nodes).map(([name, own]) => {
    const member = memberOf(name);
    const card = cardOf(name, { roles: ['general'], models: [], ...offer('security-general'), ...own });
    return { ...member, presence: { ...member.presence, card } };
  });
  const self = members[0]?.presence.card;
  const facts = { self, members, model: { configured: Boolean(self?.models?.length) } } as unknown as ConcernFacts;
  return [...checkMissingModel(facts), ...checkSplitReviewers(facts)];
}

test('model concerns / after a restart, a stored node with a model counts until it is forgotten', () => {
  const self = cardOf('home', { roles: ['general'], models: [], ...offer('security-general') });
  const card = cardOf('eu1', { roles: ['general'], ...MODEL, ...offer('security-general') });
  const countProblems = (isForgotten: boolean) => {
    const facts = { self, members: [], known: [{ card, isForgotten }], model: { configured: false } };
    return checkMissingModel(facts as unknown as ConcernFacts).length;
  };
  assert.deepEqual([countProblems(false), countProblems(true)], [0, 1]);
});

const SPLIT = 'no node has both a model and a credential for';
const CASES: readonly (readonly [string, Record<string, Partial<NodeCard>>, readonly string[]])[] = [
  ['no node has a model', { home: GITEA, eu1: {} }, ['no model is configured: generals use only their fixed rules']],
  ['another node has everything', { home: GITEA, eu1: { ...MODEL, ...GITEA } }, []],
  ['no node has a credential', { home: {}, eu1: MODEL }, []],
  [
    'one general runs only without a model',
    { home: offer('security-general', 'triage-general'), eu1: MODEL },
    ['no model is configured, and no node with a model runs triage-general: only fixed rules answer'],
  ],
  [
    'the model and the credential are on different nodes',
    { home: GITEA, eu1: MODEL, eu2: GITEA },
    [`${SPLIT} git.acme.test, so reviews stay pending (model: eu1; credential: eu2, home)`],
  ],
  [
    'the model’s node has a credential for one of two forges',
    { home: { asksGitHub: true }, eu1: { ...MODEL, ...GITEA } },
    [`${SPLIT} GitHub, so reviews stay pending (model: eu1; credential: home)`],
  ],
];

for (const [name, nodes, expected] of CASES)
  test(`model concerns / ${name}`, () =>
    assert.deepEqual(
      listConcerns(nodes).map(({ problem }) => problem),
      expected,
    ));

test('model concerns / the fix for Gitea names both settings that a node needs', () => {
  const [concern] = listConcerns({ home: GITEA, eu1: MODEL });
  assert.match(concern?.fix ?? '', /^Set gitea\.url and gitea\.token on a node with a model/);
});
