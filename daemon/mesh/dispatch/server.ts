import type { Offer, OfferReply } from '../../../protocols/dispatch.ts';
import { asMeshError, messageOf } from '../../../protocols/errors.ts';
import { decodeAsk, encodeAnswer } from '../../../protocols/wire/dispatch-frames.ts';
import type { DispatchHandler } from '../../../roles/ports/dispatcher.ts';
import type { Link, LinkHandler } from '../../../roles/ports/links.ts';
import type { Logger } from '../../../roles/ports/runtime.ts';
import { Unsent } from '../../../roles/ports/unsent.ts';

/** Offers from one peer that are processed at once; a well-behaved peer keeps far fewer in flight. */
const MAX_ANSWERING = 256;
/** Answers that the peer has not read. From this number on, no further offer is read from it. */
const MAX_UNREAD = 256;
const BUSY: OfferReply = { type: 'busy', retryAfterMs: 1_000 };

/** Serves the answering side of one stream. An unreadable frame throws, which closes only this stream. */
export function answerDispatch(link: Link, handler: DispatchHandler, log: Logger): LinkHandler {
  let answering = 0;
  let isClosed = false;
  const unread = new Unsent(MAX_UNREAD);
  const replyWithin = async (offer: Offer): Promise<OfferReply> => {
    answering++;
    try {
      return await replyTo(handler, link, offer, log);
    } finally {
      answering--;
    }
  };
  const answer = async (id: number, offer: Offer): Promise<void> => {
    const reply = answering >= MAX_ANSWERING ? BUSY : await replyWithin(offer);
    const sending = link.send(encodeAnswer(id, reply));
    unread.add(sending);
    await sending;
  };
  const begin = (id: number, offer: Offer): void => {
    // An offer that was held back until the link closed has no one to answer.
    if (isClosed) return;
    answer(id, offer).catch((error: unknown) => {
      log.debug({ peer: link.peer, eventId: offer.eventId, code: asMeshError(error).code }, 'answer lost');
    });
  };
  return {
    frame: (bytes) => {
      const ask = decodeAsk(bytes, link.peer);
      if (ask.type !== 'offer') return handler.note(link.peer, ask);
      const { id, ...offer } = ask;
      const room = unread.room();
      if (room !== undefined) return room.then(() => begin(id, offer));
      begin(id, offer);
    },
    closed: () => {
      isClosed = true;
    },
  };
}

async function replyTo(handler: DispatchHandler, link: Link, offer: Offer, log: Logger): Promise<OfferReply> {
  try {
    return await handler.offer(link.peer, offer);
  } catch (error) {
    log.error({ peer: link.peer, eventId: offer.eventId, slot: offer.slot, error }, 'offer handler failed');
    return { type: 'refuse', reason: messageOf(error), final: false };
  }
}
