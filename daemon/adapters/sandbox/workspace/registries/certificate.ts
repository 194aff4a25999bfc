import { KeyObject } from 'node:crypto';
import { isIP } from 'node:net';
import { DAY_MS } from '#protocols/time.ts';
import { loadX509 } from '../../../network/x509.ts';

/** All in PEM. */
export interface ServerIdentity {
  readonly authority: string;
  readonly cert: string;
  readonly key: string;
}

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const ISSUER = 'CN=mindmesh sandbox';

/** Creates a certificate for these hosts, signed by a CA whose key is discarded immediately (RFC 5280). */
export async function createServerIdentity(hosts: readonly string[]): Promise<ServerIdentity> {
  const x509 = await loadX509();
  const generate = () => crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const [authority, server] = [await generate(), await generate()];
  const common = {
    issuer: ISSUER,
    signingKey: authority.privateKey,
    signingAlgorithm: ALGORITHM,
    notBefore: new Date(Date.now() - DAY_MS),
    notAfter: new Date(Date.now() + 7 * DAY_MS),
  };
  const root = await x509.X509CertificateGenerator.create({
    ...common,
    subject: ISSUER,
    publicKey: authority.publicKey,
    extensions: [
      new x509.BasicConstraintsExtension(true, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
      await x509.SubjectKeyIdentifierExtension.create(authority.publicKey),
    ],
  });
  const leaf = await x509.X509CertificateGenerator.create({
    ...common,
    subject: 'CN=registries',
    publicKey: server.publicKey,
    extensions: [
      new x509.SubjectAlternativeNameExtension(hosts.map((value) => ({ type: isIP(value) ? 'ip' : 'dns', value }))),
      await x509.AuthorityKeyIdentifierExtension.create(authority.publicKey),
    ],
  });
  return {
    authority: `${root.toString('pem')}\n`,
    cert: leaf.toString('pem'),
    key: String(KeyObject.from(server.privateKey).export({ type: 'pkcs8', format: 'pem' })),
  };
}
