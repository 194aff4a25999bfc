import * as z from 'zod';
import { type Credential, CredentialSchema } from './credential.ts';

/** A text that a node of another org signed, and the credential of that node. Anyone can check it later. */
export const ProofSchema = z.object({ signed: z.string(), credential: CredentialSchema });
export type Proof = z.infer<typeof ProofSchema>;

export function createProof(signed: string, { node, issuer }: Credential): Proof {
  return { signed, credential: { node, issuer } };
}
