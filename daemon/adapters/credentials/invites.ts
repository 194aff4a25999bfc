import { createHmac, hash, randomBytes, timingSafeEqual } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { type PeerId, PeerIdSchema } from '#protocols/ids.ts';
import { CREDENTIAL_ROLES, type Credential, CredentialSchema, KeyIdSchema } from '#protocols/orgs/credential.ts';
import {
  type EnrolmentClaims,
  type JoinRefusalReason,
  type Welcome,
  WelcomeSchema,
} from '#protocols/orgs/enrolment.ts';
import { createFileAtomic, writeFileAtomic } from '../../node/config/write-file.ts';
import type { CredentialGrant } from './issue.ts';
import { readJson } from './read-json.ts';
import { seal, unseal } from './sealed.ts';

export type NodeRights = Pick<CredentialGrant, 'roles' | 'cluster' | 'generals'>;

const InviteSchema = z.object({
  /** 32 bytes in base64url. */
  token: KeyIdSchema,
  roles: z.array(z.enum(CREDENTIAL_ROLES)),
  cluster: z.string(),
  generals: z.array(z.string()),
  /** Unix time in seconds. */
  exp: z.number(),
});
export type Invite = z.infer<typeof InviteSchema>;

const USED_SUFFIX = '.used.json';
const RedemptionSchema = z.object({ peer: PeerIdSchema });

export interface InviteRefusal {
  readonly reason: JoinRefusalReason;
  /** The node that has used the invite. */
  readonly holder?: PeerId;
}

/** An invite as the new node receives it: the issuer's URL, the token, and the id of the org's root key. */
export interface InviteLink {
  readonly url: string;
  readonly token: string;
  readonly root: string;
}

/** Secrets go in the URL fragment, which browsers and proxies never send. */
export function formatInvite({ url, token, root }: InviteLink): string {
  return `${url}#${token}.${root}`;
}

/** Writes an invite where the issuer finds it. Returns its token. */
export async function createInvite(dir: string, rights: NodeRights, exp: number): Promise<string> {
  const token = randomBytes(32).toString('base64url');
  const invite: Invite = { ...rights, token, exp };
  await createFileAtomic(inviteFile(dir, deriveInviteId(token)), JSON.stringify(invite));
  return token;
}

/** Returns the invite that a node has proven to have; undefined if it was not created here. */
export async function findInvite(
  dir: string,
  { id, proof }: NonNullable<EnrolmentClaims['invite']>,
  peer: PeerId,
): Promise<Invite | undefined> {
  const invite = await readJson(inviteFile(dir, id), InviteSchema);
  return invite && isEqualConstantTime(proof, computeProof(invite.token, peer)) ? invite : undefined;
}

/**
 * Redeems an invite for one node, durably before anything is signed. Idempotent for that node, in case the response was
 * lost. Returns undefined on success.
 * @param admit runs only for an invite that the node may use, which stays unused if it throws
 */
export async function redeemInvite(
  dir: string,
  { token, exp }: Invite,
  { peer, now }: { readonly peer: PeerId; readonly now: number },
  admit: () => Promise<void>,
): Promise<InviteRefusal | undefined> {
  const usedFile = join(dir, 'invites', deriveInviteId(token) + USED_SUFFIX);
  const readHolder = async () => (await readJson(usedFile, RedemptionSchema))?.peer;
  const isExpired = now > exp;
  const earlier = await readHolder();
  if (!isExpired && (earlier ?? peer) === peer) await admit();
  // Whoever has a used invite can repeat the request, which must not cause a write each time.
  if (!isExpired && earlier === undefined) await createFileAtomic(usedFile, JSON.stringify({ peer }));
  const holder = await readHolder();
  if (holder !== undefined && holder !== peer) return { reason: 'used', holder };
  return isExpired ? { reason: 'expired' } : undefined;
}

/** Returns those of the peers that have redeemed an invite of this issuer. Skips unreadable files. */
export async function filterInvited(dir: string, peers: readonly PeerId[]): Promise<PeerId[]> {
  if (peers.length === 0) return [];
  const files = await listRedemptionFiles(dir);
  const used = await Promise.all(files.map((file) => readJson(file, RedemptionSchema).catch(() => {})));
  return peers.filter((peer) => used.some((each) => each?.peer === peer));
}

export async function hasRedeemedInvite(dir: string): Promise<boolean> {
  return (await listRedemptionFiles(dir)).length > 0;
}

async function listRedemptionFiles(dir: string): Promise<string[]> {
  const folder = join(dir, 'invites');
  const names = await readdir(folder).catch(() => []);
  return names.filter((name) => name.endsWith(USED_SUFFIX)).map((name) => join(folder, name));
}

/** Returns the last credential that this issuer gave to a node that is no Pod. The node need not put it into its log. */
export function readIssued(dir: string, peer: PeerId): Promise<Credential | undefined> {
  return readJson(inviteFile(dir, peer), CredentialSchema);
}

export function saveIssued(dir: string, peer: PeerId, credential: Credential): Promise<void> {
  return writeFileAtomic(inviteFile(dir, peer), JSON.stringify(credential));
}

/** Builds the claim with which a node proves that it has the invite. */
export function claimInvite(token: string, peer: PeerId): NonNullable<EnrolmentClaims['invite']> {
  return { id: deriveInviteId(token), proof: computeProof(token, peer) };
}

/** Encrypts what only the node with the token may read. */
export function sealWelcome(welcome: Welcome, token: string): Promise<string> {
  return seal(welcome, token, 'welcome');
}

export async function openWelcome(sealed: string, token: string): Promise<Welcome> {
  return WelcomeSchema.parse(await unseal(sealed, token, 'welcome'));
}

function inviteFile(dir: string, id: string): string {
  return join(dir, 'invites', `${id}.json`);
}

export function deriveInviteId(token: string): string {
  return hash('sha256', `invite ${token}`).slice(0, 32);
}

function computeProof(token: string, peer: PeerId): string {
  return createHmac('sha256', token).update(`peer ${peer}`).digest('base64url');
}

function isEqualConstantTime(a: string, b: string): boolean {
  return a.length === b.length && timingSafeEqual(Buffer.from(a), Buffer.from(b));
}
