import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { generate } from 'selfsigned';
import { DAY_MS } from '../../protocols/time.ts';
import { writeWhole } from '../config/write-file.ts';
import type { Certificate } from './certificate.ts';

/** Browsers refuse certificates that are valid for longer than 398 days. */
const VALID_DAYS = 365;
const RENEWED_DAYS = 30;
/** Kinds of names in a certificate (RFC 5280, GeneralName). */
const DNS = 2;
const IP = 7;

/**
 * Returns a certificate that this node signed itself, for development: browsers warn once. It is kept in a file, so that
 * they do not warn after each start.
 */
export async function selfSigned(file: string): Promise<Certificate> {
  const kept = await readFile(file, 'utf8').catch(() => '');
  if (isValid(kept)) return { cert: kept, key: kept };
  const names = [...new Set(['localhost', hostname()])].map((value) => ({ type: DNS, value }) as const);
  const addresses = ['127.0.0.1', '::1'].map((ip) => ({ type: IP, ip }) as const);
  const { cert, private: key } = await generate([{ name: 'commonName', value: 'mindmesh' }], {
    keyType: 'ec',
    algorithm: 'sha256',
    notAfterDate: new Date(Date.now() + VALID_DAYS * DAY_MS),
    extensions: [{ name: 'subjectAltName', altNames: [...names, ...addresses] }],
  });
  const both = `${cert.trim()}\n${key.trim()}\n`;
  await writeWhole(file, both);
  return { cert: both, key: both };
}

function isValid(pem: string): boolean {
  try {
    return Date.parse(new X509Certificate(pem).validTo) - Date.now() > RENEWED_DAYS * DAY_MS;
  } catch {
    return false;
  }
}
