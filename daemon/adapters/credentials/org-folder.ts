import { join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import { PeerIdSchema } from '#protocols/ids.ts';
import {
  CREDENTIAL_TIMES,
  KeyIdSchema,
  MAX_SET_RULINGS,
  type RevocationClaims,
  RevocationClaimsSchema,
  type SetRulings,
} from '#protocols/orgs/credential.ts';
import { createFileAtomic } from '../../node/config/write-file.ts';
import { certifyLifetime, readIssuerExpiry, selectCertificate } from './certificates.ts';
import { type CredentialGrant, issueCredential, signRevocations } from './issue.ts';
import {
  type IssuerFile,
  type MemberFile,
  ORG_FILES,
  type RootFile,
  readIssuer,
  readRevocations,
  readRoot,
  revocationsFile,
  writeOrgFile,
} from './org-files.ts';
import { createOrgKey, toPem } from './org-key.ts';
import { CredentialRecord } from './record.ts';
import { readUnverifiedCertificate, readUnverifiedRevocations } from './signatures.ts';

/** The keys of an org after `mindmesh org init` or `mindmesh org issuer`. */
export interface OrgKeys {
  readonly org: string;
  readonly network: string;
  /** Public root key, as partners list it. */
  readonly key: string;
  readonly rootFile: string;
  readonly issuerFile: string;
  /** Key id of the issuing key. */
  readonly issuer: string;
  /** When the issuing key expires, in wall-clock milliseconds. */
  readonly issuerEnds: number;
}

type NewOrg = Pick<IssuerFile, 'org' | 'network' | 'lifetime'>;

/** A node with the root key extends its issuing key this long before the end, and so before `status` warns. */
const EXTENSION_LEAD = 30 * 24 * 60 * 60;

/**
 * Creates the root key of an org and its first issuing key. `now` is in seconds.
 * @throws MeshError `file-exists`
 */
export async function createOrg(dir: string, { lifetime, ...info }: NewOrg, now: number): Promise<OrgKeys> {
  const file = join(dir, ORG_FILES.root);
  if (!(await createFileAtomic(file, `${JSON.stringify({ ...info, key: toPem(createOrgKey()) })}\n`))) {
    const fix =
      'The file is a root key. Run `mindmesh org issuer` to create a new issuing key with it, or use another --dir for another org.';
    throw new MeshError('file-exists', { file }, { fix });
  }
  return replaceIssuer(dir, now, lifetime);
}

/**
 * Returns the keys of an org, and creates those that are missing.
 * @throws MeshError `file-exists` if they belong to another org
 */
export async function openOrg(dir: string, info: NewOrg, now: number): Promise<OrgKeys> {
  const root = await readRoot(dir);
  if (root?.org !== info.org) return createOrg(dir, info, now);
  const issuer = await readIssuer(join(dir, ORG_FILES.issuer));
  return issuer === undefined ? replaceIssuer(dir, now, info.lifetime) : toOrgKeys(dir, issuer);
}

/**
 * Creates a new issuing key. Credentials that the old one signed stay valid until they expire.
 * @throws MeshError `org-key-missing`
 */
export async function replaceIssuer(dir: string, now: number, lifetime?: number): Promise<OrgKeys> {
  const root = await readRoot(dir);
  if (root === undefined) throw new MeshError('org-key-missing', { what: 'root key', dir });
  const file = join(dir, ORG_FILES.issuer);
  // A damaged file is a reason to replace the key.
  const replaced = listReplacedKeys(await readIssuer(file).catch(() => undefined), now);
  const issuer = { org: root.org, network: root.network, keys: [root.key.key], key: createOrgKey(), lifetime };
  return toOrgKeys(dir, await writeIssuer(file, { ...issuer, replaced }, root, now));
}

/** Returns this key and its predecessors, as far as they can still be misused after it is replaced. */
export function listReplacedKeys(old: IssuerFile | undefined, now: number): NonNullable<IssuerFile['replaced']> {
  if (old === undefined) return [];
  // What it has signed, or backdates, can be renewed for that long.
  const last = { id: old.key.id, at: now, ends: readIssuerExpiry(old) + CREDENTIAL_TIMES.absence };
  return [...(old.replaced ?? []), last].filter(({ ends }) => ends > now);
}

/** Certifies the same issuing key again if that is due, and its root key is in `dir`. Returns undefined otherwise. */
export async function extendIssuer(
  { dir, issuerFile }: Pick<RevocationPaths, 'dir' | 'issuerFile'>,
  issuer: IssuerFile,
  now: number,
): Promise<IssuerFile | undefined> {
  const { lifetime = CREDENTIAL_TIMES.issuingKey } = issuer;
  // The clock was ahead at the last extension.
  const isEarly = now + CREDENTIAL_TIMES.node < (readUnverifiedCertificate(issuer.certificate)?.iat ?? 0);
  if (!isEarly && now < readIssuerExpiry(issuer) - Math.min(EXTENSION_LEAD, lifetime * (2 / 3))) return undefined;
  const root = await readRoot(dir);
  if (root === undefined || !issuer.keys.includes(root.key.key)) return undefined;
  // Backdated, because peers get the certificate at once, and their clocks may be behind.
  return writeIssuer(issuerFile, issuer, root, now - CREDENTIAL_TIMES.node);
}

async function writeIssuer(
  file: string,
  uncertified: Omit<IssuerFile, 'certificate'>,
  root: RootFile,
  now: number,
): Promise<IssuerFile> {
  const { key, lifetime = CREDENTIAL_TIMES.issuingKey } = uncertified;
  const issuer = { ...uncertified, ...(await certifyLifetime(key, root, now, lifetime)) };
  await writeOrgFile(file, { ...issuer, key: toPem(key) });
  return issuer;
}

function toOrgKeys(dir: string, issuer: IssuerFile): OrgKeys {
  const { org, network, keys, key } = issuer;
  const files = { rootFile: join(dir, ORG_FILES.root), issuerFile: join(dir, ORG_FILES.issuer) };
  return { org, network, key: keys[0] ?? '', ...files, issuer: key.id, issuerEnds: readIssuerExpiry(issuer) * 1_000 };
}

/**
 * Returns the issuing key in the file.
 * @throws MeshError `org-key-missing`, `issuer-expired`
 */
export async function loadValidIssuer(dir: string, file: string, now: number): Promise<IssuerFile> {
  const issuer = await readIssuer(file);
  if (issuer === undefined) throw new MeshError('org-key-missing', { what: 'issuing key', dir });
  const end = readIssuerExpiry(issuer);
  if (end > now) return issuer;
  throw new MeshError('issuer-expired', { file, end: new Date(end * 1_000).toISOString() });
}

/** Signs a credential, and returns the file that its node needs. */
export async function issueMemberFile(
  issuer: IssuerFile,
  grant: Omit<CredentialGrant, 'iss' | 'aud'>,
  { now, url }: { readonly now: number; readonly url?: string },
): Promise<MemberFile> {
  const { org, network, keys, key } = issuer;
  const node = await issueCredential({ ...grant, iss: org, aud: network }, key, now);
  return { org, keys, credential: { node, issuer: selectCertificate(issuer, now) }, url };
}

export interface Revocation {
  readonly file: string;
  /** Everything that the signer has revoked so far. */
  readonly claims: RevocationClaims;
  /** False if the signer had revoked all of it before. */
  readonly isChanged: boolean;
}

export interface RevocationPaths {
  /** Directory with the root key, if it is here, and with the lists. */
  readonly dir: string;
  readonly issuerFile: string;
  /** The credential record of this machine's node, if there is one. */
  readonly recordFile: string;
}

/**
 * Returns the root key if it is here, else the issuing key.
 * @throws MeshError `org-key-missing`
 */
export async function loadRevocationSigner({ dir, issuerFile }: RevocationPaths): Promise<RootFile | IssuerFile> {
  const signer = (await readRoot(dir)) ?? (await readIssuer(issuerFile));
  if (signer === undefined) throw new MeshError('org-key-missing', { what: 'root key or issuing key', dir });
  return signer;
}

/**
 * Signs the next revocation list, unless the file already has all the ids.
 * @param revoked peer ids, credential ids, or key ids of issuers
 * @throws MeshError `org-key-missing`
 */
export async function revoke(
  paths: RevocationPaths,
  revoked: readonly string[],
  now: number,
  sets?: SetRulings,
): Promise<Revocation> {
  const { dir, recordFile } = paths;
  const signer = await loadRevocationSigner(paths);
  const file = revocationsFile(dir, signer.key.id);
  // Other issuers may have the same key, so the newest list of this signer may have come from them.
  const known = (await CredentialRecord.open(recordFile)).lists(signer.org);
  const learnt = known.find((row) => row.signer === signer.key.id)?.claims;
  const own = await readRevokedIds(file);
  const before = learnt !== undefined && learnt.seq > own.seq ? learnt : own;
  const claims = { ...withRevoked(before, revoked), sets: mergeRulings(before.sets, sets) };
  if (claims.issuers.length > 0 && 'certificate' in signer) {
    throw new MeshError('org-key-missing', { what: 'root key (required to revoke an issuer)', dir });
  }
  const isChanged = countRevoked(claims) > countRevoked(before);
  const next = { ...(isChanged ? claims : before), iss: signer.org, iat: Math.floor(now) };
  if (!isChanged && before === own) return { file, claims: next, isChanged };
  if (!RevocationClaimsSchema.safeParse(next).success) {
    const fix =
      'Create a new issuing key with `mindmesh org issuer`, and revoke on a node that has it: a new key starts with an empty list.';
    throw new MeshError('file-unusable', { file, problem: 'the revocation list is full' }, { fix });
  }
  const list = await signRevocations(next, signer.key);
  await writeOrgFile(file, { list, ...('certificate' in signer && { issuer: selectCertificate(signer, now) }) });
  return { file, claims: next, isChanged };
}

type RevokedIds = Omit<RevocationClaims, 'iss' | 'iat'>;

function countRevoked({ peers, credentials, issuers }: RevokedIds): number {
  return peers.length + credentials.length + issuers.length;
}

async function readRevokedIds(file: string): Promise<RevokedIds> {
  const signed = await readRevocations(file);
  if (signed === undefined) return { seq: 0, peers: [], credentials: [], issuers: [] };
  const claims = readUnverifiedRevocations(signed);
  if (claims !== undefined) return claims;
  const fix = 'Restore the file from a backup.';
  throw new MeshError('file-unusable', { file, problem: 'it does not contain a revocation list' }, { fix });
}

function mergeRulings(...rulings: readonly (SetRulings | undefined)[]): SetRulings | undefined {
  const spared = rulings.flatMap((each) => each?.spared ?? []).slice(-MAX_SET_RULINGS);
  const holders = rulings.flatMap((each) => each?.holders ?? []).slice(-MAX_SET_RULINGS);
  return spared.length + holders.length > 0 ? { spared, holders } : undefined;
}

function withRevoked({ seq, peers, credentials, issuers }: RevokedIds, revoked: readonly string[]): RevokedIds {
  // Peer ids of Ed25519 keys have 52 characters, key ids 43.
  const isIssuer = (id: string) => KeyIdSchema.safeParse(id).success;
  const isPeer = (id: string) => !isIssuer(id) && PeerIdSchema.safeParse(id).success;
  const added = {
    peers: revoked.filter(isPeer).map((id) => PeerIdSchema.parse(id)),
    issuers: revoked.filter(isIssuer),
    credentials: revoked.filter((id) => !isPeer(id) && !isIssuer(id)),
  };
  return {
    seq: seq + 1,
    peers: [...new Set([...peers, ...added.peers])],
    credentials: [...new Set([...credentials, ...added.credentials])],
    issuers: [...new Set([...issuers, ...added.issuers])],
  };
}
