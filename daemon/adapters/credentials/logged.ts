import { createPublicKey, verify } from 'node:crypto';
import type * as z from 'zod';
import type { PeerId } from '#protocols/ids.ts';
import { CREDENTIAL_TYPES, computeKeyId, IssuerClaimsSchema, NodeClaimsSchema } from '#protocols/orgs/credential.ts';
import type { LoggedCredential, LoggedRights, WriterCredentials } from '#roles/ports/orgs/writer-credentials.ts';
import { readJws } from './jws.ts';
import type { MemberFile } from './org-files.ts';

export interface LoggedCredentialsOptions {
  readonly org: string;
  readonly network: string;
}

export interface LoggedCredentialsParts {
  /** Returns this node's credential as it was last read. */
  readonly member: () => Pick<MemberFile, 'credential'> | undefined;
  /** Returns the public root keys of this node's org. */
  readonly keys: () => readonly string[];
}

/** Verifies the credentials in logs. Results are cached, so each signature is verified once. */
export class LoggedCredentials implements WriterCredentials {
  readonly #options: LoggedCredentialsOptions;
  readonly #parts: LoggedCredentialsParts;
  #own: LoggedCredential | undefined;
  #cache = new WeakMap<LoggedCredential, LoggedRights | 'none'>();
  #cacheKeys: readonly string[] = [];

  constructor(options: LoggedCredentialsOptions, parts: LoggedCredentialsParts) {
    this.#options = options;
    this.#parts = parts;
  }

  get keys(): string {
    return [...this.#parts.keys()].sort().join(' ');
  }

  own(): LoggedCredential | undefined {
    const presented = this.#parts.member()?.credential;
    if (presented === undefined) return undefined;
    const { node: credential, issuer } = presented;
    if (this.#own?.credential !== credential) this.#own = { credential, issuer };
    return this.#own;
  }

  rightsOf(presented: LoggedCredential, writer: PeerId): LoggedRights | undefined {
    const keys = this.#parts.keys();
    if (keys !== this.#cacheKeys) {
      // The files are reloaded often, but the keys rarely change.
      if (keys.join(' ') !== this.#cacheKeys.join(' ')) this.#cache = new WeakMap();
      this.#cacheKeys = keys;
    }
    const cached = this.#cache.get(presented) ?? this.#check(presented, writer) ?? 'none';
    this.#cache.set(presented, cached);
    return cached === 'none' ? undefined : cached;
  }

  #check({ credential, issuer }: LoggedCredential, writer: PeerId): LoggedRights | undefined {
    const { org, network } = this.#options;
    const root = (id: string | undefined) => this.#cacheKeys.find((key) => computeKeyId(key) === id);
    const certified = verifyClaims(issuer, CREDENTIAL_TYPES.issuer, IssuerClaimsSchema, root);
    if (certified?.iss !== org || certified.sub !== computeKeyId(certified.key)) return undefined;
    const node = verifyClaims(credential, CREDENTIAL_TYPES.node, NodeClaimsSchema, () => certified.key);
    if (node?.iss !== org || node.sub !== writer || node.aud !== network) return undefined;
    const { jti: id, roles, generals, exp } = node;
    return { id, roles, generals, expiresAt: Math.min(exp, certified.exp) * 1_000 };
  }
}

/** Returns the claims of a text that the key signed; undefined for any other text. */
function verifyClaims<T extends z.ZodType>(
  text: string,
  type: string,
  schema: T,
  findKey: (id: string | undefined) => string | undefined,
): z.output<T> | undefined {
  const read = readJws(text, type);
  const key = typeof read === 'string' ? undefined : findKey(read.kid);
  if (typeof read === 'string' || key === undefined || !isValidSignature(read.input, read.signature, key))
    return undefined;
  return schema.safeParse(read.claims).data;
}

/** @param key 32 bytes in base64url */
function isValidSignature(input: Uint8Array, signature: Uint8Array, key: string): boolean {
  try {
    const publicKey = createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x: key }, format: 'jwk' });
    return verify(null, input, publicKey, signature);
  } catch {
    // The key is invalid.
    return false;
  }
}
