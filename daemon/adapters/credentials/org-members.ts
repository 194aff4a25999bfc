import { MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { CREDENTIAL_TIMES, type Credential, type SignedRevocations } from '#protocols/orgs/credential.ts';
import type { CredentialHolder } from '#roles/ports/orgs/credentials.ts';
import type { MemberCheck } from '#roles/ports/orgs/member-check.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { SignedCredentials } from './credentials.ts';
import type { CredentialRecord } from './record.ts';
import type { RevokedNodes } from './revoked-nodes.ts';

export interface OrgMembersParts {
  readonly credentials: Pick<SignedCredentials, 'own' | 'check' | 'problemOf' | 'learn'>;
  readonly revoked: Pick<RevokedNodes, 'findList' | 'needsCredential'>;
  readonly record: Pick<CredentialRecord, 'onAdd'>;
  readonly runtime: Pick<Runtime, 'monotonic'>;
  readonly isRequired: () => boolean;
  /** Whether this node issues credentials. */
  readonly isIssuer: () => boolean;
  readonly connected: () => readonly PeerId[];
}

/** Once an issuer is back, each node renews its credential within this time. */
const RENEWAL_WINDOW_MS = 10 * 60_000;

/**
 * Accepts nodes with a valid credential of this org. While no issuer is reachable, an expired credential has a grace
 * period of 7 days, so that no node is cut off (T2).
 */
export class OrgMembers implements MemberCheck {
  readonly #org: string;
  readonly #parts: OrgMembersParts;
  readonly #issuers = new Set<PeerId>();
  /** Since when an issuer has been available, in monotonic milliseconds. */
  #issuerAvailableSince: number | undefined;

  constructor({ org }: { readonly org: string }, parts: OrgMembersParts) {
    this.#org = org;
    this.#parts = parts;
  }

  isRequiredOf(peer: PeerId): boolean {
    return this.#parts.isRequired() || this.#parts.revoked.needsCredential(peer);
  }

  revocationOf(peer: PeerId): SignedRevocations | undefined {
    return this.#parts.revoked.findList(peer);
  }

  learn(signed: SignedRevocations): Promise<unknown> {
    return this.#parts.credentials.learn(signed);
  }

  own(): Credential | undefined {
    const own = this.#parts.credentials.own();
    return own && { node: own.node, issuer: own.issuer };
  }

  async check(credential: Credential | undefined, peer: PeerId): Promise<CredentialHolder> {
    if (credential === undefined)
      throw new MeshError('credential-refused', { peer, problem: 'the node presented no credential' });
    const holder = await this.#parts.credentials.check(credential, peer, undefined, this.#graceSeconds());
    if (holder.org !== this.#org) {
      throw new MeshError('credential-refused', { peer, problem: `it belongs to the org ${holder.org}` });
    }
    if (holder.roles.includes('issuer')) this.#issuers.add(peer);
    else this.#issuers.delete(peer);
    return holder;
  }

  problemOf(holder: CredentialHolder): string | undefined {
    return this.#parts.credentials.problemOf({ ...holder, expiresAt: holder.expiresAt + this.#graceSeconds() * 1_000 });
  }

  onChange(listener: () => void): void {
    this.#parts.record.onAdd(listener);
  }

  /** How long a credential is accepted after its expiry. */
  #graceSeconds(): number {
    const { runtime, isIssuer, connected } = this.#parts;
    const now = runtime.monotonic();
    const hasIssuer = isIssuer() || connected().some((peer) => this.#issuers.has(peer));
    this.#issuerAvailableSince = hasIssuer ? (this.#issuerAvailableSince ?? now) : undefined;
    const isRenewed = this.#issuerAvailableSince !== undefined && now - this.#issuerAvailableSince >= RENEWAL_WINDOW_MS;
    return isRenewed ? 0 : CREDENTIAL_TIMES.late;
  }
}
