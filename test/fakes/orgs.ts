import { certifyIssuer } from '../../daemon/adapters/credentials/certificates.ts';
import { type CredentialGrant, issueCredential } from '../../daemon/adapters/credentials/issue.ts';
import { signJws } from '../../daemon/adapters/credentials/jws.ts';
import { createOrgKey, type OrgKey } from '../../daemon/adapters/credentials/org-key.ts';
import type { PeerId } from '../../protocols/ids.ts';
import { CREDENTIAL_TYPES, type Credential, type NodeClaims } from '../../protocols/orgs/credential.ts';

/** An org with real keys. */
export interface TestOrg {
  readonly name: string;
  readonly root: OrgKey;
  readonly issuer: OrgKey;
  /** The issuer's certificate. */
  readonly certificate: string;
  /** Issues a credential with all roles for the network `mindmesh`. */
  issue(peer: PeerId, grant?: Partial<CredentialGrant>): Promise<Credential>;
  /** Signs claims that no issuer would sign. */
  sign(claims: NodeClaims): Promise<Credential>;
}

/**
 * @param now seconds since 1970
 * @param keys its root key and that of its issuer. Default: new ones.
 */
export async function testOrg(
  name: string,
  now: number,
  [root, issuer]: readonly [OrgKey, OrgKey] = [createOrgKey(), createOrgKey()],
): Promise<TestOrg> {
  const certificate = await certifyIssuer(name, issuer, root, now);
  return {
    name,
    root,
    issuer,
    certificate,
    issue: async (peer, grant = {}) => {
      const defaults = { iss: name, aud: 'mindmesh', roles: ['orchestrator' as const], cluster: 'eu', generals: ['*'] };
      return { issuer: certificate, node: await issueCredential({ ...defaults, sub: peer, ...grant }, issuer, now) };
    },
    sign: async (claims) => ({ issuer: certificate, node: await signJws(CREDENTIAL_TYPES.node, claims, issuer) }),
  };
}

/** The parts of an issuer, or of its peer, that knows no other node. */
export const NO_HISTORY = {
  recall: async () => ({ since: 0, isForgotten: false, credentials: [] }),
  recallAtPeers: async () => [],
};
