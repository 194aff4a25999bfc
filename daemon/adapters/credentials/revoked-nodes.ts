import { computeDigest, type PeerId } from '#protocols/ids.ts';
import type { NodeClaims, SetRulings, SignedRevocations } from '#protocols/orgs/credential.ts';
import type { SetRevocations, SetWriter } from '#roles/ports/orgs/set-revocations.ts';
import type { LoggedCredential } from '#roles/ports/orgs/writer-credentials.ts';
import type { CredentialRecord } from './record.ts';
import { readUnverifiedCertificate, readUnverifiedClaims } from './signatures.ts';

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

  /** Whether the node must present a credential even if others need not. Its logs may have expired. */
  needsCredential(peer: PeerId): boolean {
    const isUnknown = () => this.#parts.lastShownBy(peer) === undefined;
    return this.hasRevokedCredential(peer) || (this.#parts.record.revoked(this.#org).holders.has(peer) && isUnknown());
  }

  /** Whether the node or its last credential is revoked. */
  has(peer: PeerId): boolean {
    return this.findList(peer) !== undefined || this.hasRevokedCredential(peer);
  }

  isWriterRevoked(set: SetWriter): boolean {
    const claims = set.credential && readUnverifiedClaims(set.credential.node);
    const isRevoked = this.has(set.writer) || (claims !== undefined && this.#isCredentialRevoked(claims));
    return isRevoked && !this.#isSpared(set);
  }

  isIssuerRevoked(set: SetWriter): boolean {
    const issuer = set.credential && readUnverifiedCertificate(set.credential.issuer)?.sub;
    return this.#parts.record.revoked(this.#org).issuers.has(issuer ?? '') && !this.#isSpared(set);
  }

  /** Returns a digest of the revoked ids, for this node's presence; undefined while nothing is revoked. */
  digest(): string | undefined {
    const { peers, credentials } = this.#parts.record.revoked(this.#org);
    return peers.size + credentials.size > 0
      ? computeDigest([...peers, ...credentials].sort(), DIGEST_LENGTH)
      : undefined;
  }

  #isSpared({ id, writer }: SetWriter): boolean {
    return this.#listRulings().some(({ spared }) => spared.some((set) => set.id === id && set.writer === writer));
  }

  #isCredentialRevoked({ jti, sub, iat, granted = iat }: NodeClaims): boolean {
    const { credentials, holders } = this.#parts.record.revoked(this.#org);
    return credentials.has(jti) || granted < (holders.get(sub) ?? 0);
  }

  #listRulings(): readonly SetRulings[] {
    const { record } = this.#parts;
    const { issuers } = record.revoked(this.#org);
    return record.lists(this.#org).flatMap(({ signer, claims }) => (issuers.has(signer) ? [] : (claims.sets ?? [])));
  }
}
