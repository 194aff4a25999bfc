import { hasCode, MeshError } from '#protocols/errors.ts';
import { CREDENTIAL_TIMES, type Credential, computeKeyId, type NodeClaims } from '#protocols/orgs/credential.ts';
import type { Welcome } from '#protocols/orgs/enrolment.ts';
import type { Identity } from '#roles/ports/runtime.ts';
import { enrol } from './enrol.ts';
import { claimInvite, deriveInviteId, type InviteLink, openWelcome } from './invites.ts';
import type { MemberFile } from './org-files.ts';
import { readUnverifiedClaims, verifyCertificate, verifyCredential } from './signatures.ts';

export interface JoinResult {
  /** Of the issuer. */
  readonly url: string;
  readonly member: MemberFile;
  readonly node: NodeClaims;
  readonly welcome: Welcome;
}

/**
 * Redeems an invite. The response is accepted only if it chains to the root key that the invite names.
 * @param credential the node's current one, so that the issuer does not report a member's stale invite as a problem
 * @throws MeshError `issuer-unreachable`, `daemon-refused`, `credential-refused`
 */
export async function joinOrg(invite: InviteLink, identity: Identity, credential?: Credential): Promise<JoinResult> {
  const { url, token, root } = invite;
  const { peer } = identity;
  const fix =
    'Check that the URL in the invite is an issuer of your org, and get a new invite (`mindmesh org invite`).';
  const refuse = (problem: string) => new MeshError('credential-refused', { peer, problem }, { fix });
  const { membership, welcome } = await enrol(
    url,
    { invite: { ...claimInvite(token, peer), root }, credential },
    identity,
  );
  if (membership === undefined || welcome === undefined) throw refuse('the issuer sent no credential');
  const keys = membership.keys.filter((key) => computeKeyId(key) === root);
  if (keys.length === 0) {
    const problem = 'the issuer does not have the root key that the invite names';
    throw new MeshError(
      'credential-refused',
      { peer, problem },
      { fix: `Copy the invite again, in case its end was altered. ${fix}` },
    );
  }
  const certified = await verifyCertificate(membership.credential.issuer, () => keys);
  if (typeof certified === 'string') throw refuse(certified);
  const node = await verifyCredential(membership.credential.node, certified.claims);
  if (typeof node === 'string') throw refuse(node);
  if (node.sub !== peer || node.iss !== membership.org) throw refuse('it is for another node');
  const member = { org: membership.org, keys, credential: membership.credential, url, invite: deriveInviteId(token) };
  return { url, member, node, welcome: await openWelcome(welcome, token) };
}

/**
 * Whether a stored credential is valid or can still be renewed. Only its issuer knows every revocation, but a node must
 * also start while no issuer is reachable.
 * @param now Unix time in seconds
 */
export async function isCredentialUsable({ url, credential }: MemberFile, identity: Identity, now: number) {
  if (now > (readUnverifiedClaims(credential.node)?.exp ?? 0) + CREDENTIAL_TIMES.absence) return false;
  try {
    if (url !== undefined) await enrol(url, { credential }, identity);
    return true;
  } catch (error) {
    return !(hasCode(error, 'daemon-refused') && error.facts.code === 'credential-refused');
  }
}
