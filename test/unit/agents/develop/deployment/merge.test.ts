import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decideMerge, type MergeCandidate } from '../../../../../agents/develop/deployment/pull-monitor.ts';
import { withMarker } from '../../../../../protocols/effects/marker.ts';
import { canCommentApprove } from '../../../../../roles/policy/approvers.ts';
import type { ForgeCheck, ForgePullRequest, ForgeReview } from '../../../../../roles/ports/forge/forge.ts';
import { KEY } from '../../../../fakes/effect-nodes.ts';

const HEAD = 'b'.repeat(40);
const PULL: ForgePullRequest = {
  repository: 'acme/app',
  number: 7,
  title: 'feat: totals',
  body: '',
  state: 'open',
  draft: false,
  merged: false,
  author: 'mesh-bot',
  association: 'MEMBER',
  labels: [],
  url: '',
  base: { ref: 'main', sha: 'a'.repeat(40) },
  head: { ref: 'feature/3', sha: HEAD, repository: 'acme/app' },
};
const PASSED: ForgeCheck = { name: 'test', status: 'completed', conclusion: 'success' };
const FAILED: ForgeCheck = { name: 'lint', status: 'completed', conclusion: 'failure' };
const OURS: ForgeCheck = { ...PASSED, name: 'qa', summary: withMarker('Fine.', { hops: 1, key: KEY }) };

function review(author: string, state: ForgeReview['state'], over: Partial<ForgeReview> = {}): ForgeReview {
  return { id: author, author, association: 'MEMBER', isBot: false, state, body: '', sha: HEAD, ...over };
}

const OK = review('alice', 'approved');
const CASES: readonly {
  id: string;
  over?: Partial<MergeCandidate>;
  items?: readonly ForgeCheck[];
  reviews?: readonly ForgeReview[];
  leave?: RegExp;
}[] = [
  { id: 'its checks have passed and a member has approved its newest commit' },
  { id: 'whoever wanted changes has approved it since', reviews: [review('alice', 'changes-requested'), OK] },
  { id: 'whoever approved it commented since', reviews: [OK, review('alice', 'commented')] },
  { id: 'nobody has reviewed it', reviews: [], leave: /no approver/ },
  { id: 'an older commit was approved', reviews: [{ ...OK, sha: 'c'.repeat(40) }], leave: /latest/ },
  { id: 'the approval was dismissed', reviews: [{ ...OK, state: 'dismissed' }], leave: /no approver/ },
  { id: 'another member wants changes', reviews: [OK, review('bob', 'changes-requested')], leave: /changes/ },
  { id: 'a stranger wants changes', reviews: [OK, review('mallory', 'changes-requested', { association: 'NONE' })] },
  {
    id: 'only a stranger has approved it',
    reviews: [review('mallory', 'approved', { association: 'NONE' })],
    leave: /no approver/,
  },
  {
    id: 'only a collaborator has, who has no say',
    reviews: [{ ...OK, association: 'COLLABORATOR' }],
    leave: /no approver/,
  },
  { id: 'only a bot has', reviews: [{ ...OK, isBot: true }], leave: /no approver/ },
  { id: 'only its own account has', reviews: [review('mesh-bot', 'approved')], leave: /no approver/ },
  { id: 'only another account of the mesh has', reviews: [review('other-bot', 'approved')], leave: /no approver/ },
  {
    id: 'only an agent has',
    reviews: [{ ...OK, body: withMarker('Fine.', { hops: 2, key: KEY }) }],
    leave: /no approver/,
  },
  { id: 'a check failed', items: [PASSED, FAILED], leave: /passed/ },
  { id: 'a check runs', items: [PASSED, { name: 'e2e', status: 'in_progress' }], leave: /passed/ },
  { id: 'a check of the mesh failed', items: [PASSED, { ...OURS, conclusion: 'failure' }], leave: /passed/ },
  { id: 'only the mesh has checked it', items: [OURS], leave: /no check of another tool/ },
  { id: 'nothing was checked', items: [], leave: /no check of another tool/ },
  { id: 'it is closed', over: { pull: { ...PULL, state: 'closed' } }, leave: /closed/ },
];
for (const { id, over = {}, items = [PASSED, OURS], reviews = [OK], leave } of CASES) {
  test(`general / merge / ${leave === undefined ? 'merged' : 'optional effect left to people'} where ${id}`, () => {
    const mayApprove = (each: ForgeReview) => canCommentApprove(each, { isOwn: (login) => login === 'other-bot' });
    const decision = decideMerge({ pull: PULL, checks: { items, cut: false }, reviews, mayApprove, ...over });
    if (leave === undefined) assert.deepEqual(decision, { merge: HEAD });
    else assert.match('leave' in decision ? decision.leave : '', leave);
  });
}
