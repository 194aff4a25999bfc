import type { AccessRole } from '#protocols/api/access.ts';
import type { BrowserToken, Redemption } from '#protocols/wire/sign-in-frames.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Secret } from '../../../node/config/secret.ts';
import { type BrowserTokens, parseBrowserUser } from './browser-tokens.ts';
import type { SignInPeers } from './sign-in-peers.ts';
import { generateToken, hashToken, type TokenStore } from './token-store.ts';

/** Lifetime of a sign-in link. */
export const LINK_TTL_MS = 5 * 60_000;

interface SignInGrant {
  readonly name: string;
  readonly role: AccessRole;
  /** Hash of the named token with which the sign-in ends. Default: it ends with the first token. */
  readonly parent?: string;
}

interface PendingSignIn extends Required<SignInGrant> {
  /** Wall clock. */
  readonly expiresAt: number;
  /** The same moment on the monotonic clock. */
  readonly until: number;
}

export interface SignInsParts {
  /** The token of `http.auth.tokenFile`, which may be replaced at any time. */
  readonly first: Secret;
  readonly named: TokenStore;
  readonly browsers: BrowserTokens;
  readonly peers: Pick<SignInPeers, 'redeem' | 'sync'>;
  readonly runtime: Pick<Runtime, 'wall' | 'monotonic'>;
}

export function hashFirstToken({ first }: Pick<SignInsParts, 'first'>): string {
  return hashToken(first.reveal());
}

/**
 * Exchanges a link or a named token for a browser's own token, which every orchestrator of the org accepts. Only the
 * node that created a link redeems it, so that it works once even during a partition.
 */
export class SignIns {
  readonly #parts: SignInsParts;
  /** By the hash of the code. */
  readonly #pending = new Map<string, PendingSignIn>();

  constructor(parts: SignInsParts) {
    this.#parts = parts;
  }

  /** Returns a single-use code. */
  createCode({ name, role, parent = hashFirstToken(this.#parts) }: SignInGrant): {
    readonly code: string;
    readonly expiresAt: number;
  } {
    const { runtime } = this.#parts;
    for (const [hash, pending] of this.#pending) if (this.#isExpired(pending)) this.#pending.delete(hash);
    const code = generateToken();
    const expiresAt = Math.round(runtime.wall() + LINK_TTL_MS);
    this.#pending.set(hashToken(code), { name, role, parent, expiresAt, until: runtime.monotonic() + LINK_TTL_MS });
    return { code, expiresAt };
  }

  /**
   * Resolves with a new token after all reachable orchestrators have stored it; undefined if the secret is unknown,
   * used or expired.
   * @throws MeshError `overloaded`, `file-unusable`
   */
  async redeem(kind: Redemption['kind'], secret: string): Promise<string | undefined> {
    const { browsers, peers } = this.#parts;
    const token = generateToken();
    const request = { kind, secretHash: hashToken(secret), sha256: hashToken(token) };
    const issued = (await this.redeemHere(request)) ?? (await peers.redeem(request));
    if (issued === undefined) return undefined;
    await browsers.merge([issued]);
    await peers.sync();
    return token;
  }

  /** Returns undefined unless the link or token is valid and belongs to this node. */
  async redeemHere({ kind, secretHash, sha256 }: Redemption): Promise<BrowserToken | undefined> {
    const { named, browsers } = this.#parts;
    if (kind === 'token') {
      const entered = named.use(secretHash);
      if (entered === undefined || entered.role === 'applier') return undefined;
      const { name, role, expiresAt: notAfter } = entered;
      return browsers.issue({ sha256, user: parseBrowserUser(name) ?? name, role, parent: secretHash, notAfter });
    }
    const pending = this.#pending.get(secretHash);
    this.#pending.delete(secretHash);
    if (pending === undefined || this.#isExpired(pending)) return undefined;
    const { name, role, parent } = pending;
    const creator = named.use(parent);
    if (creator === undefined && parent !== hashFirstToken(this.#parts)) return undefined;
    const user = name.replaceAll(/[^\w.@-]/g, '-').slice(0, 64);
    return browsers.issue({ sha256, user, role, parent, notAfter: creator?.expiresAt });
  }

  /** Checks both clocks: the wall clock may be set back, and the monotonic one stops while a machine is suspended. */
  #isExpired({ expiresAt, until }: PendingSignIn): boolean {
    const { runtime } = this.#parts;
    return expiresAt <= runtime.wall() || until <= runtime.monotonic();
  }
}
