import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { generate } from 'selfsigned';
import { DAY_MS } from '#protocols/time.ts';
import { writeFileAtomic } from '../../node/config/write-file.ts';
import type { Certificate } from './certificate.ts';

/** Browsers reject certificates that are valid for longer than 398 days. */
const VALID_DAYS = 365;
const RENEW_BEFORE_DAYS = 30;
/** Kinds of names in a certificate (RFC 5280, GeneralName). */
const SAN_DNS = 2;
const SAN_IP = 7;

/**
 * Returns a self-signed certificate, for development: browsers warn once. It is stored in a file, so that they do not
 * warn after each restart.
 */
export async function loadSelfSignedCertificate(file: string): Promise<Certificate> {
  const stored = await readFile(file, 'utf8').catch(() => '');
  if (isValid(stored)) return { cert: stored, key: stored };
  const names = [...new Set(['localhost', hostname()])].map((value) => ({ type: SAN_DNS, value }) as const);
  const addresses = ['127.0.0.1', '::1'].map((ip) => ({ type: SAN_IP, ip }) as const);
  const { cert, private: key } = await generate([{ name: 'commonName', value: 'mindmesh' }], {
    keyType: 'ec',
    algorithm: 'sha256',
    notAfterDate: new Date(Date.now() + VALID_DAYS * DAY_MS),
    extensions: [{ name: 'subjectAltName', altNames: [...names, ...addresses] }],
  });
  const pem = `${cert.trim()}\n${key.trim()}\n`;
  await writeFileAtomic(file, pem);
  return { cert: pem, key: pem };
}

function isValid(pem: string): boolean {
  try {
    return Date.parse(new X509Certificate(pem).validTo) - Date.now() > RENEW_BEFORE_DAYS * DAY_MS;
  } catch {
    return false;
  }
}
