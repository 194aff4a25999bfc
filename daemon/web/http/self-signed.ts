import { KeyObject, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { DAY_MS } from '#protocols/time.ts';
import { loadX509 } from '../../adapters/network/x509.ts';
import { writeFileAtomic } from '../../node/config/write-file.ts';
import type { Certificate } from './certificate.ts';

/** Browsers reject certificates that are valid for longer than 398 days. */
const VALID_DAYS = 365;
const RENEW_BEFORE_DAYS = 30;
const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

/**
 * Returns a self-signed certificate, for development: browsers warn once. It is stored in a file, so that they do not
 * warn after each restart.
 */
export async function loadSelfSignedCertificate(file: string): Promise<Certificate> {
  const stored = await readFile(file, 'utf8').catch(() => '');
  if (isValid(stored)) return { cert: stored, key: stored };
  const { cert, key } = await createSelfSignedCertificate();
  const pem = cert + key;
  await writeFileAtomic(file, pem);
  return { cert: pem, key: pem };
}

/** Creates a certificate for this host, and its key, both in PEM. */
export async function createSelfSignedCertificate(
  notBefore = new Date(),
  notAfter = new Date(notBefore.getTime() + VALID_DAYS * DAY_MS),
): Promise<{ readonly cert: string; readonly key: string }> {
  const x509 = await loadX509();
  const keys = await crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const names = [...new Set(['localhost', hostname()])].map((value) => ({ type: 'dns', value }) as const);
  const addresses = ['127.0.0.1', '::1'].map((value) => ({ type: 'ip', value }) as const);
  const cert = await x509.X509CertificateGenerator.createSelfSigned({
    name: 'CN=mindmesh',
    keys,
    signingAlgorithm: ALGORITHM,
    notBefore,
    notAfter,
    extensions: [new x509.SubjectAlternativeNameExtension([...names, ...addresses])],
  });
  const key = String(KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }));
  return { cert: `${cert.toString('pem')}\n`, key };
}

function isValid(pem: string): boolean {
  try {
    return Date.parse(new X509Certificate(pem).validTo) - Date.now() > RENEW_BEFORE_DAYS * DAY_MS;
  } catch {
    return false;
  }
}
