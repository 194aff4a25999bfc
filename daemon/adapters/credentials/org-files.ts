import { join } from 'node:path';
import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import { MeshError } from '#protocols/errors.ts';
import { CREDENTIAL_TIMES, KeyIdSchema, OrgNameSchema, SignedRevocationsSchema } from '#protocols/orgs/credential.ts';
import { MembershipSchema } from '#protocols/orgs/enrolment.ts';
import { REAL_FILE_SYSTEM } from '../../node/config/files.ts';
import { readSecretFile, wrapFileError } from '../../node/config/read-secret.ts';
import { writeFileAtomic } from '../../node/config/write-file.ts';
import { type OrgKey, parseOrgKey } from './org-key.ts';
import { readJson } from './read-json.ts';

/** Names of an org's files, on the machine with its root key, on its issuers and on its nodes. */
export const ORG_FILES = {
  /** The root key. It stays on the machine that created it. */
  root: 'root.json',
  /** The issuing key with its certificate, for nodes that issue credentials. */
  issuer: 'issuer.json',
  /** The credential of a node. */
  credential: 'credential.json',
} as const;

const privateKey = z.string().transform((pem, ctx): OrgKey => {
  const key = parseOrgKey(pem);
  if (key !== undefined) return key;
  ctx.addIssue({ code: 'custom', message: 'is not an Ed25519 key' });
  return z.NEVER;
});

const RootFileSchema = z.object({ org: OrgNameSchema, network: z.string(), key: privateKey });
export type RootFile = z.output<typeof RootFileSchema>;

const IssuerFileSchema = z.object({
  org: OrgNameSchema,
  network: z.string(),
  /** Public root keys. */
  keys: z.array(KeyIdSchema).min(1),
  certificate: z.string(),
  /** The certificates that follow the first. */
  later: z.array(z.string()).optional(),
  /** What the operator chose, in seconds. Absent: the default. */
  lifetime: z.number().positive().max(CREDENTIAL_TIMES.issuingKey).optional(),
  /** Earlier issuing keys: when each was replaced, and until when a copy of it can be misused, in seconds. */
  replaced: z.array(z.object({ id: KeyIdSchema, at: z.number(), ends: z.number() })).optional(),
  key: privateKey,
});
export type IssuerFile = z.output<typeof IssuerFileSchema>;

export const MemberFileSchema = MembershipSchema.extend({
  /** Where an issuer renews the credential. */
  url: z.url().optional(),
  /** Id of the invite with which the node joined. */
  invite: z.string().optional(),
});
export type MemberFile = z.infer<typeof MemberFileSchema>;

export const readRoot = (dir: string) => readSecretJson(join(dir, ORG_FILES.root), RootFileSchema);
export const readIssuer = (file: string) => readSecretJson(file, IssuerFileSchema);
export const readMember = (dir: string) => readJson(join(dir, ORG_FILES.credential), MemberFileSchema);
export const readRevocations = (file: string) => readJson(file, SignedRevocationsSchema);

/** Each signer writes its own file, so that copying one never overwrites another. */
export function revocationsFile(dir: string, signer: string): string {
  return join(dir, `revoked-${signer.slice(0, 8)}.json`);
}

export function isRevocationsFile(name: string): boolean {
  return /^revoked-.{8}\.json$/.test(name);
}

/** Writes JSON on one line, as secret files require. */
export function writeOrgFile(file: string, value: object): Promise<void> {
  return writeFileAtomic(file, `${JSON.stringify(value)}\n`);
}

/**
 * Reads a JSON file that contains a private key; undefined if it does not exist.
 * @throws MeshError `secret-exposed`, `secret-unreadable`, `file-unusable`
 */
async function readSecretJson<T extends z.ZodType>(file: string, schema: T): Promise<z.output<T> | undefined> {
  if ((await wrapFileError('org key', file, () => REAL_FILE_SYSTEM.read(file))) === undefined) return undefined;
  const text = (await readSecretFile('org key', file, REAL_FILE_SYSTEM)).reveal();
  const parsed = schema.safeParse(parseJson(text));
  if (parsed.success) return parsed.data;
  const fix = 'Restore the file from a backup. `mindmesh org issuer` creates a new issuing key.';
  throw new MeshError('file-unusable', { file, problem: 'it does not contain an org key' }, { fix });
}
