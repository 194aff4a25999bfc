import type { EnrolmentReply, EnrolmentRequest } from '../../protocols/enrolment.ts';
import { asMeshError, hasCode, MeshError } from '../../protocols/errors.ts';
import type { PeerId } from '../../protocols/ids.ts';
import { PROTOCOLS } from '../../protocols/names.ts';
import {
  decodeOrgAnswer,
  decodeOrgQuestion,
  encodeOrgFrame,
  type OrgAnswer,
  type OrgQuestion,
} from '../../protocols/wire/org-frames.ts';
import type { Mesh } from '../../roles/ports/links.ts';
import { answerOnce, askOnce } from '../../roles/ports/question.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';
import type { SignedCredentials } from './credentials.ts';
import type { CredentialRecord, ListRow } from './record.ts';

export interface OrgPeersParts {
  readonly mesh: Pick<Mesh, 'connected' | 'onPeer' | 'open' | 'serve'>;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
  readonly credentials: Pick<SignedCredentials, 'learn'>;
  readonly record: Pick<CredentialRecord, 'all' | 'onAdd'>;
  /** Returns the other nodes that may have an issuing key. */
  readonly issuers: () => readonly PeerId[];
}

/** Returns undefined if another issuer made the invite. */
type EnrolHere = (request: EnrolmentRequest) => Promise<EnrolmentReply | undefined>;

/** Anyone can ask with invented invites, and each one goes to every issuer. */
const MOST_LOOKUPS = 8;

/**
 * Talks with the other nodes of the org about credentials: each passes new revocations on at once, and issuers find the
 * one that made an invite. Nodes of older builds do not know the protocol and are left out.
 */
export class OrgPeers {
  readonly #parts: OrgPeersParts;
  /** Lists that are being read, with their senders, who need not hear them again. */
  readonly #senders = new Map<string, PeerId>();
  #enrolHere: EnrolHere = async () => undefined;
  #lookups = 0;

  /** Serves the protocol at once. */
  constructor(parts: OrgPeersParts) {
    const { mesh, record } = parts;
    this.#parts = parts;
    mesh.serve(PROTOCOLS.org, (link) =>
      answerOnce(link, async (bytes) =>
        encodeOrgFrame(await this.#answer(decodeOrgQuestion(bytes, link.peer), link.peer)),
      ),
    );
    mesh.onPeer((peer, isConnected) => {
      if (isConnected) void this.#pass(record.all(), peer);
    });
    record.onAdd((row) => {
      const sender = this.#senders.get(row.signed.list);
      for (const peer of mesh.connected()) if (peer !== sender) void this.#pass([row], peer);
    });
  }

  /** Answers other issuers that are asked with invites of this node. */
  serveInvites(enrolHere: EnrolHere): void {
    this.#enrolHere = enrolHere;
  }

  /**
   * Returns the answer of the issuer that made the invite; undefined if none of those that can be reached did.
   * @throws MeshError `enrolment-refused`, `overloaded`
   */
  async enrol(request: EnrolmentRequest): Promise<EnrolmentReply | undefined> {
    if (this.#lookups >= MOST_LOOKUPS) throw new MeshError('overloaded', { reason: 'too many invites are looked up' });
    this.#lookups++;
    try {
      return await this.#askIssuers(request);
    } finally {
      this.#lookups--;
    }
  }

  async #askIssuers(request: EnrolmentRequest): Promise<EnrolmentReply | undefined> {
    const asked = this.#parts.issuers().map(async (peer) => {
      const answer = await this.#ask(peer, { type: 'enrol', request });
      if (answer?.type === 'enrolled' || answer?.type === 'refused') return answer;
      throw new MeshError('peer-unreachable', { peer, problem: 'it did not make the invite' });
    });
    const answer = await Promise.any(asked).catch(() => undefined);
    if (answer?.type === 'refused') throw new MeshError('enrolment-refused', { problem: answer.problem });
    return answer?.reply;
  }

  /** Never rejects. */
  async #pass(rows: readonly ListRow[], peer: PeerId): Promise<void> {
    for (const { signed } of rows) await this.#ask(peer, { type: 'revoked', signed });
  }

  /** Returns undefined if the peer does not answer. */
  async #ask(peer: PeerId, question: OrgQuestion): Promise<OrgAnswer | undefined> {
    const answer = await askOnce(this.#parts, PROTOCOLS.org, peer, encodeOrgFrame(question));
    return answer && decodeOrgAnswer(answer, peer);
  }

  async #answer(question: OrgQuestion, peer: PeerId): Promise<OrgAnswer> {
    if (question.type === 'revoked') {
      await this.#learn(question.signed, peer);
      return { type: 'learnt' };
    }
    try {
      const reply = await this.#enrolHere(question.request);
      return reply === undefined ? { type: 'unknown' } : { type: 'enrolled', reply };
    } catch (error) {
      const { message, facts } = asMeshError(error);
      return { type: 'refused', problem: hasCode(error, 'enrolment-refused') ? String(facts.problem) : message };
    }
  }

  async #learn(signed: ListRow['signed'], peer: PeerId): Promise<void> {
    this.#senders.set(signed.list, peer);
    try {
      // A node without orgs.yaml does not know the keys of other orgs, and needs none of their lists.
      await this.#parts.credentials.learn(signed);
    } finally {
      this.#senders.delete(signed.list);
    }
  }
}
