import { CREDENTIAL_TIMES, CREDENTIAL_TYPES, type IssuerClaims } from '#protocols/orgs/credential.ts';
import { signJws } from './jws.ts';
import type { IssuerFile, RootFile } from './org-files.ts';
import type { OrgKey } from './org-key.ts';
import { readUnverifiedCertificate } from './signatures.ts';

type Certificates = Pick<IssuerFile, 'certificate' | 'later'>;

/** Of consecutive certificates, in seconds. An issuer switches in the middle, so that no verifier's clock matters. */
const OVERLAP = 10 * 24 * 60 * 60;

/** Signs one certificate of an issuing key with the root key. Times are in seconds. */
export function certifyIssuer(
  org: string,
  { id, key }: Pick<OrgKey, 'id' | 'key'>,
  root: OrgKey,
  start: number,
  end = Number.POSITIVE_INFINITY,
): Promise<string> {
  const iat = Math.floor(start);
  const exp = Math.min(Math.floor(end), iat + CREDENTIAL_TIMES.issuer);
  return signJws(CREDENTIAL_TYPES.issuer, { iss: org, sub: id, key, iat, exp } satisfies IssuerClaims, root);
}

/** Signs certificates for the whole lifetime of a key. Nodes accept none that is valid for over 90 days. */
export async function certifyLifetime(
  key: OrgKey,
  root: RootFile,
  now: number,
  lifetime: number,
): Promise<Certificates> {
  const step = CREDENTIAL_TIMES.issuer - OVERLAP;
  const certify = (index: number) => certifyIssuer(root.org, key, root.key, now + index * step, now + lifetime);
  const length = Math.ceil((lifetime - CREDENTIAL_TIMES.issuer) / step);
  return { certificate: await certify(0), later: await Array.fromAsync({ length }, (_, i) => certify(i + 1)) };
}

/** Returns the certificate to sign with at this time. */
export function selectCertificate({ certificate, later = [] }: Certificates, now: number): string {
  return [certificate, ...later].find((each) => readEnd(each) > now + OVERLAP / 2) ?? later.at(-1) ?? certificate;
}

/** Returns when the last certificate of an issuing key expires, as Unix time in seconds. */
export function readIssuerExpiry({ certificate, later = [] }: Certificates): number {
  return readEnd(later.at(-1) ?? certificate);
}

function readEnd(certificate: string): number {
  return readUnverifiedCertificate(certificate)?.exp ?? 0;
}
