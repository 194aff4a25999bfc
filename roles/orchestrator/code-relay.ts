import { MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { createFrameDecoder, encodeFrame } from '#protocols/wire/frames.ts';
import { RelayedRequestSchema, SOURCE_TIMEOUT_MS, type SourceReply } from '#protocols/wire/source-frames.ts';
import type { Mesh } from '../ports/mesh/links.ts';
import { type RequestParts, requestOnce, respondOnce } from '../ports/mesh/request-reply.ts';
import type { Roster } from '../ports/mesh/roster.ts';

export interface CodeRelayParts extends RequestParts {
  readonly self: NodeCard;
  readonly mesh: Pick<Mesh, 'open' | 'serve'>;
  readonly roster: Pick<Roster, 'members'>;
}

export const MAX_RELAYED_CALLS = 32;
export const MAX_RELAYED_BYTES = 64 * 1024;

const decodeRequest = createFrameDecoder(RelayedRequestSchema);

/**
 * Passes requests for code between two nodes of the org that cannot reach each other. The server decides on them (T11).
 * They leave on another protocol than they arrive on, so none travels more than one hop.
 */
export function relayCodeRequests(parts: CodeRelayParts): void {
  const { self, mesh, roster } = parts;
  const isInOrg = (peer: PeerId) =>
    roster.members().some((member) => member.peer === peer && member.presence.card.org === self.org);
  const refuse = (refusal: string) => encodeFrame({ refusal } satisfies SourceReply);
  let pending = 0;

  const relay = async (bytes: Uint8Array, peer: PeerId, signal: AbortSignal): Promise<Uint8Array> => {
    if (bytes.length > MAX_RELAYED_BYTES) return refuse('the call is too long. Shorten its arguments.');
    const { caller, server } = decodeRequest(bytes, peer).proof;
    if (!isInOrg(peer) || !isInOrg(server) || caller !== peer)
      throw new MeshError('credential-refused', { peer, problem: 'only own requests within this org are relayed' });
    if (pending >= MAX_RELAYED_CALLS) return refuse(`${self.name} already relays ${pending} calls. Try again.`);
    pending++;
    const reply = await requestOnce(parts, PROTOCOLS.source, server, bytes, { timeoutMs: SOURCE_TIMEOUT_MS, signal });
    pending--;
    if (reply === undefined) throw new MeshError('peer-unreachable', { peer: server, problem: 'no reply' });
    return reply;
  };

  mesh.serve(PROTOCOLS.sourceRelay, (link) => {
    const closed = new AbortController();
    return { ...respondOnce(link, (bytes) => relay(bytes, link.peer, closed.signal)), closed: () => closed.abort() };
  });
}
