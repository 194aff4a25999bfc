import { createHash, randomBytes } from 'node:crypto';
import { KeyedMutex } from '#lib/keyed-mutex.ts';
import type { NewToken, NewTokenRequest, TokenLine } from '#protocols/api/token.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { formatUtcDay, timestamp } from '#protocols/time.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Caller } from './caller.ts';
import { readTokenFile, type TokenRow, writeTokenFile } from './token-file.ts';

export interface TokenStoreParts {
  readonly runtime: Pick<Runtime, 'wall' | 'log'>;
  /** Called with each token that this process sees, so that it is redacted from texts and logs. */
  readonly learn: (token: string) => void;
}

const TOKEN_BYTES = 32;

/**
 * The named bearer tokens of this node. Changes take effect at once; the file only persists them for the next start.
 */
export class TokenStore {
  readonly #file: string;
  readonly #parts: TokenStoreParts;
  /** By hash. */
  #rows: ReadonlyMap<string, TokenRow>;
  readonly #seen = new Set<string>();
  readonly #writes = new KeyedMutex();

  private constructor(file: string, rows: readonly TokenRow[], parts: TokenStoreParts) {
    this.#file = file;
    this.#rows = indexByHash(rows);
    this.#parts = parts;
  }

  /** @throws MeshError `file-unusable` */
  static async open(file: string, parts: TokenStoreParts): Promise<TokenStore> {
    return new TokenStore(file, await readTokenFile(file), parts);
  }

  /** Returns the name and role of a valid token. */
  find(token: string): Pick<Caller, 'name' | 'role'> | undefined {
    const hash = hashToken(token);
    const row = this.use(hash);
    if (row === undefined) return undefined;
    if (!this.#seen.has(hash)) {
      this.#seen.add(hash);
      this.#parts.learn(token);
    }
    return { name: row.name, role: row.role };
  }

  /** Returns the valid token with this hash, and records its use. */
  use(hash: string): TokenRow | undefined {
    const row = this.#rows.get(hash);
    if (row === undefined || this.#isExpired(row)) return undefined;
    this.#recordUse(row);
    return row;
  }

  has(hash: string): boolean {
    return this.#rows.has(hash);
  }

  /** Sorted by name. */
  list(): TokenLine[] {
    return this.#all()
      .map(toTokenLine)
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /**
   * Resolves when the token is on disk. The name of an expired token can be reused.
   * @throws MeshError `token-exists`, `file-unusable`
   */
  async create({ name, role, expiresIn }: NewTokenRequest): Promise<NewToken> {
    const others = this.#all().filter((row) => row.name !== name || !this.#isExpired(row));
    if (others.some((row) => row.name === name)) throw new MeshError('token-exists', { name });
    const token = generateToken();
    const createdAt = timestamp(this.#parts.runtime);
    const expiry = expiresIn === undefined ? {} : { expiresAt: createdAt + expiresIn };
    const row: TokenRow = { name, role, sha256: hashToken(token), createdAt, ...expiry };
    this.#parts.learn(token);
    this.#rows = indexByHash([...others, row]);
    try {
      await this.#save();
    } catch (error) {
      this.#rows = indexByHash(this.#all().filter((each) => each.sha256 !== row.sha256));
      throw error;
    }
    return { ...toTokenLine(row), token };
  }

  /**
   * Invalidates the token immediately, and resolves when it is removed from the file.
   * @throws MeshError `not-found`, `file-unusable`
   */
  async revoke(name: string): Promise<TokenLine> {
    const row = this.#all().find((each) => each.name === name);
    if (row === undefined)
      throw new MeshError('not-found', { what: 'token', id: name }, { fix: 'List them with `mindmesh token list`.' });
    this.#rows = indexByHash(this.#all().filter((each) => each !== row));
    try {
      await this.#save();
    } catch (error) {
      // Keep it listed but expired, so that the command can be retried: the file would restore the token at the next
      // start.
      this.#rows = indexByHash([...this.#all(), { ...row, expiresAt: 0 }]);
      throw error;
    }
    return toTokenLine(row);
  }

  #all(): readonly TokenRow[] {
    return [...this.#rows.values()];
  }

  #isExpired({ expiresAt = Number.POSITIVE_INFINITY }: TokenRow): boolean {
    return this.#parts.runtime.wall() >= expiresAt;
  }

  /** Writes at most once a day per token. A failure loses only the date. */
  #recordUse(row: TokenRow): void {
    const { runtime } = this.#parts;
    const lastUsed = formatUtcDay(runtime.wall());
    if (row.lastUsed === lastUsed) return;
    this.#rows = indexByHash(this.#all().map((each) => (each === row ? { ...each, lastUsed } : each)));
    this.#save().catch((error: unknown) => {
      runtime.log.warn(
        { token: row.name, problem: errorMessage(error) },
        'cannot record the use of a token; it still works, but its last use may be out of date',
      );
    });
  }

  /** Serialises writes; each one saves the state at the time it runs. */
  #save(): Promise<void> {
    return this.#writes.run(this.#file, () => writeTokenFile(this.#file, this.#all()));
  }
}

export function generateToken(): string {
  return randomBytes(TOKEN_BYTES).toString('base64url');
}

function indexByHash(rows: readonly TokenRow[]): ReadonlyMap<string, TokenRow> {
  return new Map(rows.map((row) => [row.sha256, row]));
}

/**
 * Plain SHA-256 is enough for 32 random bytes, which cannot be brute-forced. Slow salted hashes are for passwords, and
 * would slow down every request.
 */
export function hashToken(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}

function toTokenLine({ sha256: _, ...line }: TokenRow): TokenLine {
  return line;
}
