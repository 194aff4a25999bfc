import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import type { BorderReply } from '#protocols/orgs/border.ts';
import { type CodeRequest, decodeCodeRequest, decodeLentReply, encodeLentFrame } from '#protocols/wire/lent-frames.ts';
import { requestOnce, respondOnce } from '../ports/mesh/request-reply.ts';
import { listBorderNodes, type OfferCounterParts } from './offer-counter.ts';

/** Location of a task's code. The token grants access to nothing else, and expires within an hour. */
export type LentCode = Omit<Extract<BorderReply, { type: 'code' }>, 'type'>;

export interface LentCodesParts extends OfferCounterParts {
  /** Whether a node may start runs. Only such a node gets a token for the code of another org. */
  readonly mayRun: (peer: PeerId) => boolean;
}

const FORBIDDEN_REPLY = {
  type: 'refused',
  reason: 'its credential does not have the role orchestrator',
  final: true,
} as const;

/**
 * Requests the code of tasks from the orgs that sent them. If the node that starts a run has no connection to that org,
 * another node makes the request.
 */
export class LentCodes {
  readonly #parts: LentCodesParts;
  #ask: (wanted: CodeRequest) => Promise<BorderReply> = async ({ org }) => {
    throw new MeshError(
      'org-unreachable',
      { org, problem: 'this node does not connect to partner orgs' },
      { fix: 'Give every orchestrator the same orgs.yaml and a credential.' },
    );
  };

  /** Must be called before the mesh starts. */
  constructor(parts: LentCodesParts) {
    this.#parts = parts;
    parts.mesh.serve(PROTOCOLS.code, (link) =>
      respondOnce(link, async (bytes) => {
        const wanted = decodeCodeRequest(bytes, link.peer);
        return encodeLentFrame(parts.mayRun(link.peer) ? await this.#tryAsk(wanted) : FORBIDDEN_REPLY);
      }),
    );
  }

  /** Sets how this node asks another org. */
  serve(ask: (wanted: CodeRequest) => Promise<BorderReply>): void {
    this.#ask = ask;
  }

  /** @throws MeshError `org-refused`, `org-unreachable` */
  async fetchCode(wanted: CodeRequest): Promise<LentCode> {
    const { org } = wanted;
    const others = listBorderNodes(this.#parts).filter((peer) => peer !== this.#parts.self);
    let reply = await this.#tryAsk(wanted);
    for (const peer of others) {
      if (reply.type !== 'busy') break;
      const answer = await requestOnce(this.#parts, PROTOCOLS.code, peer, encodeLentFrame(wanted));
      if (answer !== undefined) reply = decodeLentReply(answer, peer);
    }
    if (reply.type === 'code') return { url: reply.url, token: reply.token };
    const reason =
      'reason' in reply && reply.reason !== undefined ? reply.reason : `unexpected response type ${reply.type}`;
    if (reply.type === 'busy') throw new MeshError('org-unreachable', { org, problem: reason });
    throw new MeshError('org-refused', { org, reason });
  }

  /** `busy`: another node may succeed. */
  async #tryAsk(wanted: CodeRequest): Promise<BorderReply> {
    try {
      return await this.#ask(wanted);
    } catch (error) {
      return { type: 'busy', retryAfterMs: 0, reason: errorMessage(error).slice(0, 1_000) };
    }
  }
}
