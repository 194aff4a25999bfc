import { omitUndefined } from '#lib/omit-undefined.ts';
import { MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import {
  CREDENTIAL_TIMES,
  type Credential,
  type CredentialRole,
  CredentialSchema,
  computeKeyId,
  type SignedRevocations,
} from '#protocols/orgs/credential.ts';
import {
  type CredentialClaims,
  type CredentialExpectations,
  type CredentialProblem,
  findCredentialProblem,
  findIssuerProblem,
  findValidityProblem,
  toValidity,
} from '#roles/policy/credential.ts';
import type { CredentialHolder, Credentials } from '#roles/ports/orgs/credentials.ts';
import type { Identity, Runtime } from '#roles/ports/runtime.ts';
import { readJws, signJwsWith } from './jws.ts';
import type { CredentialRecord } from './record.ts';
import {
  type RootKeyLookup,
  readUnverifiedClaims,
  verifyCertificate,
  verifyCredential,
  verifyRevocations,
} from './signatures.ts';

export interface CredentialsOptions {
  readonly org: string;
  /** `mesh.network` of this node. */
  readonly network: string;
}

export interface CredentialsParts {
  readonly identity: Identity;
  readonly runtime: Pick<Runtime, 'wall'>;
  readonly keysOf: RootKeyLookup;
  /** Returns the network of another org; undefined if it is this node's own. */
  readonly networkOf?: (org: string) => string | undefined;
  readonly record: CredentialRecord;
  /** Returns this node's own credential, as stored on disk. */
  readonly own: () => Credential | undefined;
}

interface VerifiedClaims extends CredentialClaims {
  /** Key id of the root key. */
  readonly root: string;
}

/** Verifies credentials of other nodes, and signs with this node's key. */
export class SignedCredentials implements Credentials {
  readonly #options: CredentialsOptions;
  readonly #parts: CredentialsParts;
  readonly #listeners: (() => void)[] = [];

  constructor(options: CredentialsOptions, parts: CredentialsParts) {
    this.#options = options;
    this.#parts = parts;
    parts.record.onAdd(() => this.notifyChange());
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Must be called when `own` returns another credential. */
  notifyChange(): void {
    for (const listener of this.#listeners) listener();
  }

  own(): Credential | undefined {
    const own = this.#parts.own();
    return own && { node: own.node, issuer: own.issuer };
  }

  revocations(): readonly SignedRevocations[] {
    return this.#parts.record.lists(this.#options.org).map(({ signed }) => signed);
  }

  /** @param graceSeconds how long after its expiry the credential is still accepted */
  async check(
    credential: Credential,
    peer: PeerId,
    role?: CredentialRole,
    graceSeconds = 0,
  ): Promise<CredentialHolder> {
    const verified = await this.#verify(credential, peer);
    await this.#advanceTimeFloor(verified);
    const { end } = toValidity(verified);
    const isLate = this.#now() > end && this.#now() <= end + graceSeconds;
    this.#assertValid(credential, verified, { peer, role, now: isLate ? end : this.#now() });
    return toHolder(verified);
  }

  /**
   * Checks that a credential was valid when it was issued, and is not revoked. The caller judges its age.
   * @throws MeshError `credential-refused`
   */
  async checkAsIssued(credential: Credential, peer: PeerId): Promise<CredentialClaims> {
    const verified = await this.#verify(credential, peer);
    this.#assertValid(credential, verified, { peer, now: Math.max(verified.node.iat, verified.issuer.iat) });
    return verified;
  }

  problemOf({ org, root, peer, id, issuer, expiresAt, granted }: CredentialHolder): string | undefined {
    const { keysOf, record } = this.#parts;
    const keys = keysOf(org);
    if (keys.length === 0) return `the org ${org} is no longer known to this node`;
    if (root !== undefined && !keys.some((key) => computeKeyId(key) === root))
      return `a root key of ${org} was removed`;
    // The clock tolerance is for handshakes: an open connection has had half a day to present a new credential.
    const now = this.#now() + CREDENTIAL_TIMES.tolerance;
    return findValidityProblem({ peer, id, issuer, granted, end: expiresAt / 1_000 }, now, record.revoked(org))
      ?.message;
  }

  /**
   * Stores a revocation list that an org signed, unless a newer one of the same signer is known.
   * @param org rejects lists of other orgs
   * @returns the reason for rejection, if any
   */
  async learn(signed: SignedRevocations, org?: string): Promise<string | undefined> {
    const { keysOf, record } = this.#parts;
    const opened = await verifyRevocations(signed, keysOf);
    if (typeof opened === 'string') return opened;
    const { claims, signer, issuer } = opened;
    if (org !== undefined && claims.iss !== org) return `it belongs to the org ${claims.iss}`;
    if (issuer !== undefined) {
      // Revocations that an issuer signed while it was valid stay in effect.
      const problem = findIssuerProblem(issuer, Math.min(claims.iat, this.#now()), record.revoked(claims.iss));
      if (problem !== undefined) return problem.message;
    }
    await record.add({ claims, signer, isRoot: issuer === undefined, signed });
    return undefined;
  }

  async sign(type: string, claims: object): Promise<string> {
    return signJwsWith((bytes) => this.#parts.identity.sign(bytes), type, claims);
  }

  async open(signed: string, type: string, peer: PeerId): Promise<unknown> {
    const read = readJws(signed, type);
    if (typeof read === 'string') throw new MeshError('signature-refused', { peer, problem: read });
    if (this.#parts.identity.verify(peer, read.input, read.signature)) return read.claims;
    throw new MeshError('signature-refused', { peer, problem: 'it was signed with another key, or modified' });
  }

  /** Verifies the signatures. */
  async #verify(credential: Credential, peer: PeerId): Promise<VerifiedClaims> {
    const parsed = CredentialSchema.safeParse(credential);
    if (!parsed.success) throw refuseCredential(undefined, peer, { message: 'it is incomplete or too long' });
    const certified = await verifyCertificate(parsed.data.issuer, this.#parts.keysOf);
    if (typeof certified === 'string') throw refuseCredential(credential, peer, { message: certified });
    const { claims: issuer, root } = certified;
    const node = await verifyCredential(parsed.data.node, issuer);
    if (typeof node === 'string') throw refuseCredential(credential, peer, { message: node });
    return { issuer, node, root };
  }

  /**
   * Credentials from issuers of this org give a lower bound for the time, so a clock that was set back cannot revive
   * expired ones. The certificate must have begun by this node's clock, because an issuer has some for years ahead.
   */
  async #advanceTimeFloor({ issuer, node }: CredentialClaims): Promise<void> {
    const { record, runtime } = this.#parts;
    const isOwn = issuer.iss === this.#options.org && !record.revoked(issuer.iss).issuers.has(issuer.sub);
    const hasBegun = issuer.iat <= runtime.wall() / 1_000 + CREDENTIAL_TIMES.tolerance;
    if (isOwn && hasBegun && node.iat <= issuer.exp) await record.advanceTime(node.iat);
  }

  #assertValid(
    credential: Credential,
    claims: CredentialClaims,
    expected: Pick<CredentialExpectations, 'peer' | 'role' | 'now'>,
  ): void {
    const { record, networkOf } = this.#parts;
    const { iss } = claims.issuer;
    const network = networkOf?.(iss) ?? this.#options.network;
    const problem = findCredentialProblem(claims, { ...expected, network, revoked: record.revoked(iss) });
    if (problem !== undefined) throw refuseCredential(credential, expected.peer, problem);
  }

  /** Unix time in seconds. */
  #now(): number {
    return Math.max(this.#parts.runtime.wall() / 1_000, this.#parts.record.newest);
  }
}

function refuseCredential(
  credential: Credential | undefined,
  peer: PeerId,
  { message: problem, reason, network }: CredentialProblem,
): MeshError {
  const claimedOrg = credential && readUnverifiedClaims(credential.node)?.iss;
  return new MeshError('credential-refused', { peer, problem, ...omitUndefined({ claimedOrg, reason, network }) });
}

function toHolder({ issuer, node, root }: VerifiedClaims): CredentialHolder {
  const { end, granted } = toValidity({ issuer, node });
  return {
    org: node.iss,
    peer: node.sub,
    id: node.jti,
    issuer: issuer.sub,
    root,
    roles: node.roles,
    cluster: node.cluster,
    generals: node.generals,
    expiresAt: end * 1_000,
    granted,
  };
}
