import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import { computeKeyId } from '#protocols/orgs/credential.ts';
import type { SigningKey } from './jws.ts';

/** A root or issuing key of an org. */
export interface OrgKey extends SigningKey {
  /** The public key: 32 bytes in base64url. */
  readonly key: string;
}

export function createOrgKey(): OrgKey {
  return toOrgKey(generateKeyPairSync('ed25519').privateKey);
}

/** Parses a key as `toPem` wrote it. Returns undefined for other texts and other key types. */
export function parseOrgKey(pem: string): OrgKey | undefined {
  try {
    const privateKey = createPrivateKey(pem);
    return privateKey.asymmetricKeyType === 'ed25519' ? toOrgKey(privateKey) : undefined;
  } catch {
    // Not a private key.
    return undefined;
  }
}

export function toPem({ privateKey }: OrgKey): string {
  return privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
}

function toOrgKey(privateKey: KeyObject): OrgKey {
  const { x: key = '' } = createPublicKey(privateKey).export({ format: 'jwk' });
  return { key, id: computeKeyId(key), privateKey };
}
