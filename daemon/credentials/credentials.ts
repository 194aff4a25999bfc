import {
  CREDENTIAL_TIMES,
  type Credential,
  CredentialSchema,
  keyIdOf,
  type RoleOfNode,
  type SignedRevocations,
} from '../../protocols/credential.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { PeerId } from '../../protocols/ids.ts';
import {
  credentialProblem,
  issuerProblem,
  type ShownClaims,
  standingOf,
  standingProblem,
} from '../../roles/policy/credential.ts';
import type { Credentials, Holder } from '../../roles/ports/credentials.ts';
import type { Identity, Runtime } from '../../roles/ports/runtime.ts';
import { readJws, signJwsWith } from './jws.ts';
import type { CredentialRecord } from './record.ts';
import { claimsIn, type KeysOf, openCertificate, openCredential, openRevocations } from './signatures.ts';

export interface CredentialsOptions {
  readonly org: string;
  /** `mesh.network` of this node. */
  readonly network: string;
}

export interface CredentialsParts {
  readonly identity: Identity;
  readonly runtime: Pick<Runtime, 'wall'>;
  readonly keysOf: KeysOf;
  /** Returns the network of another org; undefined if it is that of this node. */
  readonly networkOf?: (org: string) => string | undefined;
  readonly record: CredentialRecord;
  /** Returns this node's own credential, as it lies on disk. */
  readonly own: () => Credential | undefined;
}

interface Verified extends ShownClaims {
  /** Key id of the root key. */
  readonly root: string;
}

/** Checks credentials of other nodes, and signs with this node's key. */
export class SignedCredentials implements Credentials {
  readonly #options: CredentialsOptions;
  readonly #parts: CredentialsParts;
  readonly #listeners: (() => void)[] = [];

  constructor(options: CredentialsOptions, parts: CredentialsParts) {
    this.#options = options;
    this.#parts = parts;
    parts.record.onAdd(() => this.changed());
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Must be called when `own` returns another credential. */
  changed(): void {
    for (const listener of this.#listeners) listener();
  }

  own(): Credential | undefined {
    const own = this.#parts.own();
    return own && { node: own.node, issuer: own.issuer };
  }

  revocations(): readonly SignedRevocations[] {
    return this.#parts.record.lists(this.#options.org).map(({ signed }) => signed);
  }

  /** @param lateBy seconds after its end for which the credential is still accepted */
  async check(credential: Credential, peer: PeerId, role?: RoleOfNode, lateBy = 0): Promise<Holder> {
    const verified = await this.#verify(credential);
    const problem = typeof verified === 'string' ? verified : this.#problemIn(verified, { peer, role, lateBy });
    if (typeof verified === 'string' || problem !== undefined) {
      const claimedOrg = CredentialSchema.safeParse(credential).success ? claimsIn(credential.node)?.iss : undefined;
      throw new MeshError('credential-refused', { peer, problem: problem ?? '', ...(claimedOrg && { claimedOrg }) });
    }
    return holderOf(verified);
  }

  problemOf({ org, root, peer, id, issuer, expiresAt }: Holder): string | undefined {
    const { keysOf, record } = this.#parts;
    const keys = keysOf(org);
    if (keys.length === 0) return `the org ${org} is no longer known here`;
    if (root !== undefined && !keys.some((key) => keyIdOf(key) === root)) return `a root key of ${org} was removed`;
    // The tolerance is for first messages: an open connection has had half a day to show a new credential.
    const now = this.#now() + CREDENTIAL_TIMES.tolerance;
    return standingProblem({ peer, id, issuer, end: expiresAt / 1_000 }, now, record.revoked(org));
  }

  /**
   * Keeps a list of revocations that an org signed, unless a newer one of the same signer is known.
   * @param org refuses lists of other orgs
   * @returns what is wrong with it
   */
  async learn(signed: SignedRevocations, org?: string): Promise<string | undefined> {
    const { keysOf, record } = this.#parts;
    const opened = await openRevocations(signed, keysOf);
    if (typeof opened === 'string') return opened;
    const { claims, signer, issuer } = opened;
    if (org !== undefined && claims.iss !== org) return `it belongs to the org ${claims.iss}`;
    if (issuer !== undefined) {
      // What an issuer revoked in its time stays revoked.
      const problem = issuerProblem(issuer, Math.min(claims.iat, this.#now()), record.revoked(claims.iss));
      if (problem !== undefined) return problem;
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
    throw new MeshError('signature-refused', { peer, problem: 'another key signed it, or it was changed' });
  }

  /** Returns claims whose signatures are valid, or what is wrong. */
  async #verify(credential: Credential): Promise<Verified | string> {
    const shown = CredentialSchema.safeParse(credential);
    if (!shown.success) return 'it is incomplete or too long';
    const certified = await openCertificate(shown.data.issuer, this.#parts.keysOf);
    if (typeof certified === 'string') return certified;
    const { claims: issuer, root } = certified;
    const node = await openCredential(shown.data.node, issuer);
    if (typeof node === 'string') return node;
    await this.#learnTime({ issuer, node });
    return { issuer, node, root };
  }

  /**
   * Issuers of one's own org prove what time it is at least. So a clock that was set back does not revive what has
   * expired.
   */
  async #learnTime({ issuer, node }: ShownClaims): Promise<void> {
    const { record } = this.#parts;
    const isOwn = issuer.iss === this.#options.org && !record.revoked(issuer.iss).issuers.has(issuer.sub);
    if (isOwn && node.iat <= issuer.exp) await record.raise(node.iat);
  }

  #problemIn(
    claims: ShownClaims,
    { peer, role, lateBy }: { readonly peer: PeerId; readonly role: RoleOfNode | undefined; readonly lateBy: number },
  ): string | undefined {
    const { record, networkOf } = this.#parts;
    const { iss } = claims.issuer;
    const network = networkOf?.(iss) ?? this.#options.network;
    const { end } = standingOf(claims);
    const isLate = this.#now() > end && this.#now() <= end + lateBy;
    const now = isLate ? end : this.#now();
    return credentialProblem(claims, { peer, role, network, now, revoked: record.revoked(iss) });
  }

  /** Seconds since 1970. */
  #now(): number {
    return Math.max(this.#parts.runtime.wall() / 1_000, this.#parts.record.newest);
  }
}

function holderOf({ issuer, node, root }: Verified): Holder {
  const { end } = standingOf({ issuer, node });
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
  };
}
