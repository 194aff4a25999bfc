import type { Credential, SignedRevocations } from '../../protocols/credential.ts';
import type { PeerId } from '../../protocols/ids.ts';
import type { Holder } from './credentials.ts';

/** Decides which nodes belong to this org. */
export interface MemberCheck {
  /** Whether a node must show a valid credential: the org requires them, or its last one was revoked. */
  isRequiredOf(peer: PeerId): boolean;
  /** Returns the list that revokes a node, whatever it shows; undefined if none does. */
  revocationOf(peer: PeerId): SignedRevocations | undefined;
  /** Takes the list with which another node refuses this one. */
  learn(signed: SignedRevocations): Promise<unknown>;
  /** Returns what this node shows others. */
  own(): Credential | undefined;
  /** @throws MeshError `credential-refused` */
  check(credential: Credential | undefined, peer: PeerId): Promise<Holder>;
  /** Returns why a credential that was valid no longer is; undefined while it is. */
  problemOf(holder: Holder): string | undefined;
  /** Calls the listener when more credentials may have become invalid. */
  onChange(listener: () => void): void;
}
