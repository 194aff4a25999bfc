import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import {
  canRequestReview,
  getHeadToReview,
  hasReviewableChange,
  isReviewOfClosedPull,
  parseReviewCommand,
} from '../../../../roles/policy/review.ts';
import { meshEvent, pullRequestEvent } from '../../../fakes/events.ts';

const pull = (action: string, fields: Partial<MeshEvent> = {}) =>
  pullRequestEvent({}, { type: `com.github.pull_request.${action}`, kind: 'pr_updated', ...fields });

const ASKS: readonly { id: string; event: MeshEvent; asks: boolean; changes: boolean }[] = [
  { id: 'opened', event: pullRequestEvent(), asks: true, changes: false },
  { id: 'new commits', event: pull('synchronize'), asks: true, changes: true },
  { id: 'reopened', event: pull('reopened'), asks: true, changes: true },
  { id: 'ready for review', event: pull('ready_for_review', { kind: 'review_started' }), asks: true, changes: true },
  { id: 'a review request', event: pull('review_requested', { kind: 'review_started' }), asks: true, changes: false },
  { id: 'a review of a person', event: pull('x', { kind: 'review_submitted' }), asks: true, changes: false },
  { id: 'another title', event: withFacts(pull('edited'), { oldTitle: 'Before' }), asks: false, changes: false },
  { id: 'another base', event: withFacts(pull('edited'), { oldBase: 'next' }), asks: true, changes: true },
  { id: 'a label', event: pull('labeled', { kind: 'pr_labeled' }), asks: false, changes: false },
  { id: 'a replay', event: pull('synchronize', { causationid: 'github:1' }), asks: false, changes: true },
  { id: 'a closed one', event: pullRequestEvent({ state: 'closed' }), asks: false, changes: false },
  { id: 'an event without its pull request', event: meshEvent(), asks: false, changes: false },
];
for (const { id, event, asks, changes } of ASKS) {
  test(`policy / review / ${id} ${asks ? 'asks for a review of its head' : 'asks for none'}`, () => {
    assert.deepEqual(getHeadToReview(event), asks ? { base: 'main', head: 'b'.repeat(40) } : undefined);
    assert.equal(hasReviewableChange(event), changes);
  });
}

for (const { id, state, fields, isOver } of [
  { id: 'a request at an open one', state: 'open', fields: { kind: 'review_started' }, isOver: false },
  { id: 'a request at a closed one', state: 'closed', fields: { kind: 'review_started' }, isOver: true },
  { id: 'a review of a closed one', state: 'closed', fields: { kind: 'review_submitted' }, isOver: true },
  { id: 'its end', state: 'closed', fields: { kind: 'pr_merged' }, isOver: false },
  {
    id: 'a replayed request',
    state: 'closed',
    fields: { kind: 'review_started', causationid: 'github:1' },
    isOver: false,
  },
] as const) {
  test(`policy / review / ${id} comes ${isOver ? 'too late' : 'in time, or asks for none'}`, () => {
    assert.equal(isReviewOfClosedPull(pullRequestEvent({ state }, fields)), isOver);
  });
}

function withFacts(event: MeshEvent, facts: Readonly<Record<string, string>>): MeshEvent {
  return { ...event, data: { ...event.data, facts } };
}

function comment(body: string, fields: Partial<MeshEvent> = {}, isPullRequest = true): MeshEvent {
  const issue = { number: 7, title: '', body: '', url: '', state: 'open', author: 'octocat', labels: [], comments: 0 };
  return meshEvent({
    kind: 'pr_commented',
    type: 'com.github.issue_comment.created',
    ...fields,
    data: { issue: { ...issue, isPullRequest }, comment: { id: 1, body, author: fields.actor ?? 'octocat', url: '' } },
  });
}

const COMMANDS: readonly { event: MeshEvent; says: unknown }[] = [
  { event: comment('/mindmesh review'), says: { name: 'review', isFull: false } },
  { event: comment('Please.\n\n/mindmesh review full'), says: { name: 'review', isFull: true } },
  { event: comment('/mindmesh why'), says: { name: 'why' } },
  { event: comment('/mindmesh why\n/mindmesh review'), says: { name: 'review', isFull: false } },
  { event: comment('> /mindmesh review'), says: undefined },
  { event: comment('/mindmesh review', {}, false), says: undefined },
  { event: comment('/mindmesh review', { kind: 'pr_updated' }), says: undefined },
];
for (const { event, says } of COMMANDS) {
  const { kind, data } = event;
  test(`policy / review / ${JSON.stringify(data.comment?.body)} in ${kind}, ${data.issue?.isPullRequest ? 'pull request' : 'issue'}: ${JSON.stringify(says) ?? 'nothing'}`, () => {
    assert.deepEqual(parseReviewCommand(event), says);
  });
}

const ASKERS: readonly { id: string; fields: Partial<MeshEvent>; may: boolean }[] = [
  { id: 'a member', fields: { actor: 'eli' }, may: true },
  { id: 'the author who may write', fields: { authorassociation: 'COLLABORATOR' }, may: true },
  { id: 'another collaborator', fields: { actor: 'eli', authorassociation: 'COLLABORATOR' }, may: false },
  { id: 'the author of a fork', fields: { authorassociation: 'CONTRIBUTOR' }, may: false },
  { id: 'an agent', fields: { hops: 1 }, may: false },
  { id: 'a bot', fields: { actortype: 'bot' }, may: false },
];
for (const { id, fields, may } of ASKERS) {
  test(`policy / review / ${id} ${may ? 'may ask' : 'may not ask'} for one`, () => {
    assert.equal(canRequestReview(comment('/mindmesh review', fields)), may);
  });
}
