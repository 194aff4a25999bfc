import { isEventId } from '#protocols/events/event-id.ts';
import type { DeliveryRequest } from '../../ports/ingest.ts';
import { EVENT_NAME, PING, type WebhookSender } from '../sender.ts';
import { HEX_FORM, verifySignature } from '../verify.ts';

export const GITEA_SENDER: WebhookSender = {
  verify: (request, secrets) => verifySignature(request.body, readHeader(request, 'signature'), secrets, HEX_FORM),
  identify: (request, { before, after }) => {
    const event = readHeader(request, 'event');
    const id = `gitea:${readHeader(request, 'delivery')}`;
    if (!EVENT_NAME.test(event)) return 'x-gitea-event';
    // "Test Delivery" sends a push that moves nothing.
    const isTest = event === 'push' && before === after;
    return isEventId(id) ? { event: isTest ? PING : event, id } : 'x-gitea-delivery';
  },
};

function readHeader({ headers }: DeliveryRequest, name: string): string {
  return headers[`x-gitea-${name}`] ?? headers[`x-forgejo-${name}`] ?? '';
}
