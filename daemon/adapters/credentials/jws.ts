import { createPublicKey, type KeyObject } from 'node:crypto';
import { base64url, CompactSign, compactVerify } from 'jose';
import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import { KeyIdSchema } from '#protocols/orgs/credential.ts';

/** The only algorithm: EdDSA with Ed25519 (RFC 8037). */
const ALGORITHM = 'EdDSA';

/** A header with any other field is rejected. */
const HeaderSchema = z.strictObject({
  alg: z.literal(ALGORITHM),
  typ: z.string(),
  kid: KeyIdSchema.optional(),
});

/** Header, claims and the 64 bytes of the signature. */
const COMPACT_JWS = /^[\w-]+\.[\w-]+\.[\w-]{86}$/;

/** A parsed JWS whose signature has not been verified. */
export interface UnverifiedJws {
  /** Names the key that signed it. */
  readonly kid: string | undefined;
  readonly claims: unknown;
  /** The bytes that are signed. */
  readonly input: Uint8Array;
  readonly signature: Uint8Array;
}

/** Parses a compact JWS. Returns its parts or the reason for rejection. */
export function readJws(text: string, type: string): UnverifiedJws | string {
  const parts = COMPACT_JWS.test(text) ? text.split('.').map((part) => Buffer.from(part, 'base64url')) : [];
  const [header, claims, signature] = parts;
  // Require canonical base64url: unused bits of a last character would allow several encodings of one JWS.
  const canonical = parts.map((part) => part.toString('base64url')).join('.');
  if (!header || !claims || !signature || canonical !== text) return 'it is not a valid JWS';
  const read = HeaderSchema.safeParse(parseJson(header.toString()));
  if (!read.success) return `its JWS header is invalid or does not specify ${ALGORITHM}`;
  if (read.data.typ !== type) return `its type is not ${type}`;
  const input = Buffer.from(text.slice(0, text.lastIndexOf('.')));
  return { kid: read.data.kid, claims: parseJson(claims.toString()), input, signature };
}

/** Returns whether the key, 32 bytes in base64url, signed the text. */
export async function isSignedBy(text: string, key: string): Promise<boolean> {
  try {
    const publicKey = createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x: key }, format: 'jwk' });
    await compactVerify(text, publicKey, { algorithms: [ALGORITHM] });
    return true;
  } catch {
    // The signature or the key is invalid.
    return false;
  }
}

export interface SigningKey {
  /** Key id of its public key. */
  readonly id: string;
  readonly privateKey: KeyObject;
}

export function signJws(type: string, claims: object, key: SigningKey): Promise<string> {
  return new CompactSign(Buffer.from(JSON.stringify(claims)))
    .setProtectedHeader({ alg: ALGORITHM, typ: type, kid: key.id })
    .sign(key.privateKey);
}

/** Signs through a callback, for a key that its owner does not expose. */
export function signJwsWith(sign: (bytes: Uint8Array) => Uint8Array, type: string, claims: object): string {
  const parts = [{ alg: ALGORITHM, typ: type }, claims];
  const input = parts.map((part) => base64url.encode(JSON.stringify(part))).join('.');
  return `${input}.${base64url.encode(sign(Buffer.from(input)))}`;
}
