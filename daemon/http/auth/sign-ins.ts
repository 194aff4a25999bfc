import { randomBytes } from 'node:crypto';
import { DAY_MS } from '../../../protocols/time.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import type { Caller } from './caller.ts';
import type { TokenStore } from './token-store.ts';

/** Lifetime of a sign-in link. */
const LINK_TTL_MS = 5 * 60_000;
export const BROWSER_TOKEN_TTL_DAYS = 7;
const BROWSER_TOKEN_PREFIX = 'browser-';

/** Returns who signed in with a token of this name; undefined for other tokens. */
export function parseBrowserUser(token: string): string | undefined {
  return /^browser-(.+)-[0-9a-f]{6}$/.exec(token)?.[1];
}

type SignInGrant = Pick<Caller, 'name' | 'role'>;

interface PendingSignIn extends SignInGrant {
  /** Wall clock. */
  readonly expiresAt: number;
  /** The same moment on the monotonic clock. */
  readonly until: number;
}

/** Links that sign a browser in. Each gives the browser a token of its own, which admins can see and revoke. */
export class SignIns {
  readonly #tokens: Pick<TokenStore, 'create' | 'find' | 'list' | 'revoke'>;
  readonly #runtime: Pick<Runtime, 'wall' | 'monotonic'>;
  readonly #pending = new Map<string, PendingSignIn>();

  constructor(
    tokens: Pick<TokenStore, 'create' | 'find' | 'list' | 'revoke'>,
    runtime: Pick<Runtime, 'wall' | 'monotonic'>,
  ) {
    this.#tokens = tokens;
    this.#runtime = runtime;
  }

  /** Returns a single-use code. */
  createCode({ name, role }: SignInGrant): { readonly code: string; readonly expiresAt: number } {
    const now = this.#runtime.wall();
    for (const [code, pending] of this.#pending) if (this.#isExpired(pending)) this.#pending.delete(code);
    const code = randomBytes(32).toString('base64url');
    const expiresAt = Math.round(now + LINK_TTL_MS);
    this.#pending.set(code, { name, role, expiresAt, until: this.#runtime.monotonic() + LINK_TTL_MS });
    return { code, expiresAt };
  }

  /** Revokes a browser's token. A token that a person entered by hand stays valid for its other uses. */
  async signOut(token: string): Promise<void> {
    const name = this.#tokens.find(token)?.name;
    if (name !== undefined && parseBrowserUser(name) !== undefined) await this.#tokens.revoke(name);
  }

  /** Resolves with a new token; undefined if the code is unknown, used or expired. */
  async redeem(code: string): Promise<string | undefined> {
    const pending = this.#pending.get(code);
    this.#pending.delete(code);
    const now = this.#runtime.wall();
    if (pending === undefined || this.#isExpired(pending)) return undefined;
    for (const { name, expiresAt = Number.POSITIVE_INFINITY } of this.#tokens.list()) {
      if (name.startsWith(BROWSER_TOKEN_PREFIX) && expiresAt <= now) await this.#tokens.revoke(name);
    }
    const name = `${BROWSER_TOKEN_PREFIX}${pending.name.replaceAll(/[^\w.@-]/g, '-').slice(0, 40)}-${randomBytes(3).toString('hex')}`;
    const { token } = await this.#tokens.create({
      name,
      role: pending.role,
      expiresIn: BROWSER_TOKEN_TTL_DAYS * DAY_MS,
    });
    return token;
  }

  /** Checks both clocks: the wall clock may be set back, and the monotonic one stops while a machine is suspended. */
  #isExpired({ expiresAt, until }: PendingSignIn): boolean {
    return expiresAt <= this.#runtime.wall() || until <= this.#runtime.monotonic();
  }
}
