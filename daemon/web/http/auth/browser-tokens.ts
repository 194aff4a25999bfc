import { readFile } from 'node:fs/promises';
import * as z from 'zod';
import { KeyedMutex } from '#lib/keyed-mutex.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { DAY_MS, formatUtcDay, timestamp } from '#protocols/time.ts';
import { type BrowserToken, BrowserTokenSchema, MAX_BROWSER_TOKENS } from '#protocols/wire/sign-in-frames.ts';
import type { Identity } from '#roles/ports/runtime.ts';
import { writeFileAtomic } from '../../../node/config/write-file.ts';
import { hashToken, type TokenStoreParts } from './token-store.ts';

export const BROWSER_TOKEN_TTL_MS = 7 * DAY_MS;
/** Tokens from an issuer whose clock is further ahead would last too long, and are rejected. */
const MAX_CLOCK_SKEW_MS = DAY_MS;
/** Leaves capacity for the tokens that other nodes issue during a partition. */
const MAX_ISSUED = 1_000;
/** Keeps one person from locking out the others. */
const MAX_ISSUED_PER_USER = 250;

const FileSchema = z.object({ tokens: z.array(BrowserTokenSchema) });

export interface BrowserTokensParts extends TokenStoreParts {
  readonly identity: Identity;
  /** Called on each use, so that a node's tokens become invalid when the node is revoked. */
  readonly mayIssue: (peer: PeerId) => boolean;
}

type TokenGrant = Pick<BrowserToken, 'sha256' | 'user' | 'role'> & {
  readonly parent: string;
  readonly notAfter?: number;
};

/** Returns who signed in with a token of this name; undefined for other tokens. */
export function parseBrowserUser(name: string): string | undefined {
  return /^browser-(.+)-[0-9a-f]{6}$/.exec(name)?.[1];
}

/**
 * This node's replica of the org's browser tokens. Replicas converge in any order of merges, because entries are only
 * added and revocations are final. Changes take effect at once; the file persists them for the next start.
 */
export class BrowserTokens {
  readonly #file: string;
  readonly #parts: BrowserTokensParts;
  /** By hash. */
  readonly #rows = new Map<string, BrowserToken>();
  readonly #seen = new Set<string>();
  readonly #listeners: (() => void)[] = [];
  #isDirty = false;
  readonly #writes = new KeyedMutex();

  constructor(file: string, parts: BrowserTokensParts) {
    this.#file = file;
    this.#parts = parts;
  }

  /** A damaged file counts as empty: other orchestrators have the same entries, or people sign in again. */
  async load(): Promise<void> {
    try {
      const { tokens } = FileSchema.parse(JSON.parse(await readFile(this.#file, 'utf8')));
      for (const row of tokens) this.#rows.set(row.sha256, row);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
      const facts = { file: this.#file, problem: errorMessage(error) };
      this.#parts.runtime.log.warn(facts, 'cannot read the browser sessions; users may have to sign in again');
    }
  }

  /** Returns the entry of a valid token. */
  find(token: string): BrowserToken | undefined {
    const { runtime, learn } = this.#parts;
    const row = this.#rows.get(hashToken(token));
    if (row === undefined || !this.isValid(row)) return undefined;
    if (!this.#seen.has(row.sha256)) learn(token);
    this.#seen.add(row.sha256);
    const lastUsed = formatUtcDay(runtime.wall());
    if (lastUsed > (row.lastUsed ?? '')) {
      this.merge([{ ...row, lastUsed }]).catch((error: unknown) => {
        runtime.log.warn(
          { token: row.name, problem: errorMessage(error) },
          'cannot record the use of a token; it still works, but its last use may be out of date',
        );
      });
    }
    return row;
  }

  isValid({ isRevoked, expiresAt, issuer }: BrowserToken): boolean {
    return !isRevoked && this.#parts.runtime.wall() < expiresAt && this.#parts.mayIssue(issuer);
  }

  /** Includes revoked entries. */
  all(): BrowserToken[] {
    this.#dropExpired();
    return [...this.#rows.values()];
  }

  /** @throws MeshError `overloaded`, `file-unusable` */
  async issue({ notAfter = Number.POSITIVE_INFINITY, ...grant }: TokenGrant): Promise<BrowserToken> {
    const { identity, runtime } = this.#parts;
    this.#assertBelowLimits(grant.user);
    const createdAt = timestamp(runtime);
    const claims = {
      ...grant,
      name: `browser-${grant.user.slice(0, 40)}-${grant.sha256.slice(0, 6)}`,
      createdAt,
      expiresAt: Math.min(createdAt + BROWSER_TOKEN_TTL_MS, notAfter),
      issuer: identity.peer,
      lastUsed: formatUtcDay(createdAt),
    };
    const row = { ...claims, signature: Buffer.from(identity.sign(encodeClaims(claims))).toString('base64url') };
    await this.merge([row]);
    return row;
  }

  /** @throws MeshError `file-unusable` */
  revoke(rows: readonly BrowserToken[]): Promise<void> {
    return this.merge(rows.map((row) => ({ ...row, isRevoked: true })));
  }

  /** Returns the entries that this node issued for tokens that it no longer has. */
  listOrphans(hasParent: (hash: string) => boolean): BrowserToken[] {
    const { peer } = this.#parts.identity;
    // compat: 0.5.0 stored no parent for a link, so the token behind such an entry may have been revoked already.
    return this.all().filter(
      ({ issuer, parent, isRevoked }) => !isRevoked && issuer === peer && (parent === undefined || !hasParent(parent)),
    );
  }

  /** Resolves once the entries are on disk. @throws MeshError `file-unusable` */
  merge(rows: readonly BrowserToken[]): Promise<void> {
    this.#dropExpired();
    for (const row of rows) {
      const known = this.#rows.get(row.sha256);
      if (known === undefined && !this.#admits(row)) continue;
      const merged = known === undefined ? row : mergeEntry(known, row);
      if (merged === known) continue;
      this.#rows.set(row.sha256, merged);
      this.#isDirty = true;
      for (const listener of this.#listeners) listener();
    }
    return this.flush();
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Serialises writes. The next call retries a failed one. @throws MeshError `file-unusable` */
  flush(): Promise<void> {
    return this.#writes.run(this.#file, async () => {
      if (!this.#isDirty) return;
      this.#isDirty = false;
      try {
        await writeFileAtomic(this.#file, `${JSON.stringify({ tokens: this.all() })}\n`);
      } catch (error) {
        this.#isDirty = true;
        throw error;
      }
    });
  }

  /** Does not check whether the issuer may issue tokens, because its card may not have arrived yet. */
  #admits(row: BrowserToken): boolean {
    const { identity, runtime } = this.#parts;
    const leftMs = row.expiresAt - runtime.wall();
    if (leftMs <= 0 || leftMs > BROWSER_TOKEN_TTL_MS + MAX_CLOCK_SKEW_MS) return false;
    if (this.#rows.size >= MAX_BROWSER_TOKENS) return false;
    return identity.verify(row.issuer, encodeClaims(row), Buffer.from(row.signature, 'base64url'));
  }

  #assertBelowLimits(user: string): void {
    const all = this.all();
    const own = all.filter((row) => row.user === user).length;
    if (all.length < MAX_ISSUED && own < MAX_ISSUED_PER_USER) return;
    throw new MeshError(
      'overloaded',
      { reason: `too many sign-ins: ${all.length} within 7 days, ${own} of them by ${user}` },
      {
        fix: 'Sign in with the token in http.auth.tokenFile until older sign-ins expire. Use bearer tokens in scripts.',
      },
    );
  }

  #dropExpired(): void {
    const now = this.#parts.runtime.wall();
    for (const { sha256, expiresAt } of this.#rows.values()) {
      if (expiresAt > now) continue;
      this.#rows.delete(sha256);
      this.#seen.delete(sha256);
    }
  }
}

/** Returns `known` itself if the other copy adds nothing. */
function mergeEntry(known: BrowserToken, { isRevoked, lastUsed = '' }: BrowserToken): BrowserToken {
  const used = lastUsed > (known.lastUsed ?? '') ? { ...known, lastUsed } : known;
  return isRevoked && !known.isRevoked ? { ...used, isRevoked } : used;
}

/** The label keeps the signature from being valid for anything else that the node's key signs. */
function encodeClaims(claims: Omit<BrowserToken, 'signature'>): Uint8Array {
  const { sha256, name, user, role, createdAt, expiresAt, parent = '' } = claims;
  return Buffer.from(JSON.stringify(['mindmesh sign-in 1', sha256, name, user, role, createdAt, expiresAt, parent]));
}
