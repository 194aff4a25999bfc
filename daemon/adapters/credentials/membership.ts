import { dirname, join } from 'node:path';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import { CREDENTIAL_TIMES, type Credential, type CredentialRole, type NodeClaims } from '#protocols/orgs/credential.ts';
import type { EnrolmentClaims } from '#protocols/orgs/enrolment.ts';
import type { Identity, Runtime } from '#roles/ports/runtime.ts';
import { cacheByStamp, computeFileStamp } from '../../node/config/file-stamp.ts';
import { readIssuerExpiry, selectCertificate } from './certificates.ts';
import { SignedCredentials } from './credentials.ts';
import { enrol } from './enrol.ts';
import { isRenewalDue } from './issue.ts';
import { type IssuerFile, type MemberFile, ORG_FILES, readIssuer, readMember, writeOrgFile } from './org-files.ts';
import { extendIssuer, issueMemberFile } from './org-folder.ts';
import { claimPod } from './pods.ts';
import type { CredentialRecord } from './record.ts';
import { RevocationFiles } from './revocation-files.ts';
import { type RootKeyLookup, readUnverifiedClaims } from './signatures.ts';

export interface MembershipOptions {
  readonly org: string;
  readonly network: string;
  readonly roles: readonly CredentialRole[];
  readonly cluster: string;
  /** Directory with the credential and the revocation lists. */
  readonly dir: string;
  readonly issuerFile: string;
  /** Public root keys of this node's org. Default: those that came with the credential. */
  readonly keys: readonly string[];
  /** How a Pod gets its first credential. Absent: by an invite. */
  readonly pod?: {
    readonly issuerUrl: string;
    /** Token of the Pod's service account. */
    readonly tokenFile: string;
    /** `mesh.secret` */
    readonly secret: string;
  };
}

export interface MembershipParts {
  readonly identity: Identity;
  readonly runtime: Runtime;
  readonly record: CredentialRecord;
  /** Returns the root keys of other orgs. */
  readonly keysOf: RootKeyLookup;
  /** Returns the network of another org; undefined if it is this node's own. */
  readonly networkOf?: (org: string) => string | undefined;
}

/** State of this node's credential, for operators. Times are in wall-clock milliseconds. */
export interface MembershipStatus {
  readonly org: string;
  /** Absent while the node waits for its first credential. */
  readonly endsAt?: number;
  /** Why the last renewal failed. */
  readonly problem?: string;
  /** The issuer's fix, if it has refused the renewal. */
  readonly fix?: string;
  /** When this node's issuing key expires. */
  readonly issuerEndsAt?: number;
  /** The org of that key. */
  readonly issuerOrg?: string;
  /** Ids of the issuing keys that it has replaced, and that should be revoked by now. */
  readonly unrevokedKeys?: readonly string[];
}

/** Interval of the file check: a new key or revocation must take effect within seconds. */
const FILE_POLL_MS = 5_000;
/** Interval of the renewal request to the issuer. */
const RENEWAL_POLL_MS = 20_000;
/** Bounds of the backoff while the node has no credential: Pods often start before their issuer. */
const ENROL_BACKOFF_MS = { min: 1_000, max: 5_000 };

/** Keeps this node's credential valid, and loads its org's revocations. */
export class Membership {
  readonly credentials: SignedCredentials;
  readonly #options: MembershipOptions;
  readonly #parts: MembershipParts;
  #member: MemberFile | undefined;
  #issuer: IssuerFile | undefined;
  readonly #problems: Partial<Record<'files' | 'renewal', Pick<MembershipStatus, 'problem' | 'fix'>>> = {};
  readonly #revocations: RevocationFiles;
  /** Requests since the last successful one. */
  #failedAttempts = 0;
  #cancelFilePoll = () => {};
  #cancelRenewalPoll = () => {};
  #isStopped = false;

  constructor(options: MembershipOptions, parts: MembershipParts) {
    this.#options = options;
    this.#parts = parts;
    const { org, network } = options;
    const keysOf: RootKeyLookup = (name) => (name === org ? this.#ownKeys() : parts.keysOf(name));
    this.credentials = new SignedCredentials({ org, network }, { ...parts, keysOf, own: () => this.#own() });
    this.#revocations = new RevocationFiles({ ...parts, credentials: this.credentials });
  }

  /**
   * Reads the files. A new Pod also asks an issuer, because nodes that require credentials would refuse it. Other requests
   * do not delay the start.
   */
  async start(): Promise<void> {
    await this.#pollFiles();
    if (this.#options.pod !== undefined && this.#member === undefined) await this.#pollIssuer();
    else this.#cancelRenewalPoll = this.#parts.runtime.after(0, () => void this.#pollIssuer());
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelFilePoll();
    this.#cancelRenewalPoll();
  }

  /** This node's membership file; undefined while it has no credential. */
  get member(): MemberFile | undefined {
    return this.#member;
  }

  /** Returns the public root keys of this node's org. */
  keys(): readonly string[] {
    return this.#ownKeys();
  }

  /** Returns undefined if the node has no credential and expects none. */
  facts(): MembershipStatus | undefined {
    const { problem, fix } = this.#problems.files ?? this.#problems.renewal ?? {};
    if (this.#member === undefined && problem === undefined) return undefined;
    const unrevokedKeys = this.#listUnrevokedKeys();
    return {
      org: this.#member?.org ?? this.#options.org,
      ...(this.#member && { endsAt: this.#endsAt() }),
      problem,
      ...(fix && { fix }),
      ...(this.#issuer && { issuerEndsAt: readIssuerExpiry(this.#issuer) * 1_000, issuerOrg: this.#issuer.org }),
      ...(unrevokedKeys.length > 0 && { unrevokedKeys }),
    };
  }

  /** Nodes get a day to renew the credentials that an old key has signed. */
  #listUnrevokedKeys(): string[] {
    const { record, runtime } = this.#parts;
    const now = runtime.wall() / 1_000;
    return (this.#issuer?.replaced ?? [])
      .filter(({ at, ends }) => now > at + CREDENTIAL_TIMES.node && now < ends)
      .map(({ id }) => id)
      .filter((id) => !record.revoked(this.#options.org).issuers.has(id));
  }

  async #pollFiles(): Promise<void> {
    await this.#attempt('files', async () => {
      await this.#readChanged();
      if (this.#ownKeys().length > 0) await this.#parts.record.begin(this.#parts.runtime.wall() / 1_000);
      try {
        await this.#extendIssuer();
      } finally {
        // A root key that this user cannot read must not stop renewals.
        await this.#renewAsIssuer();
      }
    });
    if (!this.#isStopped)
      this.#cancelFilePoll = this.#parts.runtime.after(FILE_POLL_MS, () => void this.#pollFiles(), 'poll');
  }

  async #pollIssuer(): Promise<void> {
    this.#failedAttempts++;
    await this.#attempt('renewal', async () => {
      await this.#renew();
      this.#failedAttempts = 0;
    });
    if (this.#isStopped) return;
    const isWaiting = this.#member === undefined && this.#failedAttempts > 0;
    const delayMs = isWaiting
      ? Math.min(ENROL_BACKOFF_MS.max, ENROL_BACKOFF_MS.min * this.#failedAttempts)
      : RENEWAL_POLL_MS;
    this.#cancelRenewalPoll = this.#parts.runtime.after(delayMs, () => void this.#pollIssuer());
  }

  async #attempt(what: 'files' | 'renewal', action: () => Promise<void>): Promise<void> {
    const before = this.#problems[what]?.problem;
    try {
      await action();
      delete this.#problems[what];
    } catch (error) {
      const problem = errorMessage(error);
      this.#problems[what] = { problem, fix: hasCode(error, 'daemon-refused') ? error.fix : undefined };
      if (problem === before) return;
      this.#parts.runtime.log.warn({ problem }, 'cannot renew the credential of this node; will retry');
    }
  }

  readonly #readChanged = cacheByStamp(
    () => this.#stamp(),
    () => this.#read(),
  );

  #stamp(): string | undefined {
    const { dir, issuerFile } = this.#options;
    const lists = this.#revocations.stableFiles();
    return lists && computeFileStamp([dir, join(dir, ORG_FILES.credential), dirname(issuerFile), issuerFile, ...lists]);
  }

  async #read(): Promise<void> {
    const { dir, issuerFile } = this.#options;
    this.#issuer = await readIssuer(issuerFile);
    const before = this.#member;
    const member = await readMember(dir);
    // A renewal may have replaced the file meanwhile.
    if (this.#member === before) this.#use(member);
    // In Kubernetes, one Secret holds both the issuing key and the revocation lists.
    for (const folder of new Set([dir, dirname(issuerFile)])) await this.#revocations.read(folder);
  }

  async #extendIssuer(): Promise<void> {
    const { runtime } = this.#parts;
    const extended = this.#issuer && (await extendIssuer(this.#options, this.#issuer, runtime.wall() / 1_000));
    if (extended === undefined) return;
    this.#issuer = extended;
    runtime.log.info({ endsAt: readIssuerExpiry(extended) * 1_000 }, 'extended the issuing key with the root key');
  }

  /** An issuer needs no invite. */
  async #renewAsIssuer(): Promise<void> {
    const { identity, runtime, record } = this.#parts;
    const { org, roles, cluster, issuerFile } = this.#options;
    const issuer = this.#issuer;
    const now = runtime.wall();
    if (issuer === undefined || !isUsable(issuer, now)) return;
    if (issuer.org !== org) {
      const problem = `it belongs to the org ${issuer.org}, but node.org of this node is ${org}`;
      const fix = 'Correct node.org, or replace the file with an issuing key of this node’s org.';
      throw new MeshError('file-unusable', { file: issuerFile, problem }, { fix });
    }
    if (record.isAheadOf(now / 1_000)) await record.resetTime(now / 1_000);
    const own = this.#claims();
    // The old issuing key may be revoked.
    const isSameKey = this.#member?.credential.issuer === selectCertificate(issuer, now / 1_000);
    const hasRoles = roles.every((role) => own?.roles.includes(role));
    if (own !== undefined && isSameKey && hasRoles && !isRenewalDue(own, now / 1_000)) return;
    const grant = { sub: identity.peer, roles: [...roles, 'issuer' as const], cluster, generals: ['*'] };
    await this.#save(await issueMemberFile(issuer, grant, { now: now / 1_000 }));
  }

  async #renew(): Promise<void> {
    const { pod } = this.#options;
    const now = this.#parts.runtime.wall();
    if (this.#issuer !== undefined && isUsable(this.#issuer, now)) return;
    if (pod === undefined) return this.#renewByCredential();
    const hasUse = this.#endsAt() > now || (this.#member !== undefined && this.#parts.record.isAheadOf(now / 1_000));
    if (hasUse && !(await isRefused(this.#renewByCredential()))) return;
    const { issuerUrl, tokenFile, secret } = pod;
    const claims = { pod: await claimPod(tokenFile, { peer: this.#parts.identity.peer, secret }) };
    const membership = await this.#enrol(issuerUrl, claims);
    if (membership) await this.#save({ ...membership, keys: [...this.#options.keys], url: issuerUrl });
  }

  async #renewByCredential(): Promise<void> {
    const { url, credential } = this.#member ?? {};
    if (url === undefined || credential === undefined) return;
    const { record, runtime } = this.#parts;
    const floor = record.isAheadOf(runtime.wall() / 1_000) ? record.newest : undefined;
    const membership = await this.#enrol(url, { credential, floor });
    if (membership && this.#member) await this.#save({ ...this.#member, credential: membership.credential });
  }

  /** Returns a new credential if the issuer sent one. It is accepted only under a known root key. */
  async #enrol(url: string, claims: EnrolmentClaims): Promise<MemberFile | undefined> {
    const { identity, record } = this.#parts;
    const { membership, revocations } = await enrol(url, claims, identity);
    for (const list of revocations) await this.credentials.learn(list);
    if (membership === undefined) return undefined;
    const { node } = await this.credentials.checkAsIssued(membership.credential, identity.peer);
    // It names this very floor, so it is no replay of an old response.
    if (node.iss === this.#options.org && node.wrongFloor === record.newest) await record.resetTime(node.iat);
    await this.credentials.check(membership.credential, identity.peer);
    return membership;
  }

  async #save(member: MemberFile): Promise<void> {
    await writeOrgFile(join(this.#options.dir, ORG_FILES.credential), member);
    this.#use(member);
    this.#parts.runtime.log.info({ org: member.org, endsAt: this.#endsAt() }, 'this node has a new credential');
  }

  #use(member: MemberFile | undefined): void {
    const hasChanged = member?.credential.node !== this.#member?.credential.node;
    this.#member = member;
    if (hasChanged) this.credentials.notifyChange();
  }

  #own(): Credential | undefined {
    return this.#member?.credential;
  }

  #ownKeys(): readonly string[] {
    const { keys } = this.#options;
    return keys.length > 0 ? keys : (this.#issuer?.keys ?? this.#member?.keys ?? []);
  }

  #claims(): NodeClaims | undefined {
    return this.#member && readUnverifiedClaims(this.#member.credential.node);
  }

  #endsAt(): number {
    return (this.#claims()?.exp ?? 0) * 1_000;
  }
}

function isUsable(issuer: IssuerFile, now: number): boolean {
  return readIssuerExpiry(issuer) * 1_000 > now;
}

/** Returns whether an issuer rejected the renewal, for example because the credential's issuing key was revoked. */
async function isRefused(renewal: Promise<void>): Promise<boolean> {
  try {
    await renewal;
    return false;
  } catch (error) {
    if (hasCode(error, 'daemon-refused')) return true;
    throw error;
  }
}
