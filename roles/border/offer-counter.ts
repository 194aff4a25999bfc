import type { PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import type { BorderOffer, BorderReply } from '#protocols/orgs/border.ts';
import { APPROVAL_GENERAL } from '#protocols/reserved-names.ts';
import {
  decodeForwardedOffer,
  decodeLentReply,
  encodeLentFrame,
  type ForwardedOffer,
} from '#protocols/wire/lent-frames.ts';
import { rendezvousOwner } from '../policy/rendezvous.ts';
import type { Mesh } from '../ports/mesh/links.ts';
import { requestOnce, respondOnce } from '../ports/mesh/request-reply.ts';
import type { Member } from '../ports/mesh/roster.ts';
import type { Runtime } from '../ports/runtime.ts';

export interface OfferCounterParts {
  /** This node. */
  readonly self: PeerId;
  readonly org: string;
  readonly mesh: Pick<Mesh, 'open' | 'serve'>;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
  readonly members: () => readonly Member[];
}

type OfferDecider = (from: ForwardedOffer['from'], offer: BorderOffer) => Promise<BorderReply>;

/** Returns the nodes of this org that accept work of others. */
export function listBorderNodes({ org, members }: Pick<OfferCounterParts, 'org' | 'members'>): PeerId[] {
  const isAccepting = ({ live, presence: { card, draining } }: Member) =>
    live && !draining && card.org === org && card.generals.some(({ name, own }) => name === APPROVAL_GENERAL && !own);
  return members()
    .filter(isAccepting)
    .map(({ peer }) => peer);
}

/** Long enough for another node to take over if this one is down. */
const RETRY_MS = 5_000;

/**
 * Routes the offers of another org to the one node that decides on them. Only a single node can count exactly: several
 * that are asked concurrently could together exceed the quota (T9).
 */
export class OfferCounter {
  readonly #parts: OfferCounterParts;
  #decide: OfferDecider = async () => ({ type: 'busy', retryAfterMs: RETRY_MS });

  /** Must be called before the mesh starts. */
  constructor(parts: OfferCounterParts) {
    this.#parts = parts;
    parts.mesh.serve(PROTOCOLS.lent, (link) =>
      respondOnce(link, async (bytes) => {
        const { from, offer } = decodeForwardedOffer(bytes, link.peer);
        return encodeLentFrame(await this.#decide(from, offer));
      }),
    );
  }

  /** Sets the handler for offers that other nodes of this org forward. */
  serve(decide: OfferDecider): void {
    this.#decide = decide;
  }

  /** Forwards an offer. Returns the reply; undefined if this node has to decide. */
  async pass(from: ForwardedOffer['from'], offer: BorderOffer): Promise<BorderReply | undefined> {
    const counter = this.#chooseCounter(from.org);
    if (counter === undefined || counter === this.#parts.self) return undefined;
    const answer = await requestOnce(this.#parts, PROTOCOLS.lent, counter, encodeLentFrame({ from, offer }));
    return answer === undefined ? { type: 'busy', retryAfterMs: RETRY_MS } : decodeLentReply(answer, counter);
  }

  #chooseCounter(org: string): PeerId | undefined {
    return rendezvousOwner(`org/${org}`, listBorderNodes(this.#parts));
  }
}
