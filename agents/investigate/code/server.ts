import { BoundedMap } from '#lib/bounded-map.ts';
import { MeshError } from '#protocols/errors.ts';
import { buildSlotId, computeDigest, type PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { createFrameDecoder, encodeFrame } from '#protocols/wire/frames.ts';
import { type SourceReply, type SourceRequest, SourceRequestSchema } from '#protocols/wire/source-frames.ts';
import type { Mesh } from '#roles/ports/mesh/links.ts';
import { respondOnce } from '#roles/ports/mesh/request-reply.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { Identity, Runtime } from '#roles/ports/runtime.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { redactJson } from '#roles/text/secrets/redact.ts';
import { CodeQuerySchema } from '../../runtime/tools/code-tools.ts';
import { listOrgCards } from '../alert-repository.ts';
import { findInvestigation, type Investigation } from './assignment.ts';
import { servesPattern } from './listed.ts';
import { PatternMatches, type PatternParts } from './pattern-matches.ts';
import { isSignedByCaller, MAX_ATTESTATION_AGE_MS } from './proof.ts';
import { type CodeReaderParts, readCode } from './reader.ts';

export interface CodeServerParts extends CodeReaderParts, PatternParts, EventHistoryParts {
  readonly mesh: Pick<Mesh, 'serve'>;
  readonly roster: Pick<Roster, 'members'>;
  readonly runtime: Runtime;
  readonly identity: Identity;
}

/** As many calls as the default budget allows. */
export const MAX_SERVED_CALLS = 100;
const MAX_COUNTED_TASKS = 1_000;
/** A shared slot, because the credential of this node need not name the general that asks. */
const AUDIT_SLOT = buildSlotId('permissions');

const decodeRequest = createFrameDecoder(SourceRequestSchema);

/** Reads code for investigations: for those of this node, and for those that other nodes of the org run (T11). */
export class CodeServer {
  readonly #parts: CodeServerParts;
  readonly #patterns: PatternMatches;
  /** By event and slot. */
  readonly #calls = new BoundedMap<string, number>(MAX_COUNTED_TASKS);

  /** Registers the protocol handler immediately. */
  constructor(parts: CodeServerParts) {
    this.#parts = parts;
    this.#patterns = new PatternMatches(parts);
    parts.mesh.serve(PROTOCOLS.source, (link) => {
      const closed = new AbortController();
      const handler = respondOnce(link, async (bytes) =>
        encodeFrame(await this.#serve(decodeRequest(bytes, link.peer), link.peer, closed.signal)),
      );
      return { ...handler, closed: () => closed.abort() };
    });
  }

  /** Executes a call without asking whose it is. */
  async read({ repository, query }: SourceRequest, signal: AbortSignal): Promise<SourceReply> {
    if (servesPattern(this.#parts.self, repository)) return this.#patterns.list(repository);
    const parsed = CodeQuerySchema.safeParse(query);
    if (parsed.success) return readCode(repository, parsed.data, signal, this.#parts);
    return { refusal: `${this.#parts.self.name} does not support this call. An operator must upgrade that node.` };
  }

  async #serve(request: SourceRequest, peer: PeerId, signal: AbortSignal): Promise<SourceReply> {
    const { eventId, slot, proof } = request;
    const { self, runtime } = this.#parts;
    const caller = this.#identifyCaller(request, peer);
    if (proof !== undefined && Math.abs(runtime.wall() - proof.at) > MAX_ATTESTATION_AGE_MS)
      return {
        refusal: `the clocks of ${caller.name} and ${self.name} differ by more than ${MAX_ATTESTATION_AGE_MS / 60_000} minutes. An operator must synchronise them.`,
      };
    const investigation = await findInvestigation(request, caller.peer, signal, this.#parts);
    if ('refusal' in investigation) {
      const facts = { node: caller.name, eventId, slot };
      runtime.log.warn(facts, 'denied a request for code: the node has no such open investigation');
      return investigation;
    }
    const count = (this.#calls.get(`${eventId} ${slot}`) ?? 0) + 1;
    this.#calls.set(`${eventId} ${slot}`, count);
    if (count > MAX_SERVED_CALLS) return { refusal: `an investigation may read code ${MAX_SERVED_CALLS} times.` };
    const reply = await this.read(request, signal);
    await this.#audit(request, reply, caller, investigation);
    return reply;
  }

  /** The roster lists no revoked node. @throws MeshError `credential-refused` */
  #identifyCaller(request: SourceRequest, sender: PeerId): NodeCard {
    const { proof } = request;
    const findCard = (peer: PeerId) => {
      const card = listOrgCards(this.#parts).find((each) => each.peer === peer);
      if (card !== undefined) return card;
      throw new MeshError('credential-refused', { peer, problem: 'the node does not belong to this org' });
    };
    const senderCard = findCard(sender);
    if (proof === undefined) return senderCard;
    if (isSignedByCaller(request, proof, sender, this.#parts.identity)) return findCard(proof.caller);
    throw new MeshError('credential-refused', { peer: sender, problem: 'the named caller did not sign the request' });
  }

  /** The caller audits its tool calls too, but only this record does not depend on its honesty. */
  async #audit(request: SourceRequest, reply: SourceReply, caller: NodeCard, { event, general }: Investigation) {
    const { self, journal, runtime, redact } = this.#parts;
    const { eventId, repository } = request;
    const outcome = 'refusal' in reply ? { said: reply.refusal.slice(0, 500) } : { chars: reply.text.length };
    const query = CodeQuerySchema.safeParse(request.query).data;
    await journal.append({
      type: 'action',
      at: Math.round(runtime.wall()),
      eventId,
      slot: AUDIT_SLOT,
      actionId: `act-${computeDigest([self.peer, runtime.ulid()], 20)}`,
      conversationId: event.subject,
      agentType: general,
      actionType: 'refusal' in reply && reply.repositories === undefined ? 'code-refused' : 'code-served',
      payload: redactJson({ by: self.name, node: caller.name, repository, query, ...outcome }, redact),
      actor: event.actor,
    });
  }
}
