import * as z from 'zod';
import type { PeerId } from '../ids.ts';
import { type Credential, CredentialSchema } from './credential.ts';

/** A text that a node of another org signed, and the credential of that node. Anyone can check it later. */
export const AttestationSchema = z.object({ signed: z.string(), credential: CredentialSchema });
export type Attestation = z.infer<typeof AttestationSchema>;

export function createAttestation(signed: string, { node, issuer }: Credential): Attestation {
  return { signed, credential: { node, issuer } };
}

/** The expected signer of a text. */
export interface ExpectedSigner {
  readonly type: string;
  readonly org: string;
  readonly peer: PeerId;
  /** When the text was received, in wall-clock milliseconds. The credential has to have been valid then. */
  readonly at: number;
}
