import { compareText, type LogId, logKey, type PeerId, type Position } from '#protocols/ids.ts';
import {
  type DecodedRecord,
  decodeRecord,
  type LogLengths,
  type MeshRecord,
  type RevokedLogs,
} from '#protocols/records/record.ts';
import { findCopyProblem, findRecordProblem } from '../../policy/record-rights.ts';
import type { LoggedCredential, LoggedRights, WriterCredentials } from '../../ports/orgs/writer-credentials.ts';
import type { TableOp, Tables } from '../../ports/store/tables.ts';
import { put } from './projection.ts';
import { getRow, type Row, rangeRows } from './rows.ts';

type CardRecord = Extract<MeshRecord, { type: 'card' }>;
type ShownCredential = Row<'credentials'>['shown'][number];

/** Row of the table `versions` that stores the rules by which the records in the tables were authorised. */
export const AUTHORISATION_ROW_KEY = 'writers';

/** The issuers' statement on the credentials that records need. */
export interface CredentialRequirement {
  /** Lengths of the logs when credentials became required. Earlier records count without one. */
  readonly required: LogLengths;
  readonly revoked: RevokedLogs;
}

/**
 * Decides which records count (T2). Where the org requires credentials, the last one in a log before a record must
 * allow it. The decision depends only on the logs and the org's keys, so that every node makes the same one, whenever
 * it reads a record. Clocks do not matter: a node whose credential has expired is disconnected by all others. Until
 * credentials are required, this costs one comparison for each record.
 */
export class Writers {
  readonly #credentials: WriterCredentials | undefined;
  /** By log. */
  readonly #logs = new Map<string, Row<'credentials'>>();
  /** The requirement at the last start, in case its records have expired. */
  #storedRequirement: CredentialRequirement | undefined;
  #requirement: CredentialRequirement | undefined;
  #judgedBy = '';
  #keys = '';

  constructor(credentials: WriterCredentials | undefined) {
    this.#credentials = credentials;
  }

  /** Loads the state from the tables. */
  async load(tables: Tables): Promise<void> {
    for (const [, row] of await rangeRows(tables, 'credentials')) this.#logs.set(logKey(row), row);
    const judgedBy = getRow(tables, 'versions', AUTHORISATION_ROW_KEY);
    if (judgedBy) this.#storedRequirement = JSON.parse(judgedBy) as CredentialRequirement;
    this.refresh();
  }

  /** Undefined while the org requires no credentials. */
  get requirement(): CredentialRequirement | undefined {
    return this.#requirement;
  }

  /** Changes whenever records may count differently than before. Empty while every record counts. */
  get judgedBy(): string {
    return this.#judgedBy;
  }

  /** Applies the keys of the org if they have changed. */
  checkKeys(): void {
    if (this.#keys !== (this.#credentials?.keys ?? '')) this.refresh();
  }

  /** Derives the requirement from all statements of issuers. */
  refresh(): void {
    const keys = this.#credentials?.keys ?? '';
    this.#keys = keys;
    const issuerMarks = [...this.#logs.values()].flatMap(({ origin, epoch, marks = [] }) =>
      marks.filter(({ seq }) => this.rightsAt({ origin, epoch, seq })?.roles.includes('issuer')),
    );
    const all = [...(this.#storedRequirement ? [this.#storedRequirement] : []), ...issuerMarks];
    this.#requirement = keys === '' || all.length === 0 ? undefined : all.reduce(mergeRequirements);
    const { required, revoked } = this.#requirement ?? {};
    this.#judgedBy =
      required && revoked
        ? JSON.stringify({ keys, required: sortLengths(required), revoked: sortLengths(revoked) })
        : '';
  }

  /** Returns a record as the tables and all roles see it. The records of a log must be read in their order once. */
  read(position: Position, bytes: Uint8Array): DecodedRecord {
    return this.authorise(position, decodeRecord(bytes));
  }

  authorise(position: Position, decoded: DecodedRecord): DecodedRecord {
    if (!decoded.ok) return decoded;
    if (decoded.record.type === 'card') this.#learn(position, decoded.record);
    if (this.#requirement === undefined || isBelow(position, this.#requirement.required[position.origin]))
      return decoded;
    const problem = this.#findProblem(decoded.record, position, this.rightsAt(position), this.#requirement);
    return problem === undefined ? decoded : { ok: false, problem, isRefused: true };
  }

  /** Returns why a record that this node is about to write would not count; undefined if it does. */
  ownProblem(record: MeshRecord, log: LogId): string | undefined {
    if (this.#requirement === undefined) return undefined;
    const own = this.#credentials?.own();
    const rights = own && this.#credentials?.rightsOf(own, log.origin);
    return this.#findProblem(record, { ...log, seq: Number.MAX_SAFE_INTEGER }, rights, this.#requirement);
  }

  /** Returns what the credential in force at a position of a log allows its writer. */
  rightsAt(position: Position): LoggedRights | undefined {
    const shown = this.#logs.get(logKey(position))?.shown.findLast(({ seq }) => seq <= position.seq);
    return shown && this.#credentials?.rightsOf(shown, position.origin);
  }

  /** Returns the last credential in the logs of a node, whoever signed it. */
  findLastCredential(peer: PeerId): LoggedCredential | undefined {
    const logs = [...this.#logs.values()].filter(({ origin }) => origin === peer);
    return logs
      .sort((a, b) => compareText(a.epoch, b.epoch))
      .flatMap(({ shown }) => shown)
      .at(-1);
  }

  /** Returns what that credential allows the node. */
  findLastRights(peer: PeerId): LoggedRights | undefined {
    const last = this.findLastCredential(peer);
    return last && this.#credentials?.rightsOf(last, peer);
  }

  /** Returns the nodes whose logs contain a credential with this id. */
  findHolders(id: string): readonly PeerId[] {
    const holders = [...this.#logs.values()].filter(({ origin, shown }) =>
      shown.some((each) => this.#credentials?.rightsOf(each, origin)?.id === id),
    );
    return [...new Set(holders.map(({ origin }) => origin))];
  }

  /** Returns the ids of the credentials that the same writer presented before this one. */
  listEarlierCredentials(id: string): readonly string[] {
    const logs = [...this.#logs.values()].sort((a, b) => compareText(a.epoch, b.epoch));
    return this.findHolders(id).flatMap((holder) => {
      const shown = logs.flatMap((row) => (row.origin === holder ? row.shown : []));
      const ids = shown.flatMap((each) => this.#credentials?.rightsOf(each, holder)?.id ?? []);
      return ids.slice(0, ids.indexOf(id));
    });
  }

  /** Whether the org signed this credential for the writer. */
  isValid(credential: LoggedCredential, writer: PeerId): boolean {
    return this.#credentials?.rightsOf(credential, writer) !== undefined;
  }

  /** Applies a credential whose record is below the floor of its log. */
  remember(log: LogId, shown: ShownCredential): void {
    this.#logs.set(logKey(log), addCredential(this.#logs.get(logKey(log)), log, shown));
  }

  forget(log: LogId): void {
    this.#logs.delete(logKey(log));
  }

  #findProblem(
    record: MeshRecord,
    position: Position,
    rights: LoggedRights | undefined,
    { revoked }: CredentialRequirement,
  ): string | undefined {
    // Permanent reasons first, because the tables store the reason.
    const problem = findRecordProblem(record, rights) ?? findCopyProblem(record, position.origin, rights);
    if (problem !== undefined || record.type === 'card') return problem;
    const ends = [revoked[position.origin], rights && revoked[rights.id]].filter((end) => end !== undefined);
    return ends.some((end) => !isBelow(position, end)) ? 'the credential of its writer was revoked' : undefined;
  }

  #learn({ origin, epoch, seq }: Position, record: CardRecord): void {
    const key = logKey({ origin, epoch });
    const before = this.#logs.get(key);
    const row = applyCard(before, { origin, epoch, seq }, record);
    if (row === undefined || row === before) return;
    this.#logs.set(key, row);
    if (record.required !== undefined) this.refresh();
  }
}

/** Returns the rows that mark the tables as built without authorising their records. */
export function resetAuthorisation(tables: Pick<Tables, 'get'>): readonly TableOp[] {
  const judgedBy = getRow(tables, 'versions', AUTHORISATION_ROW_KEY);
  return judgedBy
    ? [put('versions', AUTHORISATION_ROW_KEY, JSON.stringify({ ...JSON.parse(judgedBy), keys: '' }))]
    : [];
}

/** Returns the row of a log after one of its cards; undefined without any credential. */
export function applyCard(
  row: Row<'credentials'> | undefined,
  { origin, epoch, seq }: Position,
  { credential, issuer, required, revoked = {} }: CardRecord,
): Row<'credentials'> | undefined {
  const { shown = [], marks = [] } = row ?? {};
  const isNew = credential !== undefined && issuer !== undefined && shown.every((each) => each.seq !== seq);
  // An issuer repeats its statement with each new credential.
  const serialised = JSON.stringify([required, revoked]);
  const differs = (mark: CredentialRequirement) => JSON.stringify([mark.required, mark.revoked]) !== serialised;
  const isMark = required !== undefined && marks.every((mark) => mark.seq < seq || (mark.seq > seq && differs(mark)));
  if (!isNew && !isMark) return row;
  const nextMarks = isMark ? [...marks.filter(differs), { seq, required, revoked }].sort(compareBySeq) : marks;
  return {
    origin,
    epoch,
    shown: isNew ? [...shown, { seq, credential, issuer }].sort(compareBySeq) : shown,
    ...(nextMarks.length > 0 && { marks: nextMarks }),
  };
}

export function addCredential(
  row: Row<'credentials'> | undefined,
  { origin, epoch }: LogId,
  added: ShownCredential,
): Row<'credentials'> {
  const { shown = [] } = row ?? {};
  if (row !== undefined && shown.some(({ seq }) => seq === added.seq)) return row;
  return { ...row, origin, epoch, shown: [...shown, added].sort(compareBySeq) };
}

function compareBySeq(a: { readonly seq: number }, b: { readonly seq: number }): number {
  return a.seq - b.seq;
}

type EpochLengths = Readonly<Record<string, number>>;
type LengthsById = Readonly<Record<string, EpochLengths>>;

function isBelow({ epoch, seq }: Position, lengths: EpochLengths | undefined): boolean {
  return seq < (lengths?.[epoch] ?? 0);
}

/** Several issuers may make a statement at once. The stricter one wins, so the order does not matter. */
function mergeRequirements(a: CredentialRequirement, b: CredentialRequirement): CredentialRequirement {
  const peers = Object.keys(a.required).filter((peer) => peer in b.required);
  const ids = new Set([...Object.keys(a.revoked), ...Object.keys(b.revoked)]);
  return {
    required: mergeLengths(peers, a.required, b.required) as LogLengths,
    revoked: mergeLengths([...ids], a.revoked, b.revoked) as RevokedLogs,
  };
}

function mergeLengths(keys: readonly string[], a: LengthsById, b: LengthsById): LengthsById {
  return Object.fromEntries(keys.map((key) => [key, minLengths(a[key] ?? b[key] ?? {}, b[key] ?? a[key] ?? {})]));
}

/** An epoch that is missing from either has the length 0. */
function minLengths(a: EpochLengths, b: EpochLengths): EpochLengths {
  const both = Object.entries(a).filter(([epoch]) => epoch in b);
  return Object.fromEntries(both.map(([epoch, length]) => [epoch, Math.min(length, b[epoch] ?? 0)]));
}

function sortLengths(byId: LengthsById): LengthsById {
  const byKey = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]) => compareText(a, b);
  const inner = Object.entries(byId).map(
    ([key, lengths]) => [key, Object.fromEntries(Object.entries(lengths).sort(byKey))] as const,
  );
  return Object.fromEntries(inner.sort(byKey));
}
