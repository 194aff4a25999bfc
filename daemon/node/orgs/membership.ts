import { join } from 'node:path';
import type { Identity, Runtime } from '#roles/ports/runtime.ts';
import { LoggedCredentials } from '../../adapters/credentials/logged.ts';
import { Membership } from '../../adapters/credentials/membership.ts';
import { CredentialRecord, RECORD_FILE } from '../../adapters/credentials/record.ts';
import type { RootKeyLookup } from '../../adapters/credentials/signatures.ts';
import type { Config } from '../config/config.ts';

export interface OrgMembership {
  readonly membership: Membership;
  readonly record: CredentialRecord;
}

interface MembershipParts {
  readonly identity: Identity;
  readonly runtime: Runtime;
  /** Returns the root keys of other orgs. */
  readonly keysOf: RootKeyLookup;
  /** Returns the network of another org; undefined if it is that of this node. */
  readonly networkOf: (org: string) => string | undefined;
}

/** Where docs/kubernetes.md mounts the token of a Pod's service account. */
const POD_TOKEN_FILE = '/var/run/secrets/mindmesh/token';

/** Builds the credentials that prove this node's membership to other orgs. */
export async function composeMembership({ node, mesh, org }: Config, parts: MembershipParts): Promise<OrgMembership> {
  const record = await CredentialRecord.open(join(node.dataDir, RECORD_FILE));
  const { dir, issuerFile, issuerUrl, keys } = org;
  const secret = mesh.secret?.reveal();
  const isPod = issuerUrl !== undefined && secret !== undefined;
  const pod = isPod && { pod: { issuerUrl, tokenFile: POD_TOKEN_FILE, secret } };
  const self = { org: node.org, network: mesh.network, roles: node.roles, cluster: node.cluster };
  return { record, membership: new Membership({ ...self, dir, issuerFile, keys, ...pod }, { ...parts, record }) };
}

/** Creates the reader of the credentials that nodes of this org write into their logs. */
export function createLoggedCredentials({ node, mesh }: Config, membership: Membership): LoggedCredentials {
  let keys: readonly string[] = [];
  const currentKeys = () => {
    // A briefly missing key file must not make unverified records valid. Removing the keys requires a restart.
    if (membership.keys().length > 0) keys = membership.keys();
    return keys;
  };
  const parts = { member: () => membership.member, keys: currentKeys };
  return new LoggedCredentials({ org: node.org, network: mesh.network }, parts);
}
