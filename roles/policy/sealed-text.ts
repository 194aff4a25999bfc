import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto';

const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/** Encrypts a JSON value with a key of 32 bytes. Once the key is deleted, nobody can read the text any more. */
export function sealText(value: unknown, key: Uint8Array): string {
  const text = Buffer.from(JSON.stringify(value));
  // Two texts must never share a nonce, so it is derived from the text.
  const nonce = createHmac('sha256', key).update(text).digest().subarray(0, NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, key, nonce);
  const encrypted = Buffer.concat([cipher.update(text), cipher.final()]);
  return Buffer.concat([nonce, cipher.getAuthTag(), encrypted]).toString('base64');
}

/** Decrypts the value. @throws Error if the key is wrong, or the text was tampered with */
export function openText(sealed: string, key: Uint8Array): unknown {
  const bytes = Buffer.from(sealed, 'base64');
  const decipher = createDecipheriv(CIPHER, key, bytes.subarray(0, NONCE_BYTES));
  decipher.setAuthTag(bytes.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES));
  const text = Buffer.concat([decipher.update(bytes.subarray(NONCE_BYTES + TAG_BYTES)), decipher.final()]);
  return JSON.parse(text.toString());
}

/** Returns the size of the JSON text in bytes. */
export function plaintextSize(sealed: string): number {
  return Buffer.byteLength(sealed, 'base64') - NONCE_BYTES - TAG_BYTES;
}
