import type { PeerId } from '../../protocols/ids.ts';
import type { LoggedCredential, WriterCredentials } from '../../roles/ports/orgs/writer-credentials.ts';

/** What a fake credential grants. */
export interface FakeGrant {
  readonly roles: readonly string[];
  readonly generals?: readonly string[];
}

/** Returns a credential that fakes accept as signed by the org for this peer. */
export function fakeCredential(peer: PeerId, { roles, generals = ['*'] }: FakeGrant): LoggedCredential {
  return { credential: JSON.stringify({ peer, roles, generals }), issuer: 'acme' };
}

/** Credentials without signatures, for one node of the org. */
export class FakeWriterCredentials implements WriterCredentials {
  keys = 'root';
  #own: LoggedCredential | undefined;

  constructor(own?: LoggedCredential) {
    this.#own = own;
  }

  own(): LoggedCredential | undefined {
    return this.#own;
  }

  renew(own: LoggedCredential): void {
    this.#own = own;
  }

  rightsOf({ credential, issuer }: LoggedCredential, writer: PeerId) {
    const { peer, roles, generals } = JSON.parse(credential);
    return issuer === 'acme' && peer === writer ? { id: credential, roles, generals, expiresAt: 0 } : undefined;
  }
}
