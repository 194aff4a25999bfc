import type { SetHeader } from '#protocols/definitions/signed-set.ts';

/** The node that applied a set. Without `id`, the node is about to apply one. */
export type SetWriter = Pick<SetHeader, 'writer' | 'credential'> & { readonly id?: string };

/** What the org's revocations mean for applied sets (T12). Both are false for a set that a revocation spares. */
export interface SetRevocations {
  /** Whether the writer or its credential is revoked. */
  isWriterRevoked(set: SetWriter): boolean;
  /** Whether the issuing key that signed the writer's credential is revoked. */
  isIssuerRevoked(set: SetWriter): boolean;
}
