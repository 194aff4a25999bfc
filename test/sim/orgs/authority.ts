import { issueCredential, signRevocations } from '../../../daemon/adapters/credentials/issue.ts';
import type { PeerId } from '../../../protocols/ids.ts';
import type { Credential, NodeClaims, SignedRevocations } from '../../../protocols/orgs/credential.ts';
import { type TestOrg, testOrg } from '../../fakes/orgs.ts';

export const NETWORK = 'mindmesh';
const CLUSTER = 'prod';

/** The keys of an org, and everything that it has signed with them. */
export class Authority {
  readonly org: TestOrg;
  /** Every list of revocations, oldest first. The last one is in the folder of the issuer. */
  readonly lists: SignedRevocations[] = [];
  readonly #peers: PeerId[] = [];
  readonly #credentials: string[] = [];

  private constructor(org: TestOrg) {
    this.org = org;
  }

  /** @param now seconds since 1970 */
  static async found(name: string, now: number): Promise<Authority> {
    // Certificates are valid for 90 days.
    return new Authority(await testOrg(name, now - 30 * 86_400));
  }

  get key(): string {
    return this.org.root.key;
  }

  async issue(sub: PeerId, now: number, changes: Partial<NodeClaims> = {}): Promise<Credential> {
    const grant = { iss: this.org.name, sub, aud: NETWORK, roles: ['orchestrator' as const], cluster: CLUSTER };
    const node = await issueCredential({ ...grant, generals: ['*'], ...changes }, this.org.issuer, now);
    return { node, issuer: this.org.certificate };
  }

  /** Signs the next list, with everything revoked so far. */
  async revoke(revoked: { readonly peer?: PeerId; readonly credential?: string }, now: number): Promise<void> {
    if (revoked.peer !== undefined) this.#peers.push(revoked.peer);
    if (revoked.credential !== undefined) this.#credentials.push(revoked.credential);
    const { name: iss, root } = this.org;
    const lists = { peers: [...this.#peers], credentials: [...this.#credentials], issuers: [] };
    const claims = { iss, seq: this.lists.length + 1, iat: Math.floor(now), ...lists };
    this.lists.push({ list: await signRevocations(claims, root) });
  }
}
