import { randomBytes } from 'node:crypto';
import { DAY_MS } from '../../../protocols/time.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import type { Caller } from './caller.ts';
import type { TokenBook } from './token-store.ts';

/** How long a link may lie about. */
const LINK_MS = 5 * 60_000;
export const BROWSER_DAYS = 7;
const PREFIX = 'browser-';

/** Returns who signed in with a token of this name; undefined for other tokens. */
export function browserOf(token: string): string | undefined {
  return /^browser-(.+)-[0-9a-f]{6}$/.exec(token)?.[1];
}

type Rights = Pick<Caller, 'name' | 'role'>;

interface Invited extends Rights {
  /** Wall clock. */
  readonly expiresAt: number;
  /** The same moment on the monotonic clock. */
  readonly until: number;
}

/** Links that sign a browser in. Each gives the browser a token of its own, which admins can see and revoke. */
export class SignIns {
  readonly #tokens: Pick<TokenBook, 'create' | 'find' | 'list' | 'revoke'>;
  readonly #runtime: Pick<Runtime, 'wall' | 'monotonic'>;
  readonly #open = new Map<string, Invited>();

  constructor(
    tokens: Pick<TokenBook, 'create' | 'find' | 'list' | 'revoke'>,
    runtime: Pick<Runtime, 'wall' | 'monotonic'>,
  ) {
    this.#tokens = tokens;
    this.#runtime = runtime;
  }

  /** Returns a code that works once. */
  invite({ name, role }: Rights): { readonly code: string; readonly expiresAt: number } {
    const now = this.#runtime.wall();
    for (const [code, invited] of this.#open) if (this.#isOver(invited)) this.#open.delete(code);
    const code = randomBytes(32).toString('base64url');
    const expiresAt = Math.round(now + LINK_MS);
    this.#open.set(code, { name, role, expiresAt, until: this.#runtime.monotonic() + LINK_MS });
    return { code, expiresAt };
  }

  /** Ends the token of a browser. One that a person entered stays valid for its other uses. */
  async leave(token: string): Promise<void> {
    const name = this.#tokens.find(token)?.name;
    if (name !== undefined && browserOf(name) !== undefined) await this.#tokens.revoke(name);
  }

  /** Resolves with a new token; undefined if the code is unknown, used or too old. */
  async enter(code: string): Promise<string | undefined> {
    const invited = this.#open.get(code);
    this.#open.delete(code);
    const now = this.#runtime.wall();
    if (invited === undefined || this.#isOver(invited)) return undefined;
    for (const { name, expiresAt = Number.POSITIVE_INFINITY } of this.#tokens.list()) {
      if (name.startsWith(PREFIX) && expiresAt <= now) await this.#tokens.revoke(name);
    }
    const name = `${PREFIX}${invited.name.replaceAll(/[^\w.@-]/g, '-').slice(0, 40)}-${randomBytes(3).toString('hex')}`;
    const { token } = await this.#tokens.create({ name, role: invited.role, expiresIn: BROWSER_DAYS * DAY_MS });
    return token;
  }

  /** The wall clock may be set back, and the monotonic one stands still while a machine is suspended. */
  #isOver({ expiresAt, until }: Invited): boolean {
    return expiresAt <= this.#runtime.wall() || until <= this.#runtime.monotonic();
  }
}
