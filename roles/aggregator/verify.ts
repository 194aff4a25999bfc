import { createHmac, hash, timingSafeEqual } from 'node:crypto';
import type { DeliveryRequest } from '../ports/ingest.ts';

/**
 * `verified` carries the signature in hex, which is the second id of a delivery (I2). GitHub signs only the body, so
 * the same body under another delivery id has the same signature. For unsigned deliveries it is the hash of the body.
 */
export type Verification =
  { readonly status: 'verified'; readonly mac: string } | { readonly status: 'missing' } | { readonly status: 'wrong' };

/** Exactly what GitHub sends: lower-case hex, all 32 bytes. */
const GITHUB_FORM = /^sha256=([0-9a-f]{64})$/;
/** Gitea and Grafana send only the digits. */
export const HEX_FORM = /^(?:sha256=)?([0-9a-f]{64})$/;

/**
 * Compares the HMAC-SHA256 of the raw body with every secret, in the given order. Uses node:crypto instead of
 * @octokit/webhooks-methods, because this runs synchronously in a worker thread and needs the verified signature
 * itself. Two one-shot SHA-256, or a copied hash that holds the key, are no faster: nearly all the time goes into
 * hashing the body. The duration does not reveal how much of a signature was right; it may only reveal which secret
 * matched.
 * @param header `X-Hub-Signature-256`, or that of another sender
 * @param form of the header, whose first group are the 64 digits; default that of GitHub
 */
export function verifySignature(
  body: Uint8Array,
  header: string | undefined,
  secrets: readonly string[],
  form = GITHUB_FORM,
): Verification {
  if (header === undefined || header === '') return { status: 'missing' };
  const mac = form.exec(header)?.[1];
  if (mac === undefined) return { status: 'wrong' };
  const provided = Buffer.from(mac, 'hex');
  const isValid = secrets.some((secret) => {
    // Anyone can sign with an empty secret.
    if (secret === '') return false;
    return timingSafeEqual(createHmac('sha256', secret).update(body).digest(), provided);
  });
  return isValid ? { status: 'verified', mac } : { status: 'wrong' };
}

const BEARER = /^Bearer +(\S+)$/i;

/** Compares the secret itself, sent as in RFC 6750 section 2.1, for senders that cannot sign. */
export function verifyBearer({ body, headers }: DeliveryRequest, secrets: readonly string[]): Verification {
  const { authorization = '' } = headers;
  if (authorization === '') return { status: 'missing' };
  const provided = BEARER.exec(authorization)?.[1] ?? '';
  // Hashes have equal length, whatever was sent.
  const digest = sha256(provided);
  const isValid = secrets.some((secret) => secret !== '' && timingSafeEqual(sha256(secret), digest));
  return isValid ? { status: 'verified', mac: hash('sha256', body) } : { status: 'wrong' };
}

function sha256(text: string): Buffer {
  return hash('sha256', text, 'buffer');
}
