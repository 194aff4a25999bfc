import type { BorderReply } from '../../protocols/border.ts';
import { MeshError, messageOf } from '../../protocols/errors.ts';
import type { PeerId } from '../../protocols/ids.ts';
import { PROTOCOLS } from '../../protocols/names.ts';
import {
  decodeLentReply,
  decodeWantedCode,
  encodeLentFrame,
  type WantedCode,
} from '../../protocols/wire/lent-frames.ts';
import { answerOnce, askOnce } from '../ports/question.ts';
import { nodesWithBorder, type OfferCounterParts } from './offer-counter.ts';

/** Where the code of a task is. The token opens nothing else, and ends within an hour. */
export type LentCode = Omit<Extract<BorderReply, { type: 'code' }>, 'type'>;

export interface LentCodesParts extends OfferCounterParts {
  /** Whether a node may begin runs. Only such a node gets a token for the code of another org. */
  readonly mayRun: (peer: PeerId) => boolean;
}

const NO_RIGHT = {
  type: 'refused',
  reason: 'its credential does not have the role orchestrator',
  final: true,
} as const;

/**
 * Asks other orgs for the code of the tasks that they gave. The node that begins a run may have no connection with that
 * org: then another node asks.
 */
export class LentCodes {
  readonly #parts: LentCodesParts;
  #ask: (wanted: WantedCode) => Promise<BorderReply> = async ({ org }) => {
    throw new MeshError('org-unreachable', { org, problem: 'this node has no border' });
  };

  /** Must be called before the mesh starts. */
  constructor(parts: LentCodesParts) {
    this.#parts = parts;
    parts.mesh.serve(PROTOCOLS.code, (link) =>
      answerOnce(link, async (bytes) => {
        const wanted = decodeWantedCode(bytes, link.peer);
        return encodeLentFrame(parts.mayRun(link.peer) ? await this.#asked(wanted) : NO_RIGHT);
      }),
    );
  }

  /** Sets how this node asks another org. */
  serve(ask: (wanted: WantedCode) => Promise<BorderReply>): void {
    this.#ask = ask;
  }

  /** @throws MeshError `org-refused`, `org-unreachable` */
  async codeOf(wanted: WantedCode): Promise<LentCode> {
    const { org } = wanted;
    const others = nodesWithBorder(this.#parts).filter((peer) => peer !== this.#parts.self);
    let reply = await this.#asked(wanted);
    for (const peer of others) {
      if (reply.type !== 'busy') break;
      const answer = await askOnce(this.#parts, PROTOCOLS.code, peer, encodeLentFrame(wanted));
      if (answer !== undefined) reply = decodeLentReply(answer, peer);
    }
    if (reply.type === 'code') return { url: reply.url, ...(reply.token !== undefined && { token: reply.token }) };
    const reason = 'reason' in reply && reply.reason !== undefined ? reply.reason : `it answered ${reply.type}`;
    if (reply.type === 'busy') throw new MeshError('org-unreachable', { org, problem: reason });
    throw new MeshError('org-refused', { org, reason });
  }

  /** `busy`: another node may succeed. */
  async #asked(wanted: WantedCode): Promise<BorderReply> {
    try {
      return await this.#ask(wanted);
    } catch (error) {
      return { type: 'busy', retryAfterMs: 0, reason: messageOf(error).slice(0, 1_000) };
    }
  }
}
