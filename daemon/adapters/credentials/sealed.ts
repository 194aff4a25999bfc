import { createHmac } from 'node:crypto';
import { CompactEncrypt, compactDecrypt } from 'jose';

const ALGORITHM = 'dir';
const CIPHER = 'A256GCM';

/**
 * Encrypts a value as a JWE (RFC 7516) with a shared secret, which must have high entropy.
 * @param purpose domain separator: a text sealed for one purpose cannot be opened for another
 */
export function seal(value: object, secret: string, purpose: string): Promise<string> {
  return new CompactEncrypt(Buffer.from(JSON.stringify(value)))
    .setProtectedHeader({ alg: ALGORITHM, enc: CIPHER })
    .encrypt(deriveKey(secret, purpose));
}

/** Throws if the text was sealed with another secret or for another purpose, or was changed. */
export async function unseal(text: string, secret: string, purpose: string): Promise<unknown> {
  const options = { keyManagementAlgorithms: [ALGORITHM], contentEncryptionAlgorithms: [CIPHER] };
  const { plaintext } = await compactDecrypt(text, deriveKey(secret, purpose), options);
  return JSON.parse(Buffer.from(plaintext).toString());
}

function deriveKey(secret: string, purpose: string): Uint8Array {
  return createHmac('sha256', secret).update(purpose).digest();
}
