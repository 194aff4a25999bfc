import type { PeerId } from '#protocols/ids.ts';
import type { Credential, SignedRevocations } from '#protocols/orgs/credential.ts';
import type { CredentialHolder } from './credentials.ts';

/** Decides which nodes belong to this org. */
export interface MemberCheck {
  /** Whether a node must present a valid credential: the org requires them, or its last one was revoked. */
  isRequiredOf(peer: PeerId): boolean;
  /** Returns the list that revokes a node, whatever credential it presents; undefined if none does. */
  revocationOf(peer: PeerId): SignedRevocations | undefined;
  /** Stores the revocation list with which another node refuses this one. */
  learn(signed: SignedRevocations): Promise<unknown>;
  /** Returns the credential that this node presents. */
  own(): Credential | undefined;
  /** @throws MeshError `credential-refused` */
  check(credential: Credential | undefined, peer: PeerId): Promise<CredentialHolder>;
  /** Returns why a credential that was valid no longer is; undefined while it is. */
  problemOf(holder: CredentialHolder): string | undefined;
  /** Calls the listener when more credentials may have become invalid. */
  onChange(listener: () => void): void;
}
