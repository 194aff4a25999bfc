import type { PeerId } from '#protocols/ids.ts';

/** A credential as a node writes it into its log. */
export interface LoggedCredential {
  readonly credential: string;
  /** Certificate of its issuer. */
  readonly issuer: string;
}

/** What the org allows a node. */
export interface LoggedRights {
  /** Id of the credential. */
  readonly id: string;
  readonly roles: readonly string[];
  /** `*` for all. */
  readonly generals: readonly string[];
  /** Wall-clock milliseconds. */
  readonly expiresAt: number;
}

/** Credentials in the logs of this node's org. Synchronous, because the tables depend on them. */
export interface WriterCredentials {
  /** Returns this node's own credential, the same object until it is renewed; undefined without one. */
  own(): LoggedCredential | undefined;
  /** Identifies the root keys of the org. Empty without any: no credential can be verified, and none is required. */
  readonly keys: string;
  /**
   * Returns what a credential allows the node; undefined if the org did not sign it for this node. Expiry and
   * revocations are ignored: they apply to connections, and a record that was accepted counts forever.
   */
  rightsOf(credential: LoggedCredential, writer: PeerId): LoggedRights | undefined;
}
