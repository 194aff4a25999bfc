import assert from 'node:assert/strict';
import { test } from 'node:test';
import { canStandIn } from '../../../../../agents/review/merge-check/outage-checks.ts';
import { cardOf } from '../../../../fakes/cards.ts';

const [GITHUB, GITEA] = ['acme/shop#1', 'git.example.com/acme/shop#1'];
const ACCESS = { asksGitHub: true as const, forges: ['git.example.com'] };

for (const [name, own, theirs, subject, expected] of [
  ['the same App', '7', '7', GITHUB, true],
  ['tokens', 'token', 'token', GITHUB, true],
  ['another App', '7', '8', GITHUB, false],
  ['a token beside an App', 'token', '7', GITHUB, false],
  ['a general of 59284aba', 'token', undefined, GITHUB, false],
  ['another App, on Gitea', '7', '8', GITEA, true],
  ['effects.checks off', undefined, undefined, GITEA, false],
] as const) {
  test(`outage checks / an aggregator with ${name} writes ${expected ? 'one' : 'none'}`, () => {
    const node = cardOf('gate', { ...ACCESS, roles: ['aggregator'], checkAuthor: own });
    assert.equal(canStandIn(node, cardOf('worker', { ...ACCESS, checkAuthor: theirs }), subject), expected);
  });
}
