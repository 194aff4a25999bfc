import type { BorderOffer, BorderReply } from '../../protocols/border.ts';
import type { PeerId } from '../../protocols/ids.ts';
import { PROTOCOLS } from '../../protocols/names.ts';
import { APPROVAL_GENERAL } from '../../protocols/reserved-names.ts';
import {
  decodeLentReply,
  decodePassedOffer,
  encodeLentFrame,
  type PassedOffer,
} from '../../protocols/wire/lent-frames.ts';
import { rendezvousOwner } from '../policy/rendezvous.ts';
import type { Mesh } from '../ports/links.ts';
import { answerOnce, askOnce } from '../ports/question.ts';
import type { Member } from '../ports/roster.ts';
import type { Runtime } from '../ports/runtime.ts';

export interface OfferCounterParts {
  /** This node. */
  readonly self: PeerId;
  readonly org: string;
  readonly mesh: Pick<Mesh, 'open' | 'serve'>;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
  readonly members: () => readonly Member[];
}

type Decide = (from: PassedOffer['from'], offer: BorderOffer) => Promise<BorderReply>;

/** Returns the nodes of this org that accept work of others. */
export function nodesWithBorder({ org, members }: Pick<OfferCounterParts, 'org' | 'members'>): PeerId[] {
  const isAccepting = ({ live, presence: { card, draining } }: Member) =>
    live && !draining && card.org === org && card.generals.some(({ name, own }) => name === APPROVAL_GENERAL && !own);
  return members()
    .filter(isAccepting)
    .map(({ peer }) => peer);
}

/** By then another node counts, if this one is gone. */
const AGAIN_MS = 5_000;

/**
 * Finds the one node of this org that decides about the offers of another org. Only one node can count without gaps:
 * several that are asked at the same moment could together accept more than the quota (T9).
 */
export class OfferCounter {
  readonly #parts: OfferCounterParts;
  #decide: Decide = async () => ({ type: 'busy', retryAfterMs: AGAIN_MS });

  /** Must be called before the mesh starts. */
  constructor(parts: OfferCounterParts) {
    this.#parts = parts;
    parts.mesh.serve(PROTOCOLS.lent, (link) =>
      answerOnce(link, async (bytes) => {
        const { from, offer } = decodePassedOffer(bytes, link.peer);
        return encodeLentFrame(await this.#decide(from, offer));
      }),
    );
  }

  /** Sets what decides about offers that other nodes of this org pass on. */
  serve(decide: Decide): void {
    this.#decide = decide;
  }

  /** Passes an offer on. Returns the answer; undefined if this node has to decide. */
  async pass(from: PassedOffer['from'], offer: BorderOffer): Promise<BorderReply | undefined> {
    const counter = this.#counterOf(from.org);
    if (counter === undefined || counter === this.#parts.self) return undefined;
    const answer = await askOnce(this.#parts, PROTOCOLS.lent, counter, encodeLentFrame({ from, offer }));
    return answer === undefined ? { type: 'busy', retryAfterMs: AGAIN_MS } : decodeLentReply(answer, counter);
  }

  #counterOf(org: string): PeerId | undefined {
    return rendezvousOwner(`org/${org}`, nodesWithBorder(this.#parts));
  }
}
