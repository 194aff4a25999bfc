import type { JsonObject } from '../../../lib/json.ts';
import type { EventData } from '../../../protocols/events/event.ts';
import type { EventTruncator } from '../../text/truncate.ts';
import { getCount, getObject, getString } from '../json.ts';

/** Reads a comment on an issue, a pull request, a line of its diff, a commit or a discussion. */
export function readComment(comment: JsonObject, clip: EventTruncator): NonNullable<EventData['comment']> {
  const path = getString(comment, 'path');
  const line = getCount(comment, 'line');
  const inReplyTo = getCount(comment, 'in_reply_to_id');
  return {
    id: getCount(comment, 'id') ?? 0,
    author: clip.text(getString(getObject(comment, 'user'), 'login'), 'name', 'comment.author'),
    url: clip.text(getString(comment, 'html_url'), 'url', 'comment.url'),
    ...(path !== '' && { path: clip.text(path, 'url', 'comment.path') }),
    ...(line !== undefined && { line }),
    ...(inReplyTo !== undefined && { inReplyTo }),
    body: clip.text(getString(comment, 'body'), 'body', 'comment.body'),
  };
}

export function readReview(review: JsonObject, clip: EventTruncator): NonNullable<EventData['review']> {
  return {
    id: getCount(review, 'id') ?? 0,
    state: clip.text(getString(review, 'state'), 'name', 'review.state'),
    author: clip.text(getString(getObject(review, 'user'), 'login'), 'name', 'review.author'),
    url: clip.text(getString(review, 'html_url'), 'url', 'review.url'),
    body: clip.text(getString(review, 'body'), 'body', 'review.body'),
  };
}
