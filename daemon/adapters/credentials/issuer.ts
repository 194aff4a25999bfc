import { ThrottledLog } from '#lib/throttled-log.ts';
import type { AskResult } from '#protocols/api/ask.ts';
import { ERRORS, errorMessage, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { CREDENTIAL_TIMES, CREDENTIAL_TYPES, type Credential, computeKeyId } from '#protocols/orgs/credential.ts';
import {
  ENROLMENT_TYPE,
  EnrolmentClaimsSchema,
  type EnrolmentReply,
  type EnrolmentRequest,
  type JoinRefusalReason,
  type Welcome,
} from '#protocols/orgs/enrolment.ts';
import type { CredentialHolder } from '#roles/ports/orgs/credentials.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { readIssuerExpiry } from './certificates.ts';
import type { SignedCredentials } from './credentials.ts';
import {
  deriveInviteId,
  findInvite,
  type Invite,
  type InviteRefusal,
  type NodeRights,
  readIssued,
  redeemInvite,
  saveIssued,
  sealWelcome,
} from './invites.ts';
import { type CredentialGrant, isRenewalDue } from './issue.ts';
import { readJws } from './jws.ts';
import { type IssuerFile, readIssuer } from './org-files.ts';
import { issueMemberFile, loadValidIssuer } from './org-folder.ts';
import { openPod } from './pods.ts';
import type { CredentialRecord } from './record.ts';
import type { RefusedJoins } from './refused-joins.ts';
import { authorizeRenewal, type RenewalParts } from './renewal.ts';

const POD_FIX = 'Add the Pod’s service account to org.pods on the issuer.';

const UNKNOWN_ROOT = {
  problem: 'the end of this invite is damaged, or the issuer no longer has the root key that the invite names',
  fix: 'Copy the whole invite again: this attempt did not use it up. If the root key was replaced, get a new invite (`mindmesh org invite`).',
};

const REFUSALS: Readonly<Record<JoinRefusalReason, string>> = {
  expired: 'this invite has expired',
  used: 'this invite was used by another node',
  revoked: 'this node is revoked',
};

/** Permissions of the Pods of one service account. */
interface PodRights extends Pick<NodeRights, 'roles' | 'generals'> {
  /** NAMESPACE/NAME */
  readonly serviceAccount: string;
}

/** How an issuer authenticates Pods of its own cluster. */
export interface PodReview {
  readonly cluster: string;
  readonly rights: readonly PodRights[];
  /** `mesh.secret` */
  readonly secret: string;
  /**
   * Returns the service account that a valid token belongs to, as NAMESPACE/NAME.
   * @throws MeshError `enrolment-refused`
   */
  reviewToken(token: string): Promise<string>;
}

export interface IssuerOptions {
  /** Directory with the invites. */
  readonly dir: string;
  readonly issuerFile: string;
}

export interface IssuerParts extends RenewalParts {
  readonly credentials: SignedCredentials;
  readonly record: CredentialRecord;
  readonly runtime: Pick<Runtime, 'wall' | 'monotonic' | 'log'>;
  readonly refusedJoins: Pick<RefusedJoins, 'add' | 'resolve'>;
  /** Decides whether a node with a valid invite may join now. @throws MeshError `enrolment-refused` */
  readonly admit?: (peer: PeerId) => Promise<void>;
  readonly welcome: () => Welcome | Promise<Welcome>;
  /** Returns undefined if Pods need invites like other nodes. */
  readonly pods?: () => Promise<PodReview | undefined>;
  /** Asks a general in the holder's cluster a test question. */
  readonly askTestQuestion?: (holder: CredentialHolder) => Promise<AskResult>;
  /** Forwards the request to the other issuers. Returns undefined if none of them created the invite. */
  readonly others?: (request: EnrolmentRequest) => Promise<EnrolmentReply | undefined>;
}

/** A node that presents an invite. */
interface Applicant {
  readonly peer: PeerId;
  readonly credential: Credential | undefined;
  readonly isRevoked: boolean;
}

/** Issues credentials to new nodes with an invite, and renews those of the others. */
export class Issuer {
  readonly #options: IssuerOptions;
  readonly #parts: IssuerParts;
  readonly #log: ThrottledLog;

  constructor(options: IssuerOptions, parts: IssuerParts) {
    this.#options = options;
    this.#parts = parts;
    this.#log = new ThrottledLog(parts.runtime);
  }

  /**
   * Only the issuer that created an invite redeems it, whichever issuer got the request. So it is single-use even if
   * several issuers are asked concurrently or are partitioned.
   * @throws MeshError `enrolment-refused`, `credential-refused`, `signature-refused`, `issuer-expired`
   */
  async enrol(request: EnrolmentRequest): Promise<EnrolmentReply> {
    const reply = (await this.enrolHere(request)) ?? (await this.#parts.others?.(request));
    if (reply !== undefined) return reply;
    throw this.#logged(
      request.peer,
      enrolmentRefused(
        'this invite is unknown, or the node that created it is unreachable',
        'Copy the invite again, in case it was altered, and check that the node that created it is running. Otherwise, get a new invite (`mindmesh org invite`).',
      ),
    );
  }

  /** Like `enrol`, without forwarding to other issuers. Returns undefined if the invite was not created here. */
  async enrolHere({ peer, signed }: EnrolmentRequest): Promise<EnrolmentReply | undefined> {
    const { credentials, record } = this.#parts;
    const claims = EnrolmentClaimsSchema.safeParse(await credentials.open(signed, ENROLMENT_TYPE, peer));
    if (!claims.success)
      throw enrolmentRefused('the request is malformed', 'Run the same version of mindmesh on both nodes.');
    const { invite: claimed, pod, credential, verifyAt, floor = 0 } = claims.data;
    // Read each time, so that a new key needs no restart.
    const { dir, issuerFile } = this.#options;
    if ((await readIssuer(issuerFile)) === undefined)
      throw enrolmentRefused(
        'this node has no issuing key',
        'Copy the issuing key to the node at this URL, or use the URL of a node that has it.',
      );
    const issuer = await loadValidIssuer(dir, issuerFile, this.#now());
    const revocations = record.lists(issuer.org).map((list) => list.signed);
    const isRevoked = record.revoked(issuer.org).peers.has(peer);
    if (claimed !== undefined) {
      const invite = await findInvite(dir, claimed, peer);
      if (invite === undefined) return undefined;
      // The node would reject the response, so the invite must not be used up.
      if (claimed.root !== undefined && !issuer.keys.map(computeKeyId).includes(claimed.root))
        throw this.#logged(peer, enrolmentRefused(UNKNOWN_ROOT.problem, UNKNOWN_ROOT.fix));
      await this.#redeem(invite, { peer, credential, isRevoked });
      const welcome = await sealWelcome(await this.#parts.welcome(), invite.token);
      const membership = await this.#issue(issuer, peer, invite);
      await saveIssued(dir, peer, membership.credential);
      return { membership, revocations, welcome };
    }
    if (isRevoked && (pod !== undefined || verifyAt !== undefined)) throw this.#logged(peer, joinRefused('revoked'));
    if (pod !== undefined) {
      const rights = await this.#authorizePod(pod, peer).catch((error: unknown) => {
        throw this.#logged(peer, error);
      });
      return { membership: await this.#issue(issuer, peer, rights), revocations };
    }
    if (credential === undefined) throw enrolmentRefused('the request has neither an invite nor a credential');
    const current = await credentials.checkAsIssued(credential, peer);
    if (current.node.iss !== issuer.org) throw enrolmentRefused(`this node belongs to the org ${current.node.iss}`);
    if (verifyAt !== undefined) {
      const holder = await credentials.check(credential, peer, undefined, CREDENTIAL_TIMES.late);
      if (Math.abs(this.#now() - verifyAt) > CREDENTIAL_TIMES.tolerance)
        throw enrolmentRefused('the clocks of this node and the issuer differ', 'Synchronize both clocks (NTP).');
      return { revocations, asked: await this.#parts.askTestQuestion?.(holder) };
    }
    const wrongFloor = record.isAheadOf(this.#now(), floor) ? floor : undefined;
    // After the root key was replaced, nodes move to the new one at once.
    const isSameRoot = readRootKeyId(credential.issuer) === readRootKeyId(issuer.certificate);
    // A credential ends with its issuing key, so after a late rotation it cannot wait for half of its lifetime.
    const isCutShort = current.issuer.exp < Math.min(current.node.exp, readIssuerExpiry(issuer));
    if (isSameRoot && !isCutShort && !wrongFloor && !isRenewalDue(current.node, this.#now())) return { revocations };
    const newest = await authorizeRenewal(credential, current, this.#now(), this.#parts).catch((error: unknown) => {
      throw this.#logged(peer, error);
    });
    const granted = Math.min(newest.granted ?? newest.iat, Math.floor(this.#now()));
    const membership = await this.#issue(issuer, peer, { ...newest, granted, wrongFloor });
    if (await readIssued(dir, peer)) await saveIssued(dir, peer, membership.credential);
    return { membership, revocations };
  }

  /** @throws MeshError `enrolment-refused` */
  async #redeem(invite: Invite, { peer, credential, isRevoked }: Applicant): Promise<void> {
    const { refusedJoins, runtime } = this.#parts;
    const { roles, cluster } = invite;
    const id = deriveInviteId(invite.token);
    const admit = async () => {
      await this.#parts.admit?.(peer).catch((error: unknown) => {
        throw this.#logged(peer, error);
      });
    };
    // The invite stays unused, so that the machine can join with it as a new node.
    const refusal: InviteRefusal | undefined = isRevoked
      ? { reason: 'revoked' }
      : await redeemInvite(this.#options.dir, invite, { peer, now: this.#now() }, admit);
    if (refusal === undefined) {
      runtime.log.info({ peer, roles, cluster }, 'a node joined with an invite');
      return refusedJoins.resolve(id, peer);
    }
    // A member starts anyway, with its credential.
    if (!(await this.#isValid(credential, peer)))
      await refusedJoins.add({ invite: id, roles, cluster, peer, ...refusal });
    throw joinRefused(refusal.reason);
  }

  async #isValid(credential: Credential | undefined, peer: PeerId): Promise<boolean> {
    if (credential === undefined) return false;
    return this.#parts.credentials.check(credential, peer, undefined, CREDENTIAL_TIMES.late).then(
      () => true,
      () => false,
    );
  }

  /** Anyone can cause these refusals, so they are only logged, once a minute for each problem. */
  #logged(peer: PeerId, error: unknown): unknown {
    const problem = errorMessage(error);
    this.#log.warn(problem, { peer, problem }, 'refused a join');
    return error;
  }

  async #authorizePod(sealed: string, peer: PeerId): Promise<NodeRights> {
    const { runtime } = this.#parts;
    const pods = await this.#parts.pods?.();
    if (pods === undefined) throw enrolmentRefused('the issuer lists no service accounts in org.pods', POD_FIX);
    const account = await pods.reviewToken(await openPod(sealed, { peer, secret: pods.secret }));
    const rights = pods.rights.find(({ serviceAccount }) => serviceAccount === account);
    if (rights === undefined)
      throw enrolmentRefused(`org.pods of the issuer does not list the service account ${account}`, POD_FIX);
    runtime.log.info({ peer, account, roles: rights.roles }, 'a Pod joined');
    return { ...rights, cluster: pods.cluster };
  }

  #issue(issuer: IssuerFile, peer: PeerId, grant: Omit<CredentialGrant, 'iss' | 'sub' | 'aud'>) {
    const { roles, cluster, generals, granted, wrongFloor } = grant;
    return issueMemberFile(issuer, { sub: peer, roles, cluster, generals, granted, wrongFloor }, { now: this.#now() });
  }

  /** Unix time in seconds. */
  #now(): number {
    return this.#parts.runtime.wall() / 1_000;
  }
}

/** Returns the id of the root key that signed the certificate of an issuing key. */
function readRootKeyId(certificate: string): string | undefined {
  const read = readJws(certificate, CREDENTIAL_TYPES.issuer);
  return typeof read === 'string' ? undefined : read.kid;
}

function joinRefused(reason: JoinRefusalReason): MeshError {
  return enrolmentRefused(REFUSALS[reason], reason === 'revoked' ? ERRORS['node-revoked'].fix : undefined);
}

function enrolmentRefused(problem: string, fix?: string): MeshError {
  return new MeshError('enrolment-refused', { problem }, { fix });
}
