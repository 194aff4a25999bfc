import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import {
  CREDENTIAL_TIMES,
  KeyIdSchema,
  RevocationClaimsSchema,
  SignedRevocationsSchema,
} from '#protocols/orgs/credential.ts';
import { mergeRevocations, type RevocationList, type RevokedSet } from '#roles/policy/credential.ts';
import { writeFileAtomic } from '../../node/config/write-file.ts';
import { readJson } from './read-json.ts';

const ListSchema = z.object({
  signer: KeyIdSchema,
  isRoot: z.boolean(),
  claims: RevocationClaimsSchema,
  signed: SignedRevocationsSchema,
});
export type RevocationListRow = z.infer<typeof ListSchema>;

const RecordSchema = z.object({
  /** Newest time in seconds that an issuer of this node's org has signed. */
  newest: z.int().nonnegative(),
  lists: z.array(ListSchema).readonly(),
  /** See `NodeHistory`. `restored`: the next start. compat: 0.2.0 did not store it. */
  since: z.union([z.number(), z.literal('restored')]).optional(),
});

type RecordState = z.infer<typeof RecordSchema>;

/** Name of the file in the data directory of a node. */
export const RECORD_FILE = 'credentials.json';

/** One list per signer. Enough for years of rotations; without a limit an org could fill the disk. */
const MAX_LISTS_PER_ORG = 64;

/** In seconds. */
const MAX_DRIFT = 60 * 60;

/** What a node must remember about credentials across restarts. */
export class CredentialRecord {
  readonly #save: (state: RecordState) => Promise<void>;
  #newest: number;
  #since: RecordState['since'];
  #lists: readonly RevocationListRow[];
  #revoked = new Map<string, RevokedSet>();
  #writing: Promise<void> = Promise.resolve();
  readonly #listeners: ((row: RevocationListRow) => void)[] = [];

  /** @param save replaces what was saved before; resolves once it is on disk */
  constructor(
    save: (state: RecordState) => Promise<void>,
    { newest, lists, since }: RecordState = { newest: 0, lists: [] },
  ) {
    this.#save = save;
    this.#newest = newest;
    this.#since = since;
    this.#lists = lists;
  }

  /** Opens a record that is persisted in one file. @throws MeshError `file-unusable` */
  static async open(file: string): Promise<CredentialRecord> {
    const save = (state: RecordState) => writeFileAtomic(file, JSON.stringify(state));
    return new CredentialRecord(save, await readJson(file, RecordSchema));
  }

  get newest(): number {
    return this.#newest;
  }

  get since(): number {
    return typeof this.#since === 'number' ? this.#since : Number.MAX_SAFE_INTEGER;
  }

  /** Sets `since` at the first start. After an upgrade it covers the credentials that could still be renewed before. */
  async begin(now: number): Promise<void> {
    if (typeof this.#since === 'number') return;
    const isUpgraded = this.#since === undefined && this.#newest > 0;
    this.#since = Math.floor(now) - (isUpgraded ? CREDENTIAL_TIMES.node + CREDENTIAL_TIMES.late : 0);
    await this.#write();
  }

  /** Whether the time floor is further ahead of a clock than clocks drift. One of the two is wrong. */
  isAheadOf(now: number, floor = this.#newest): boolean {
    return floor > now + MAX_DRIFT;
  }

  /** Replaces a time floor that came from a wrong clock. Only an issuer's present time may do that. */
  async resetTime(time: number): Promise<void> {
    this.#newest = Math.floor(time);
    await this.#write();
  }

  /** Resolves once the time is on disk. */
  async advanceTime(time: number): Promise<void> {
    if (time <= this.#newest) return;
    this.#newest = time;
    await this.#write();
  }

  revoked(org: string): RevokedSet {
    return this.#revoked.getOrInsertComputed(org, () => mergeRevocations(this.lists(org)));
  }

  /** Calls the listener with each new list, before it is on disk. */
  onAdd(listener: (row: RevocationListRow) => void): void {
    this.#listeners.push(listener);
  }

  all(): readonly RevocationListRow[] {
    return this.#lists;
  }

  lists(org: string): readonly RevocationListRow[] {
    return this.#lists.filter(({ claims }) => claims.iss === org);
  }

  /** Stores the list if it is newer than its signer's previous one. Resolves once it is on disk. */
  async add(row: RevocationListRow): Promise<void> {
    const isSame = (other: RevocationListRow) => other.signer === row.signer && other.claims.iss === row.claims.iss;
    if (this.#lists.some((other) => isSame(other) && other.claims.seq >= row.claims.seq)) return;
    const { iss } = row.claims;
    const own = [row, ...this.lists(iss).filter((other) => !isSame(other))]
      .sort(compareByPriority)
      .slice(0, MAX_LISTS_PER_ORG);
    this.#lists = [...this.#lists.filter(({ claims }) => claims.iss !== iss), ...own];
    this.#revoked.delete(iss);
    for (const listener of this.#listeners) listener(row);
    await this.#write();
  }

  #write(): Promise<void> {
    const write = () => this.#save({ newest: this.#newest, lists: this.#lists, since: this.#since });
    this.#writing = this.#writing.then(write, write);
    return this.#writing;
  }
}

/** Returns the file of a backup as it is restored. What the node learnt after the backup is missing from it. */
export function markRestored(bytes: Uint8Array): Uint8Array {
  const state = RecordSchema.safeParse(parseJson(Buffer.from(bytes).toString())).data;
  return state === undefined ? bytes : Buffer.from(JSON.stringify({ ...state, since: 'restored' }));
}

/** The root's lists first, then the newest. */
function compareByPriority(a: RevocationList, b: RevocationList): number {
  return Number(b.isRoot) - Number(a.isRoot) || b.claims.iat - a.claims.iat;
}
