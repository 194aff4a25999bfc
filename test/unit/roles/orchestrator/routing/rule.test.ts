import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import type { RouteMatch } from '../../../../../protocols/work/route.ts';
import { matchesEvent, matchesRule } from '../../../../../roles/policy/definitions/rule.ts';
import { eventOf, issue, pullRequest } from '../samples.ts';

const push = {
  ref: 'refs/heads/release/1.2',
  before: 'a',
  after: 'b',
  forced: false,
  created: false,
  deleted: false,
  commitCount: 0,
  commits: [],
  url: '',
};

const CASES: readonly { id: string; match: RouteMatch; event?: Partial<MeshEvent>; matches: boolean }[] = [
  { id: 'an empty match', match: {}, matches: true },
  { id: 'the event’s kind', match: { kind: 'pr_created' }, matches: true },
  { id: 'one of several kinds', match: { kind: ['pr_merged', 'pr_created'] }, matches: true },
  { id: 'another kind', match: { kind: 'pr_merged' }, matches: false },
  { id: 'a pattern of the event’s type', match: { type: 'com.github.pull_request.*' }, matches: true },
  { id: 'another type of the same kind', match: { kind: 'pr_created', type: 'com.github.issues.*' }, matches: false },
  { id: 'a repository pattern', match: { repository: 'acme/*' }, matches: true },
  { id: 'a repository in other case', match: { repository: 'Acme/APP' }, matches: true },
  { id: 'another owner', match: { repository: 'other/*' }, matches: false },
  {
    id: 'a repository pattern for an event without repository',
    match: { repository: '*/*' },
    event: { repository: '' },
    matches: false,
  },
  {
    id: 'a label of the pull request',
    match: { label: 'bug' },
    event: { data: { pullRequest: pullRequest({ labels: ['x', 'Bug'] }) } },
    matches: true,
  },
  {
    id: 'a pattern for a label of the issue',
    match: { label: 'area/*' },
    event: { data: { issue: issue(['area/mesh']) } },
    matches: true,
  },
  {
    id: 'the label that was added',
    match: { label: 'ready-for-dev' },
    event: { data: { issue: issue(['ready-for-dev']), label: 'ready-for-dev' } },
    matches: true,
  },
  {
    id: 'a label that existed before another was added',
    match: { label: 'ready-for-dev' },
    event: { data: { issue: issue(['ready-for-dev', 'bug']), label: 'bug' } },
    matches: false,
  },
  { id: 'a label pattern for an event without labels', match: { label: '**' }, matches: false },
  {
    id: 'the base branch of the pull request',
    match: { branch: 'main' },
    event: { data: { pullRequest: pullRequest() } },
    matches: true,
  },
  {
    id: 'the head branch of the pull request',
    match: { branch: 'topic' },
    event: { data: { pullRequest: pullRequest() } },
    matches: false,
  },
  { id: 'the branch of a push', match: { branch: 'release/**' }, event: { data: { push } }, matches: true },
  { id: 'a branch pattern for an event without branch', match: { branch: '**' }, matches: false },
  { id: 'a trust level', match: { trust: ['owner', 'member'] }, matches: true },
  { id: 'a higher trust level', match: { trust: 'owner' }, matches: false },
  { id: 'a severity', match: { severity: 'high' }, event: { severity: 'high' }, matches: true },
  { id: 'a severity for an event without one', match: { severity: 'high' }, matches: false },
  { id: 'all conditions', match: { kind: 'pr_created', repository: 'acme/app', trust: 'member' }, matches: true },
  {
    id: 'all conditions but one',
    match: { kind: 'pr_created', repository: 'acme/other', trust: 'member' },
    matches: false,
  },
];

for (const { id, match, event, matches } of CASES) {
  test(`orchestrator / rule / ${id} ${matches ? 'fits' : 'does not fit'}`, () => {
    assert.equal(matchesEvent(match, eventOf(event), { trust: 'member' }), matches);
  });
}

test('rule / .* in a branch is read as in reviews.branches', () => {
  const listMatched = (rule: Parameters<typeof matchesRule>[0]) =>
    ['stable-7', 'stable.7', 'v1.2', 'v10'].filter((branch) =>
      matchesRule(rule, eventOf({ data: { push: { ...push, ref: `refs/heads/${branch}` } } }), { trust: 'member' }),
    );
  assert.deepEqual(listMatched({ match: { branch: ['stable-.*', 'v1.*'] } }), ['stable-7', 'v1.2']);
  assert.deepEqual(listMatched({ match: { branch: 'stable.*' } }), ['stable-7', 'stable.7']);
  assert.deepEqual(listMatched({ match: {}, except: [{ branch: 'stable-.*' }] }), ['stable.7', 'v1.2', 'v10']);
  assert.deepEqual(listMatched({ match: {}, except: [{ branch: 'stable.*' }] }), ['stable-7', 'v1.2', 'v10']);
});
