import type { MeshEvent } from '../../protocols/events/event.ts';
import { pullRequestEvent } from './events.ts';

/** A member's comment in the review thread that comment 1 began. */
export function replyEvent(
  body: string,
  fields: Partial<MeshEvent> = {},
  place: { readonly inReplyTo?: number } = { inReplyTo: 1 },
): MeshEvent {
  const type = 'com.github.pull_request_review_comment.created';
  const event = pullRequestEvent({}, { kind: 'review_commented', type, ...fields });
  const comment = {
    id: 2,
    body,
    author: event.actor,
    url: 'https://github.com/acme/app/pull/7#discussion_r2',
    ...place,
  };
  return { ...event, data: { ...event.data, action: 'created', comment } };
}
