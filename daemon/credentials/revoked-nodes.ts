import { computeDigest, type PeerId } from '../../protocols/ids.ts';
import type { SignedRevocations } from '../../protocols/orgs/credential.ts';
import type { SetRevocations } from '../../roles/ports/orgs/set-revocations.ts';
import type { LoggedCredential } from '../../roles/ports/orgs/writer-credentials.ts';
import type { CredentialRecord } from './record.ts';
import { readUnverifiedClaims, readUnverifiedIssuerId } from './signatures.ts';

export interface RevokedNodesParts {
  /** Holds only lists whose signatures this node has verified. */
  readonly record: Pick<CredentialRecord, 'revoked' | 'lists'>;
  /** Returns the last credential in the logs of a node. */
  readonly lastShownBy: (peer: PeerId) => LoggedCredential | undefined;
}

const DIGEST_LENGTH = 12;

/** Determines which nodes of this org are revoked, whether or not it requires credentials (T2). */
export class RevokedNodes implements SetRevocations {
  readonly #org: string;
  readonly #parts: RevokedNodesParts;

  constructor({ org }: { readonly org: string }, parts: RevokedNodesParts) {
    this.#org = org;
    this.#parts = parts;
  }

  /** Returns a valid list that names the node itself; undefined if none does. */
  findList(peer: PeerId): SignedRevocations | undefined {
    const { record } = this.#parts;
    const { peers, issuers } = record.revoked(this.#org);
    if (!peers.has(peer)) return undefined;
    return record.lists(this.#org).find(({ signer, claims }) => !issuers.has(signer) && claims.peers.includes(peer))
      ?.signed;
  }

  /** Whether the last credential of a node is revoked. It may return with a new one. */
  hasRevokedCredential(peer: PeerId): boolean {
    const { credentials } = this.#parts.record.revoked(this.#org);
    const presented = credentials.size > 0 ? this.#parts.lastShownBy(peer) : undefined;
    return presented !== undefined && credentials.has(readUnverifiedClaims(presented.credential)?.jti ?? '');
  }

  /** Whether the node or its last credential is revoked. */
  has(peer: PeerId): boolean {
    return this.findList(peer) !== undefined || this.hasRevokedCredential(peer);
  }

  isWriterRevoked({ id, writer, credential }: Parameters<SetRevocations['isWriterRevoked']>[0]): boolean {
    const { record } = this.#parts;
    const { credentials, issuers } = record.revoked(this.#org);
    const credentialId = credential && readUnverifiedClaims(credential.node)?.jti;
    if (!this.has(writer) && !(credentialId !== undefined && credentials.has(credentialId))) return false;
    const spared = record.lists(this.#org).flatMap(({ signer, claims }) => (issuers.has(signer) ? [] : (claims.sparedSets ?? [])));
    return !spared.some((set) => set.id === id && set.writer === writer);
  }

  isIssuerRevoked(certificate: string): boolean {
    return this.#parts.record.revoked(this.#org).issuers.has(readUnverifiedIssuerId(certificate) ?? '');
  }

  /** Returns a digest of the revoked ids, for this node's presence; undefined while nothing is revoked. */
  digest(): string | undefined {
    const { peers, credentials } = this.#parts.record.revoked(this.#org);
    return peers.size + credentials.size > 0
      ? computeDigest([...peers, ...credentials].sort(), DIGEST_LENGTH)
      : undefined;
  }
}
