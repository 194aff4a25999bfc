import type { PeerId } from '#protocols/ids.ts';
import type { Credential, CredentialRole, SignedRevocations } from '#protocols/orgs/credential.ts';

/** A node as its verified credential describes it. */
export interface CredentialHolder {
  readonly org: string;
  readonly peer: PeerId;
  /** Id of the credential. */
  readonly id: string;
  /** Key id of its issuer. */
  readonly issuer: string;
  /** Key id of the root key that certified the issuer. */
  readonly root?: string;
  readonly roles: readonly string[];
  readonly cluster: string;
  /** `*` for all. */
  readonly generals: readonly string[];
  /** Wall-clock milliseconds. */
  readonly expiresAt: number;
  /** When its rights were granted, as Unix time in seconds. */
  readonly granted?: number;
}

/** Credentials of this node and of others. */
export interface Credentials {
  /** Returns this node's own credential; undefined while it has none. */
  own(): Credential | undefined;
  /**
   * Verifies the credential that a peer presents, and returns its claims.
   * @param role rejects a credential without this role
   * @throws MeshError `credential-refused` with the reason
   */
  check(credential: Credential, peer: PeerId, role?: CredentialRole): Promise<CredentialHolder>;
  /** Returns why a credential that was valid no longer is; undefined while it is. */
  problemOf(holder: CredentialHolder): string | undefined;
  /** Returns everything that this node's org has revoked. */
  revocations(): readonly SignedRevocations[];
  /**
   * Stores an org's revocation list. Returns the reason if the list is rejected.
   * @param org rejects lists of other orgs
   */
  learn(signed: SignedRevocations, org?: string): Promise<string | undefined>;
  /** Calls the listener when this node's credential changes, or when it learns of a revocation. */
  onChange(listener: () => void): void;
  /** Signs claims with this node's key, as a JWS of the given type. */
  sign(type: string, claims: object): Promise<string>;
  /**
   * Verifies the peer's signature and returns the claims; the caller validates their shape.
   * @throws MeshError `signature-refused`
   */
  open(signed: string, type: string, peer: PeerId): Promise<unknown>;
}
