import { asMeshError, hasCode, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import type { EnrolmentReply, EnrolmentRequest, NodeHistory } from '#protocols/orgs/enrolment.ts';
import {
  decodeOrgReply,
  decodeOrgRequest,
  encodeOrgFrame,
  type OrgReply,
  type OrgRequest,
} from '#protocols/wire/org-frames.ts';
import type { Mesh } from '#roles/ports/mesh/links.ts';
import { requestOnce, respondOnce } from '#roles/ports/mesh/request-reply.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { SignedCredentials } from './credentials.ts';
import type { CredentialRecord, RevocationListRow } from './record.ts';

export interface OrgPeersParts {
  readonly mesh: Pick<Mesh, 'connected' | 'onPeer' | 'open' | 'serve'>;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
  readonly credentials: Pick<SignedCredentials, 'learn'>;
  readonly record: Pick<CredentialRecord, 'all' | 'onAdd'>;
  /** Returns the other nodes that may have an issuing key. */
  readonly issuers: () => readonly PeerId[];
  /** Returns what this node knows about another. */
  readonly recall: (peer: PeerId) => Promise<NodeHistory>;
}

/** Returns undefined if another issuer created the invite. */
type EnrolHere = (request: EnrolmentRequest) => Promise<EnrolmentReply | undefined>;

/** Anyone can send made-up invites, and each one fans out to every issuer. */
const MAX_CONCURRENT_LOOKUPS = 8;

/**
 * The org protocol for credentials: nodes forward new revocations at once, and issuers find the one that created an
 * invite, or ask about a node that returns.
 */
export class OrgPeers {
  readonly #parts: OrgPeersParts;
  /** Sender of each list that is being processed, so that it is not sent back. */
  readonly #senders = new Map<string, PeerId>();
  #enrolHere: EnrolHere = async () => undefined;
  #lookups = 0;

  /** Registers the protocol handler immediately. */
  constructor(parts: OrgPeersParts) {
    const { mesh, record } = parts;
    this.#parts = parts;
    mesh.serve(PROTOCOLS.org, (link) =>
      respondOnce(link, async (bytes) =>
        encodeOrgFrame(await this.#answer(decodeOrgRequest(bytes, link.peer), link.peer)),
      ),
    );
    mesh.onPeer((peer, isConnected) => {
      if (isConnected) void this.#sendRevocations(record.all(), peer);
    });
    record.onAdd((row) => {
      const sender = this.#senders.get(row.signed.list);
      for (const peer of mesh.connected()) if (peer !== sender) void this.#sendRevocations([row], peer);
    });
  }

  /** Serves enrolments that other issuers forward for invites of this node. */
  serveInvites(enrolHere: EnrolHere): void {
    this.#enrolHere = enrolHere;
  }

  /**
   * Returns the reply of the issuer that created the invite; undefined if no reachable issuer did.
   * @throws MeshError `enrolment-refused`, `overloaded`
   */
  async enrol(request: EnrolmentRequest): Promise<EnrolmentReply | undefined> {
    if (this.#lookups >= MAX_CONCURRENT_LOOKUPS)
      throw new MeshError('overloaded', { reason: 'too many invite lookups are in progress' });
    this.#lookups++;
    try {
      return await this.#askIssuers(request);
    } finally {
      this.#lookups--;
    }
  }

  /** Returns what those of the witnesses that respond know about a node, and stores their revocations. */
  async recall(peer: PeerId, witnesses: readonly PeerId[]): Promise<NodeHistory[]> {
    const histories = witnesses.map(async (witness) => {
      const answer = await this.#ask(witness, { type: 'recall', peer });
      if (answer?.type !== 'recalled') return [];
      for (const signed of answer.revocations) await this.#learn(signed, witness);
      return [answer.history];
    });
    return (await Promise.all(histories)).flat();
  }

  async #askIssuers(request: EnrolmentRequest): Promise<EnrolmentReply | undefined> {
    const requests = this.#parts.issuers().map(async (peer) => {
      const answer = await this.#ask(peer, { type: 'enrol', request });
      if (answer?.type === 'enrolled' || answer?.type === 'refused') return answer;
      throw new MeshError('peer-unreachable', { peer, problem: 'it did not create the invite' });
    });
    const answer = await Promise.any(requests).catch(() => undefined);
    if (answer?.type === 'refused')
      throw new MeshError('enrolment-refused', { problem: answer.problem }, { fix: answer.fix });
    return answer?.reply;
  }

  /** Never rejects. */
  async #sendRevocations(rows: readonly RevocationListRow[], peer: PeerId): Promise<void> {
    for (const { signed } of rows) await this.#ask(peer, { type: 'revoked', signed });
  }

  /** Returns undefined if the peer does not respond. */
  async #ask(peer: PeerId, question: OrgRequest): Promise<OrgReply | undefined> {
    const answer = await requestOnce(this.#parts, PROTOCOLS.org, peer, encodeOrgFrame(question));
    return answer && decodeOrgReply(answer, peer);
  }

  async #answer(question: OrgRequest, peer: PeerId): Promise<OrgReply> {
    if (question.type === 'revoked') {
      await this.#learn(question.signed, peer);
      return { type: 'learnt' };
    }
    if (question.type === 'recall') {
      const revocations = this.#parts.record.all().map(({ signed }) => signed);
      return { type: 'recalled', history: await this.#parts.recall(question.peer), revocations };
    }
    try {
      const reply = await this.#enrolHere(question.request);
      return reply === undefined ? { type: 'unknown' } : { type: 'enrolled', reply };
    } catch (error) {
      const { message, facts, fix } = asMeshError(error);
      return { type: 'refused', problem: hasCode(error, 'enrolment-refused') ? String(facts.problem) : message, fix };
    }
  }

  async #learn(signed: RevocationListRow['signed'], peer: PeerId): Promise<void> {
    this.#senders.set(signed.list, peer);
    try {
      // A node without orgs.yaml does not know the keys of other orgs, and needs none of their lists.
      await this.#parts.credentials.learn(signed);
    } finally {
      this.#senders.delete(signed.list);
    }
  }
}
