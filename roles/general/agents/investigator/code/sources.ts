import { createParser } from '../../../../../protocols/compiled-parser.ts';
import { PROTOCOLS } from '../../../../../protocols/names.ts';
import type { NodeCard } from '../../../../../protocols/presence.ts';
import { decodeHeader, encodeFrame } from '../../../../../protocols/wire/frames.ts';
import {
  type SourceReply,
  SourceReplySchema,
  type SourceRequest,
} from '../../../../../protocols/wire/source-frames.ts';
import { type RequestParts, requestOnce } from '../../../../ports/mesh/request-reply.ts';
import type { Roster } from '../../../../ports/mesh/roster.ts';
import { ASSIGNMENT_WAIT_MS } from './assignment.ts';
import { servesRepository } from './listed.ts';
import { CODE_READ_TIMEOUT_MS } from './reader.ts';
import type { CodeServer } from './server.ts';

export interface CodeSourcesParts extends RequestParts {
  readonly self: NodeCard;
  readonly roster: Pick<Roster, 'members'>;
  /** Absent unless this node has a forge credential and lists repositories. */
  readonly own?: Pick<CodeServer, 'read'>;
}

/** Outlasts the timeouts of the other node, whose refusal says more. */
const REPLY_TIMEOUT_MS = ASSIGNMENT_WAIT_MS + CODE_READ_TIMEOUT_MS + 5_000;
const MAX_ASKED_NODES = 2;

const parseReply = createParser(SourceReplySchema);

/** Sends each call of a code tool to a node that serves its repository: this one, or another of the org. */
export class CodeSources {
  readonly #parts: CodeSourcesParts;

  constructor(parts: CodeSourcesParts) {
    this.#parts = parts;
  }

  async read(request: SourceRequest, signal: AbortSignal): Promise<SourceReply> {
    const { self, roster, own } = this.#parts;
    const { repository } = request;
    if (own !== undefined && servesRepository(self, repository)) return own.read(request, signal);
    const servers = roster
      .members()
      .filter(({ presence: { card } }) => card.org === self.org && servesRepository(card, repository));
    const asked = servers
      .filter(({ live, presence }) => live && !presence.draining)
      .sort((a, b) => Number(a.quiet) - Number(b.quiet) || Number(b.connected) - Number(a.connected))
      .slice(0, MAX_ASKED_NODES);
    for (const { peer } of asked) {
      const limits = { timeoutMs: REPLY_TIMEOUT_MS, signal };
      const bytes = await requestOnce(this.#parts, PROTOCOLS.source, peer, encodeFrame(request), limits);
      signal.throwIfAborted();
      if (bytes !== undefined) return decodeHeader(bytes, peer, parseReply);
    }
    const names = servers.map(({ presence }) => presence.card.name).join(', ');
    return {
      refusal: `the code of ${repository} is unknown, because no node that serves it is reachable: ${names}. An operator can check them with \`mindmesh peers\`.`,
    };
  }
}
