import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OwnReviews } from '../../../../../agents/review/routing/redundant-review.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildEventId } from '../../../../../protocols/ids.ts';
import type { Result } from '../../../../../protocols/work/result.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { ANSWER } from '../../../../fakes/scripted-model.ts';

const RESULT: Result = {
  general: 'security-general',
  cluster: 'eu',
  specialisations: [],
  answer: ANSWER,
  engine: 'model',
  usage: { promptTokens: 1, completionTokens: 1, costUsd: 0 },
  durationMs: 1,
};

function task(id: string, head: string, fields: Partial<MeshEvent> = {}, general = 'security-general') {
  const eventId = buildEventId('github', id);
  const event = pullRequestEvent({ head: { ref: 'work', sha: head.repeat(40) } }, { id: eventId, ...fields });
  return { eventId, general, subject: event.subject, number: 1, event };
}

test('general / own reviews / another request for a reviewed head is recognised, even without the decision about the first', () => {
  const reviews = new OwnReviews();
  const first = task('one', 'b');
  reviews.add(first, RESULT);
  assert.equal(reviews.for(task('two', 'b')), first.eventId);
  assert.equal(reviews.for(first), undefined, 'its own repeat');
  assert.equal(reviews.for(task('three', 'c')), undefined, 'another head');
  assert.equal(reviews.for(task('four', 'b', {}, 'code-review-general')), undefined, 'another general');
  assert.equal(reviews.for(task('five', 'b', { causationid: 'github:one' })), undefined, 'somebody wants it again');
});

test('general / own reviews / a skipped review, or one of another head, does not count', () => {
  const reviews = new OwnReviews();
  reviews.add(task('one', 'b'), { ...RESULT, leftOut: 'reviews.drafts' } as Result);
  reviews.add(undefined, RESULT);
  assert.equal(reviews.for(task('two', 'b')), undefined);
});
