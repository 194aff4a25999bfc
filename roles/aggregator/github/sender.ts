import { isEventId } from '#protocols/events/event-id.ts';
import { EVENT_NAME, type WebhookSender } from '../sender.ts';
import { verifySignature } from '../verify.ts';

export const GITHUB_SENDER: WebhookSender = {
  verify: ({ body, headers }, secrets) => verifySignature(body, headers['x-hub-signature-256'], secrets),
  identify: ({ headers }) => {
    const event = headers['x-github-event'] ?? '';
    const id = `github:${headers['x-github-delivery'] ?? ''}`;
    if (!EVENT_NAME.test(event)) return 'x-github-event';
    return isEventId(id) ? { event, id } : 'x-github-delivery';
  },
};
