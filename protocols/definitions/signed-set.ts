import * as z from 'zod';
import { computeDigest, PeerIdSchema } from '../ids.ts';
import { CredentialSchema } from '../orgs/credential.ts';
import { DEFINITION_LIMITS, type DefinitionFile } from './definitions.ts';
import { SetStampSchema } from './set-stamp.ts';

/** Limits of the lists that a set carries besides its files. */
export const SET_LIMITS = { ancestors: 32, removedReviews: 128 } as const;

const SET_ID_DIGITS = 32;
const SetIdSchema = z.string().length(SET_ID_DIGITS);

/** What the writer of a set states about it. */
const SetClaimsSchema = SetStampSchema.omit({ id: true }).extend({
  /** The node that applied the set. */
  writer: PeerIdSchema,
  /** The writer's credential at that time. It travels with the set, which outlives the writer's log (T12). */
  credential: CredentialSchema.optional(),
  /** The set that this one replaced, then the sets before that one. */
  ancestors: z.array(SetIdSchema).max(SET_LIMITS.ancestors),
  /** Sets that had lost against an ancestor, as far as the writer knew. */
  knownLosers: z.array(SetIdSchema).max(SET_LIMITS.ancestors),
  /** Reviews that the set removes, as confirmed by whoever applied it. */
  removedReviews: z.array(z.string().max(128)).max(SET_LIMITS.removedReviews),
});

/** Only one spelling is valid: another one would give the same set a second id. */
const signature = z.string().regex(/^[0-9a-f]{128}$/);

export const DefinitionFilesSchema = z
  .array(z.object({ name: z.string().max(255), text: z.string() }))
  .max(DEFINITION_LIMITS.files);

/** A set as it is stored in a log. Its authority comes from the signature, so any node may write it again (T12). */
export const SignedSetSchema = SetClaimsSchema.extend({ files: DefinitionFilesSchema, signature });
export type SignedSet = z.infer<typeof SignedSetSchema>;

/** A set without its files: enough to verify and to rank it. */
export const SetHeaderSchema = SetClaimsSchema.extend({ id: SetIdSchema, filesDigest: z.string(), signature });
export type SetHeader = z.infer<typeof SetHeaderSchema>;

type SignedFields = Omit<SetHeader, 'id' | 'signature'>;

export function digestFiles(files: readonly DefinitionFile[]): string {
  return computeDigest([JSON.stringify(files.map(({ name, text }) => [name, text]))]);
}

/** The id is a digest of everything else, so no set can take the place of another. */
export function toSetHeader({ files, signature, ...claims }: SignedSet): SetHeader {
  const fields = { ...claims, filesDigest: digestFiles(files) };
  return { ...fields, signature, id: computeDigest([serialise(fields), signature], SET_ID_DIGITS) };
}

/** Returns the bytes that the writer signs. They name the org, so that a set counts in no other. */
export function encodeSignedFields(fields: SignedFields, org: string): Uint8Array {
  return Buffer.from(`mindmesh/definitions/1\n${JSON.stringify(org)}\n${serialise(fields)}`);
}

function serialise(fields: SignedFields): string {
  const { version, by, at, writer, credential, ancestors, knownLosers, removedReviews, filesDigest } = fields;
  const presented = credential === undefined ? [] : [credential.node, credential.issuer];
  return JSON.stringify([version, by, at, writer, presented, ancestors, knownLosers, removedReviews, filesDigest]);
}
