import { asMeshError, errorMessage } from '#protocols/errors.ts';
import { decodeDispatchRequest, encodeDispatchReply } from '#protocols/wire/dispatch-frames.ts';
import type { Offer, OfferReply } from '#protocols/work/dispatch.ts';
import type { DispatchHandler } from '#roles/ports/mesh/dispatcher.ts';
import type { Link, LinkHandler } from '#roles/ports/mesh/links.ts';
import { SendBacklog } from '#roles/ports/mesh/send-backlog.ts';
import type { Logger } from '#roles/ports/runtime.ts';

/** Offers from one peer that are processed at once; a well-behaved peer keeps far fewer in flight. */
const MAX_CONCURRENT_OFFERS = 256;
/** Backpressure threshold: with this many replies unread by the peer, no further offer is read from it. */
const MAX_UNREAD_REPLIES = 256;
const BUSY_REPLY: OfferReply = { type: 'busy', retryAfterMs: 1_000 };

/** Serves the server side of one stream. A malformed frame throws, which closes only this stream. */
export function serveDispatch(link: Link, handler: DispatchHandler, log: Logger): LinkHandler {
  let activeOffers = 0;
  let isClosed = false;
  const unread = new SendBacklog(MAX_UNREAD_REPLIES);
  const replyCounted = async (offer: Offer): Promise<OfferReply> => {
    activeOffers++;
    try {
      return await handleOffer(handler, link, offer, log);
    } finally {
      activeOffers--;
    }
  };
  const answer = async (id: number, offer: Offer): Promise<void> => {
    const reply = activeOffers >= MAX_CONCURRENT_OFFERS ? BUSY_REPLY : await replyCounted(offer);
    const sending = link.send(encodeDispatchReply(id, reply));
    unread.add(sending);
    await sending;
  };
  const begin = (id: number, offer: Offer): void => {
    // The link closed while the offer was waiting, so no response can be sent.
    if (isClosed) return;
    answer(id, offer).catch((error: unknown) => {
      log.debug(
        { peer: link.peer, eventId: offer.eventId, code: asMeshError(error).code },
        'cannot send the response to an offer',
      );
    });
  };
  return {
    frame: (bytes) => {
      const request = decodeDispatchRequest(bytes, link.peer);
      if (request.type !== 'offer') return handler.note(link.peer, request);
      const { id, ...offer } = request;
      const drained = unread.backpressure();
      if (drained !== undefined) return drained.then(() => begin(id, offer));
      begin(id, offer);
    },
    closed: () => {
      isClosed = true;
    },
  };
}

async function handleOffer(handler: DispatchHandler, link: Link, offer: Offer, log: Logger): Promise<OfferReply> {
  try {
    return await handler.offer(link.peer, offer);
  } catch (error) {
    log.error(
      { peer: link.peer, eventId: offer.eventId, slot: offer.slot, error },
      'offer handler failed; refusing the task, so the orchestrator retries it',
    );
    return { type: 'refuse', reason: errorMessage(error), final: false };
  }
}
