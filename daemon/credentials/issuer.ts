import { CREDENTIAL_TIMES, CREDENTIAL_TYPES, ROLES_OF_NODES } from '../../protocols/credential.ts';
import {
  ENROLMENT_TYPE,
  EnrolmentClaimsSchema,
  type EnrolmentReply,
  type EnrolmentRequest,
  type Welcome,
} from '../../protocols/enrolment.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { PeerId } from '../../protocols/ids.ts';
import type { Holder } from '../../roles/ports/credentials.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';
import type { SignedCredentials } from './credentials.ts';
import { type Invite, type Rights, redeemInvite, sealWelcome } from './invites.ts';
import { isDue } from './issue.ts';
import { readJws } from './jws.ts';
import { type IssuerFile, readIssuer } from './org-files.ts';
import { memberOf, usableIssuer } from './org-folder.ts';
import { openPod } from './pods.ts';
import type { CredentialRecord } from './record.ts';
import { claimsIn } from './signatures.ts';

/** What the Pods of one service account may do. */
interface PodRights extends Pick<Rights, 'roles' | 'generals'> {
  /** NAMESPACE/NAME */
  readonly serviceAccount: string;
}

/** How an issuer recognises Pods of its own cluster. */
export interface PodReview {
  readonly cluster: string;
  readonly rights: readonly PodRights[];
  /** `mesh.secret` */
  readonly secret: string;
  /**
   * Returns the service account that a valid token belongs to, as NAMESPACE/NAME.
   * @throws MeshError `enrolment-refused`
   */
  accountOf(token: string): Promise<string>;
}

export interface IssuerOptions {
  /** Folder with the invites. */
  readonly dir: string;
  readonly issuerFile: string;
}

export interface IssuerParts {
  readonly credentials: SignedCredentials;
  readonly record: CredentialRecord;
  readonly runtime: Pick<Runtime, 'wall' | 'log'>;
  readonly welcome: () => Welcome;
  /** Returns undefined if Pods need invites like other nodes. */
  readonly pods?: () => Promise<PodReview | undefined>;
  /** Asks the other issuers. Returns undefined if none of them made the invite. */
  readonly others?: (request: EnrolmentRequest) => Promise<EnrolmentReply | undefined>;
}

/** Gives credentials to new nodes with an invite, and renews those of the others. */
export class Issuer {
  readonly #options: IssuerOptions;
  readonly #parts: IssuerParts;

  constructor(options: IssuerOptions, parts: IssuerParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /**
   * An invite is used up by the issuer that made it, whichever was asked: so it works once, also if several issuers are
   * asked at the same moment or cannot reach one another.
   * @throws MeshError `enrolment-refused`, `credential-refused`, `signature-refused`, `issuer-expired`
   */
  async enrol(request: EnrolmentRequest): Promise<EnrolmentReply> {
    const reply = (await this.enrolHere(request)) ?? (await this.#parts.others?.(request));
    if (reply !== undefined) return reply;
    throw refusal('this invite is unknown, or the node that made it cannot be reached');
  }

  /** Does the same without other issuers. Returns undefined if the invite was not made here. */
  async enrolHere({ peer, signed }: EnrolmentRequest): Promise<EnrolmentReply | undefined> {
    const { credentials, record, runtime } = this.#parts;
    const claims = EnrolmentClaimsSchema.safeParse(await credentials.open(signed, ENROLMENT_TYPE, peer));
    if (!claims.success) throw refusal('it is malformed');
    const { invite: claimed, pod, credential } = claims.data;
    // Read each time, so that a new key needs no restart.
    const { dir, issuerFile } = this.#options;
    if ((await readIssuer(issuerFile)) === undefined) throw refusal('this node has no issuing key');
    const issuer = await usableIssuer(dir, issuerFile, this.#now());
    const revocations = record.lists(issuer.org).map((list) => list.signed);
    const isNew = claimed !== undefined || pod !== undefined;
    if (isNew && record.revoked(issuer.org).peers.has(peer)) throw refusal('this node is revoked');
    if (claimed !== undefined) {
      const invite = await redeemInvite(dir, claimed, { peer, now: this.#now() });
      if (invite === undefined) return undefined;
      runtime.log.info({ peer, roles: invite.roles, cluster: invite.cluster }, 'a node joined with an invite');
      const welcome = await sealWelcome(this.#parts.welcome(), invite.token);
      return { membership: await this.#issue(issuer, peer, invite), revocations, welcome };
    }
    if (pod !== undefined) {
      return { membership: await this.#issue(issuer, peer, await this.#rightsOfPod(pod, peer)), revocations };
    }
    if (credential === undefined) throw refusal('it has neither an invite nor a credential');
    // No issuer may have been there to renew it in time.
    const holder = await credentials.check(credential, peer, undefined, CREDENTIAL_TIMES.late);
    if (holder.org !== issuer.org) throw refusal(`this node belongs to the org ${holder.org}`);
    const shown = claimsIn(credential.node);
    // After the root key was replaced, nodes move to the new one at once.
    const isSameRoot = rootOf(credential.issuer) === rootOf(issuer.certificate);
    if (shown && isSameRoot && !isDue(shown, this.#now())) return { revocations };
    return { membership: await this.#issue(issuer, peer, rightsOf(holder)), revocations };
  }

  async #rightsOfPod(sealed: string, peer: PeerId): Promise<Rights> {
    const { runtime } = this.#parts;
    const pods = await this.#parts.pods?.();
    if (pods === undefined) throw refusal('it lists no service accounts in org.pods');
    const account = await pods.accountOf(await openPod(sealed, { peer, secret: pods.secret }));
    const rights = pods.rights.find(({ serviceAccount }) => serviceAccount === account);
    if (rights === undefined) throw refusal(`its org.pods does not list the service account ${account}`);
    runtime.log.info({ peer, account, roles: rights.roles }, 'a Pod joined');
    return { ...rights, cluster: pods.cluster };
  }

  #issue(issuer: IssuerFile, peer: PeerId, { roles, cluster, generals }: Rights | Invite) {
    return memberOf(issuer, { sub: peer, roles, cluster, generals }, { now: this.#now() });
  }

  /** Seconds since 1970. */
  #now(): number {
    return this.#parts.runtime.wall() / 1_000;
  }
}

function rightsOf({ roles, cluster, generals }: Holder): Rights {
  return { roles: ROLES_OF_NODES.filter((role) => roles.includes(role)), cluster, generals: [...generals] };
}

/** Returns the id of the root key that signed the certificate of an issuing key. */
function rootOf(certificate: string): string | undefined {
  const read = readJws(certificate, CREDENTIAL_TYPES.issuer);
  return typeof read === 'string' ? undefined : read.kid;
}

function refusal(problem: string): MeshError {
  return new MeshError('enrolment-refused', { problem });
}
