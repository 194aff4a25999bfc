import type { PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { createFrameDecoder, encodeFrame } from '#protocols/wire/frames.ts';
import {
  SOURCE_TIMEOUT_MS,
  type SourceReply,
  SourceReplySchema,
  type SourceRequest,
} from '#protocols/wire/source-frames.ts';
import { type RequestParts, requestOnce } from '#roles/ports/mesh/request-reply.ts';
import type { Member, Roster } from '#roles/ports/mesh/roster.ts';
import type { Identity, Runtime } from '#roles/ports/runtime.ts';
import { servesPattern, servesRepository } from './listed.ts';
import { signRequest } from './proof.ts';
import type { CodeServer } from './server.ts';

export interface CodeSourcesParts extends RequestParts {
  readonly self: NodeCard;
  readonly identity: Identity;
  readonly runtime: Runtime;
  readonly roster: Pick<Roster, 'members'>;
  /** Absent unless this node has a forge credential and lists repositories. */
  readonly own?: Pick<CodeServer, 'read'>;
}

interface Route {
  readonly server: PeerId;
  readonly relay?: PeerId;
}

const MAX_ASKED_NODES = 2;
const MAX_ASKED_RELAYS = 2;

const decodeReply = createFrameDecoder(SourceReplySchema);

/** Sends each call of a code tool to a node that serves its repository: this one, or another of the org. */
export class CodeSources {
  readonly #parts: CodeSourcesParts;

  constructor(parts: CodeSourcesParts) {
    this.#parts = parts;
  }

  async read(request: SourceRequest, signal: AbortSignal): Promise<SourceReply> {
    const { self, roster, own } = this.#parts;
    const { repository } = request;
    const serves = (card: NodeCard) => servesRepository(card, repository) || servesPattern(card, repository);
    if (own !== undefined && serves(self)) return own.read(request, signal);
    const servers = roster.members().filter(({ presence: { card } }) => card.org === self.org && serves(card));
    const asked = servers
      .filter(({ live, presence }) => live && !presence.draining)
      .sort((a, b) => Number(a.quiet) - Number(b.quiet) || Number(b.connected) - Number(a.connected))
      .slice(0, MAX_ASKED_NODES);
    for (const route of asked.flatMap((server) => this.#listRoutes(server))) {
      const bytes = await this.#send(request, route, signal);
      signal.throwIfAborted();
      if (bytes !== undefined) return decodeReply(bytes, route.relay ?? route.server);
    }
    const names = servers.map(({ presence }) => presence.card.name).join(', ');
    return {
      refusal: `the code of ${repository} is unknown, because no node that serves it is reachable: ${names}. An operator can check with \`mindmesh peers\` that one is connected to ${self.name}, or that both are connected to an orchestrator of this release.`,
    };
  }

  /** A joined cluster may reach only an orchestrator. Dialling comes last, because it fails slowly there. */
  #listRoutes({ peer: server, connected }: Member): readonly Route[] {
    if (connected) return [{ server }];
    const { self, roster } = this.#parts;
    const relays = roster
      .members()
      .filter((member) => member.connected && member.live && member.peer !== self.peer)
      .map(({ presence }) => presence.card)
      .filter(({ org, roles }) => org === self.org && roles.includes('orchestrator'))
      // One in this cluster probably has no better connections than this node.
      .sort((a, b) => Number(a.cluster === self.cluster) - Number(b.cluster === self.cluster))
      .slice(0, MAX_ASKED_RELAYS);
    return [...relays.map(({ peer }) => ({ server, relay: peer })), { server }];
  }

  #send(request: SourceRequest, { server, relay }: Route, signal: AbortSignal): Promise<Uint8Array | undefined> {
    const { runtime, identity } = this.#parts;
    const limits = { timeoutMs: SOURCE_TIMEOUT_MS, signal };
    if (relay === undefined) return requestOnce(this.#parts, PROTOCOLS.source, server, encodeFrame(request), limits);
    const signed = signRequest(request, { relay, server, at: runtime.wall() }, identity);
    return requestOnce(this.#parts, PROTOCOLS.sourceRelay, relay, encodeFrame(signed), limits);
  }
}
