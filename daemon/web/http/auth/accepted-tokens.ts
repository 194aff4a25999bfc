import type { NewToken, NewTokenRequest, RevokedToken, TokenLine } from '#protocols/api/token.ts';
import { compareText } from '#protocols/ids.ts';
import type { BrowserToken } from '#protocols/wire/sign-in-frames.ts';
import { parseBrowserUser } from './browser-tokens.ts';
import type { Caller } from './caller.ts';
import { hashFirstToken, type SignInsParts } from './sign-ins.ts';

/** A valid token. A browser token has the `user` who signed in. */
export type KnownToken = Pick<Caller, 'name' | 'role'> & { readonly user?: string };

/** The named tokens of this node and the browser tokens of its org, as one list. */
export class AcceptedTokens {
  readonly #parts: SignInsParts;

  constructor(parts: SignInsParts) {
    this.#parts = parts;
  }

  find(token: string): KnownToken | undefined {
    return this.#parts.named.find(token) ?? this.#parts.browsers.find(token);
  }

  /** Sorted by name. */
  list(): TokenLine[] {
    const { named, browsers } = this.#parts;
    const valid = browsers.all().filter((row) => browsers.isValid(row));
    return [...named.list(), ...valid.map(toTokenLine)].sort((a, b) => compareText(a.name, b.name));
  }

  create(request: NewTokenRequest): Promise<NewToken> {
    return this.#parts.named.create(request);
  }

  /** Revoking a named token also revokes the sign-ins made with it. @throws MeshError `not-found`, `file-unusable` */
  async revoke(name: string): Promise<RevokedToken> {
    const { named, browsers } = this.#parts;
    const rows = browsers.all().filter((row) => row.name === name);
    const [browser] = rows;
    if (browser !== undefined && !named.list().some((line) => line.name === name)) {
      return { ...toTokenLine(browser), ...(await this.#revokeEverywhere(rows)) };
    }
    // Both take effect in memory at once, even if a file cannot be written.
    const [line, outcome] = await Promise.all([named.revoke(name), this.revokeOrphans()]);
    return { ...line, ...outcome };
  }

  /** Revokes the sign-ins whose token was revoked or replaced. */
  revokeOrphans(): Promise<Pick<RevokedToken, 'unreached'>> {
    const { named, browsers } = this.#parts;
    return this.#revokeEverywhere(
      browsers.listOrphans((hash) => named.has(hash) || hash === hashFirstToken(this.#parts)),
    );
  }

  /** Revokes a browser token. Other tokens stay valid, because they have other uses. */
  async signOut(token: string): Promise<void> {
    const name = this.find(token)?.name;
    if (name !== undefined && parseBrowserUser(name) !== undefined) await this.revoke(name);
  }

  async #revokeEverywhere(rows: readonly BrowserToken[]): Promise<Pick<RevokedToken, 'unreached'>> {
    if (rows.length === 0) return {};
    await this.#parts.browsers.revoke(rows);
    const unreached = await this.#parts.peers.sync();
    return unreached.length === 0 ? {} : { unreached };
  }
}

function toTokenLine({ name, role, createdAt, expiresAt, lastUsed }: BrowserToken): TokenLine {
  return { name, role, createdAt, expiresAt, lastUsed };
}
