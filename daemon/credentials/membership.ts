import { dirname, join } from 'node:path';
import type { Credential, NodeClaims, RoleOfNode } from '../../protocols/credential.ts';
import type { EnrolmentClaims } from '../../protocols/enrolment.ts';
import { hasCode, MeshError, messageOf } from '../../protocols/errors.ts';
import type { Identity, Runtime } from '../../roles/ports/runtime.ts';
import { cachedByStamp, stampOf } from '../config/file-stamp.ts';
import { SignedCredentials } from './credentials.ts';
import { enrol } from './enrol.ts';
import { isDue } from './issue.ts';
import {
  endOf,
  type IssuerFile,
  type MemberFile,
  ORG_FILES,
  readIssuer,
  readMember,
  writeOrgFile,
} from './org-files.ts';
import { memberOf } from './org-folder.ts';
import { claimPod } from './pods.ts';
import type { CredentialRecord } from './record.ts';
import { RevocationFiles } from './revocation-files.ts';
import { claimsIn, type KeysOf } from './signatures.ts';

export interface MembershipOptions {
  readonly org: string;
  readonly network: string;
  readonly roles: readonly RoleOfNode[];
  readonly cluster: string;
  /** Folder with the credential and the lists of revocations. */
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
  readonly keysOf: KeysOf;
  /** Returns the network of another org; undefined if it is that of this node. */
  readonly networkOf?: (org: string) => string | undefined;
}

/** What people should know about this node's credential. Times are in wall-clock milliseconds. */
export interface MembershipFacts {
  readonly org: string;
  /** Absent while the node waits for its first credential. */
  readonly endsAt?: number;
  /** Why the last renewal failed. */
  readonly problem?: string;
  /** When the certificate of this node's issuing key ends. */
  readonly issuerEndsAt?: number;
}

/** How often files are checked: a new key or revocation must act within seconds. */
const LOOK_MS = 5_000;
/** How often the issuer is asked. */
const ASK_MS = 20_000;
/** Pods often start before their issuer. Without a credential, the pause grows from the first to the second of these. */
const WAITING_MS = { least: 1_000, most: 5_000 };

/** Keeps this node's credential valid, and learns what its org revoked. */
export class Membership {
  readonly credentials: SignedCredentials;
  readonly #options: MembershipOptions;
  readonly #parts: MembershipParts;
  #member: MemberFile | undefined;
  #issuer: IssuerFile | undefined;
  readonly #problems: { files?: string; renewal?: string } = {};
  readonly #revocations: RevocationFiles;
  /** Requests since the last answer. */
  #unanswered = 0;
  #cancelLook = () => {};
  #cancelAsk = () => {};
  #isStopped = false;

  constructor(options: MembershipOptions, parts: MembershipParts) {
    this.#options = options;
    this.#parts = parts;
    const { org, network } = options;
    const keysOf: KeysOf = (name) => (name === org ? this.#ownKeys() : parts.keysOf(name));
    this.credentials = new SignedCredentials({ org, network }, { ...parts, keysOf, own: () => this.#own() });
    this.#revocations = new RevocationFiles({ ...parts, credentials: this.credentials });
  }

  /**
   * Reads the files. A new Pod also asks an issuer, because nodes that require credentials would refuse it. Other requests
   * do not delay the start.
   */
  async start(): Promise<void> {
    await this.#look();
    if (this.#options.pod !== undefined && this.#member === undefined) await this.#ask();
    else this.#cancelAsk = this.#parts.runtime.after(0, () => void this.#ask());
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelLook();
    this.#cancelAsk();
  }

  /** What this node's org gave it; undefined while it has no credential. */
  get member(): MemberFile | undefined {
    return this.#member;
  }

  /** Returns the public root keys of this node's org. */
  keys(): readonly string[] {
    return this.#ownKeys();
  }

  /** Returns undefined if the node has no credential and expects none. */
  facts(): MembershipFacts | undefined {
    const problem = this.#problems.files ?? this.#problems.renewal;
    if (this.#member === undefined && problem === undefined) return undefined;
    return {
      org: this.#member?.org ?? this.#options.org,
      ...(this.#member && { endsAt: this.#endsAt() }),
      ...(problem !== undefined && { problem }),
      ...(this.#issuer && { issuerEndsAt: endOf(this.#issuer) * 1_000 }),
    };
  }

  async #look(): Promise<void> {
    await this.#attempt('files', async () => {
      await this.#readChanged();
      await this.#renewAsIssuer();
    });
    if (!this.#isStopped) this.#cancelLook = this.#parts.runtime.after(LOOK_MS, () => void this.#look(), 'poll');
  }

  async #ask(): Promise<void> {
    this.#unanswered++;
    await this.#attempt('renewal', async () => {
      await this.#renew();
      this.#unanswered = 0;
    });
    if (this.#isStopped) return;
    const isWaiting = this.#member === undefined && this.#unanswered > 0;
    const pause = isWaiting ? Math.min(WAITING_MS.most, WAITING_MS.least * this.#unanswered) : ASK_MS;
    this.#cancelAsk = this.#parts.runtime.after(pause, () => void this.#ask());
  }

  async #attempt(what: 'files' | 'renewal', action: () => Promise<void>): Promise<void> {
    const before = this.#problems[what];
    try {
      await action();
      delete this.#problems[what];
    } catch (error) {
      const problem = messageOf(error);
      this.#problems[what] = problem;
      if (problem === before) return;
      this.#parts.runtime.log.warn({ problem }, 'the credential of this node is not renewed');
    }
  }

  readonly #readChanged = cachedByStamp(
    () => this.#stamp(),
    () => this.#read(),
  );

  #stamp(): string | undefined {
    const { dir, issuerFile } = this.#options;
    const lists = this.#revocations.settledFiles();
    return lists && stampOf([dir, join(dir, ORG_FILES.credential), dirname(issuerFile), issuerFile, ...lists]);
  }

  async #read(): Promise<void> {
    const { dir, issuerFile } = this.#options;
    this.#issuer = await readIssuer(issuerFile);
    const before = this.#member;
    const member = await readMember(dir);
    // A renewal may have replaced the file meanwhile.
    if (this.#member === before) this.#use(member);
    // In Kubernetes, a Secret brings the issuing key together with what the org revoked.
    for (const folder of new Set([dir, dirname(issuerFile)])) await this.#revocations.read(folder);
  }

  /** An issuer needs no invite. */
  async #renewAsIssuer(): Promise<void> {
    const { identity, runtime } = this.#parts;
    const { org, roles, cluster, issuerFile } = this.#options;
    const issuer = this.#issuer;
    const now = runtime.wall();
    if (issuer === undefined || !isUsable(issuer, now)) return;
    if (issuer.org !== org) {
      const problem = `it belongs to the org ${issuer.org}, and node.org of this node is ${org}`;
      throw new MeshError('file-unusable', { file: issuerFile, problem });
    }
    const own = this.#claims();
    // The old issuing key may be revoked.
    const isSameKey = this.#member?.credential.issuer === issuer.certificate;
    if (own !== undefined && isSameKey && !isDue(own, now / 1_000)) return;
    const grant = { sub: identity.peer, roles: [...roles, 'issuer' as const], cluster, generals: ['*'] };
    await this.#keep(await memberOf(issuer, grant, { now: now / 1_000 }));
  }

  async #renew(): Promise<void> {
    const { pod } = this.#options;
    const now = this.#parts.runtime.wall();
    if (this.#issuer !== undefined && isUsable(this.#issuer, now)) return;
    if (pod === undefined) return this.#renewByCredential();
    if (this.#endsAt() > now && !(await isRefused(this.#renewByCredential()))) return;
    const { issuerUrl, tokenFile, secret } = pod;
    const claims = { pod: await claimPod(tokenFile, { peer: this.#parts.identity.peer, secret }) };
    const membership = await this.#enrol(issuerUrl, claims);
    if (membership) await this.#keep({ ...membership, keys: [...this.#options.keys], url: issuerUrl });
  }

  async #renewByCredential(): Promise<void> {
    const { url, credential } = this.#member ?? {};
    if (url === undefined || credential === undefined) return;
    const membership = await this.#enrol(url, { credential });
    if (membership && this.#member) await this.#keep({ ...this.#member, credential: membership.credential });
  }

  /** Returns a new credential if the issuer gave one. It counts only under a known root key. */
  async #enrol(url: string, claims: EnrolmentClaims): Promise<MemberFile | undefined> {
    const { identity } = this.#parts;
    const { membership, revocations } = await enrol(url, claims, identity);
    for (const list of revocations) await this.credentials.learn(list);
    if (membership !== undefined) await this.credentials.check(membership.credential, identity.peer);
    return membership;
  }

  async #keep(member: MemberFile): Promise<void> {
    await writeOrgFile(join(this.#options.dir, ORG_FILES.credential), member);
    this.#use(member);
    this.#parts.runtime.log.info({ org: member.org, endsAt: this.#endsAt() }, 'this node has a new credential');
  }

  #use(member: MemberFile | undefined): void {
    const isOther = member?.credential.node !== this.#member?.credential.node;
    this.#member = member;
    if (isOther) this.credentials.changed();
  }

  #own(): Credential | undefined {
    return this.#member?.credential;
  }

  #ownKeys(): readonly string[] {
    const { keys } = this.#options;
    return keys.length > 0 ? keys : (this.#issuer?.keys ?? this.#member?.keys ?? []);
  }

  #claims(): NodeClaims | undefined {
    return this.#member && claimsIn(this.#member.credential.node);
  }

  #endsAt(): number {
    return (this.#claims()?.exp ?? 0) * 1_000;
  }
}

function isUsable(issuer: IssuerFile, now: number): boolean {
  return endOf(issuer) * 1_000 > now;
}

/** Returns whether an issuer answered and refused, for example because the key behind the credential was revoked. */
async function isRefused(renewal: Promise<void>): Promise<boolean> {
  try {
    await renewal;
    return false;
  } catch (error) {
    if (hasCode(error, 'daemon-refused')) return true;
    throw error;
  }
}
