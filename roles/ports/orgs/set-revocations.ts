import type { SetHeader } from '../../../protocols/definitions/signed-set.ts';

/** What the org's revocations mean for applied sets (T12). */
export interface SetRevocations {
  /** Whether the writer or its credential is revoked, unless the revocation spares this set. */
  isWriterRevoked(set: Pick<SetHeader, 'writer' | 'credential'> & { readonly id?: string }): boolean;
  /** Whether the issuing key that signed this certificate's credentials is revoked. */
  isIssuerRevoked(certificate: string): boolean;
}
