import { compareText, type LogId, logKey, type PeerId, type Position } from '../../../protocols/ids.ts';
import {
  type Decoded,
  decodeRecord,
  type LogLengths,
  type MeshRecord,
  type RevokedLogs,
} from '../../../protocols/records/record.ts';
import { copyProblem, recordProblem } from '../../policy/record-rights.ts';
import type { TableOp, Tables } from '../../ports/tables.ts';
import type { LoggedCredential, LoggedRights, WriterCredentials } from '../../ports/writer-credentials.ts';
import { put } from './projection.ts';
import { getRow, type Row, rangeRows } from './rows.ts';

type CardRecord = Extract<MeshRecord, { type: 'card' }>;

/** Row of the table `versions` with what decided about the records in the tables. */
export const JUDGED_BY = 'writers';

/** What issuers said about the credentials that records need. */
export interface Requirement {
  /** Lengths of the logs when credentials became required. Earlier records count without one. */
  readonly required: LogLengths;
  readonly revoked: RevokedLogs;
}

/**
 * Decides which records count (T2). Where the org requires credentials, the last one in a log before a record must allow
 * it. The decision follows from the logs and the org's keys alone, so that every node makes the same one, whenever it
 * reads a record. Clocks do not matter: a node whose credential has ended is cut off by all others. Until credentials are
 * required, this costs one comparison for each record.
 */
export class Writers {
  readonly #credentials: WriterCredentials | undefined;
  /** By log. */
  readonly #logs = new Map<string, Row<'credentials'>>();
  /** What was required at the last start, in case no log says so any more. */
  #before: Requirement | undefined;
  #now: Requirement | undefined;
  #judgedBy = '';
  #keys = '';

  constructor(credentials: WriterCredentials | undefined) {
    this.#credentials = credentials;
  }

  /** Reads what the tables know. */
  async load(tables: Tables): Promise<void> {
    for (const [, row] of await rangeRows(tables, 'credentials')) this.#logs.set(logKey(row), row);
    const judgedBy = getRow(tables, 'versions', JUDGED_BY);
    if (judgedBy) this.#before = JSON.parse(judgedBy) as Requirement;
    this.refresh();
  }

  /** Undefined while the org requires no credentials. */
  get requirement(): Requirement | undefined {
    return this.#now;
  }

  /** Changes whenever records may count differently than before. Empty while every record counts. */
  get judgedBy(): string {
    return this.#judgedBy;
  }

  /** Applies the keys of the org if they have changed. */
  checkKeys(): void {
    if (this.#keys !== (this.#credentials?.keys ?? '')) this.refresh();
  }

  /** Derives what is required from everything that issuers said. */
  refresh(): void {
    const keys = this.#credentials?.keys ?? '';
    this.#keys = keys;
    const said = [...this.#logs.values()].flatMap(({ origin, epoch, marks = [] }) =>
      marks.filter(({ seq }) => this.rightsAt({ origin, epoch, seq })?.roles.includes('issuer')),
    );
    const all = [...(this.#before ? [this.#before] : []), ...said];
    this.#now = keys === '' || all.length === 0 ? undefined : all.reduce(joined);
    const { required, revoked } = this.#now ?? {};
    this.#judgedBy =
      required && revoked ? JSON.stringify({ keys, required: sorted(required), revoked: sorted(revoked) }) : '';
  }

  /** Returns a record as the tables and all roles see it. The records of a log must be read in their order once. */
  read(position: Position, bytes: Uint8Array): Decoded {
    return this.judge(position, decodeRecord(bytes));
  }

  judge(position: Position, decoded: Decoded): Decoded {
    if (!decoded.ok) return decoded;
    if (decoded.record.type === 'card') this.#learn(position, decoded.record);
    if (this.#now === undefined || isBelow(position, this.#now.required[position.origin])) return decoded;
    const problem = this.#problemOf(decoded.record, position, this.rightsAt(position), this.#now);
    return problem === undefined ? decoded : { ok: false, problem, isRefused: true };
  }

  /** Returns why a record that this node is about to write would not count; undefined if it does. */
  ownProblem(record: MeshRecord, log: LogId): string | undefined {
    if (this.#now === undefined) return undefined;
    const own = this.#credentials?.own();
    const rights = own && this.#credentials?.rightsOf(own, log.origin);
    return this.#problemOf(record, { ...log, seq: Number.MAX_SAFE_INTEGER }, rights, this.#now);
  }

  /** Returns what the credential in force at a place of a log allows its writer. */
  rightsAt(position: Position): LoggedRights | undefined {
    const shown = this.#logs.get(logKey(position))?.shown.findLast(({ seq }) => seq <= position.seq);
    return shown && this.#credentials?.rightsOf(shown, position.origin);
  }

  /** Returns the last credential in the logs of a node, whoever signed it. */
  lastShownBy(peer: PeerId): LoggedCredential | undefined {
    const logs = [...this.#logs.values()].filter(({ origin }) => origin === peer);
    return logs
      .sort((a, b) => compareText(a.epoch, b.epoch))
      .flatMap(({ shown }) => shown)
      .at(-1);
  }

  /** Returns the nodes whose logs show a credential with this name. */
  holdersOf(id: string): readonly PeerId[] {
    const holders = [...this.#logs.values()].filter(({ origin, shown }) =>
      shown.some((each) => this.#credentials?.rightsOf(each, origin)?.id === id),
    );
    return [...new Set(holders.map(({ origin }) => origin))];
  }

  /** Returns the names of the credentials that the same writer showed before this one. */
  earlierThan(id: string): readonly string[] {
    const logs = [...this.#logs.values()].sort((a, b) => compareText(a.epoch, b.epoch));
    return this.holdersOf(id).flatMap((holder) => {
      const shown = logs.flatMap((row) => (row.origin === holder ? row.shown : []));
      const ids = shown.flatMap((each) => this.#credentials?.rightsOf(each, holder)?.id ?? []);
      return ids.slice(0, ids.indexOf(id));
    });
  }

  forget(log: LogId): void {
    this.#logs.delete(logKey(log));
  }

  #problemOf(
    record: MeshRecord,
    position: Position,
    rights: LoggedRights | undefined,
    { revoked }: Requirement,
  ): string | undefined {
    // First what never changes, because the tables keep the reason.
    const problem = recordProblem(record, rights) ?? copyProblem(record, position.origin, rights);
    if (problem !== undefined || record.type === 'card') return problem;
    const ends = [revoked[position.origin], rights && revoked[rights.id]].filter((end) => end !== undefined);
    return ends.some((end) => !isBelow(position, end)) ? 'the credential of its writer was revoked' : undefined;
  }

  #learn({ origin, epoch, seq }: Position, record: CardRecord): void {
    const key = logKey({ origin, epoch });
    const before = this.#logs.get(key);
    const row = withCard(before, { origin, epoch, seq }, record);
    if (row === undefined || row === before) return;
    this.#logs.set(key, row);
    if (record.required !== undefined) this.refresh();
  }
}

/** Returns the rows which say that the tables were made without a decision about their records. */
export function unjudged(tables: Pick<Tables, 'get'>): readonly TableOp[] {
  const judgedBy = getRow(tables, 'versions', JUDGED_BY);
  return judgedBy ? [put('versions', JUDGED_BY, JSON.stringify({ ...JSON.parse(judgedBy), keys: '' }))] : [];
}

/** Returns the row of a log after one of its cards; undefined without any credential. */
export function withCard(
  row: Row<'credentials'> | undefined,
  { origin, epoch, seq }: Position,
  { credential, issuer, required, revoked = {} }: CardRecord,
): Row<'credentials'> | undefined {
  const { shown = [], marks = [] } = row ?? {};
  const isNew = credential !== undefined && issuer !== undefined && shown.every((each) => each.seq !== seq);
  // An issuer repeats what it said with each new credential.
  const said = JSON.stringify([required, revoked]);
  const isOther = (mark: Requirement) => JSON.stringify([mark.required, mark.revoked]) !== said;
  const isMark = required !== undefined && marks.every((mark) => mark.seq < seq || (mark.seq > seq && isOther(mark)));
  if (!isNew && !isMark) return row;
  const after = isMark ? [...marks.filter(isOther), { seq, required, revoked }].sort(bySeq) : marks;
  return {
    origin,
    epoch,
    shown: isNew ? [...shown, { seq, credential, issuer }].sort(bySeq) : shown,
    ...(after.length > 0 && { marks: after }),
  };
}

function bySeq(a: { readonly seq: number }, b: { readonly seq: number }): number {
  return a.seq - b.seq;
}

type Lengths = Readonly<Record<string, number>>;
type Listed = Readonly<Record<string, Lengths>>;

function isBelow({ epoch, seq }: Position, lengths: Lengths | undefined): boolean {
  return seq < (lengths?.[epoch] ?? 0);
}

/** Several issuers may say something at once. The stricter word counts, so the order does not matter. */
function joined(a: Requirement, b: Requirement): Requirement {
  const peers = Object.keys(a.required).filter((peer) => peer in b.required);
  const ids = new Set([...Object.keys(a.revoked), ...Object.keys(b.revoked)]);
  return {
    required: joinedBy(peers, a.required, b.required) as LogLengths,
    revoked: joinedBy([...ids], a.revoked, b.revoked) as RevokedLogs,
  };
}

function joinedBy(keys: readonly string[], a: Listed, b: Listed): Listed {
  return Object.fromEntries(keys.map((key) => [key, lowest(a[key] ?? b[key] ?? {}, b[key] ?? a[key] ?? {})]));
}

/** What one of them does not know has the length 0. */
function lowest(a: Lengths, b: Lengths): Lengths {
  const both = Object.entries(a).filter(([epoch]) => epoch in b);
  return Object.fromEntries(both.map(([epoch, length]) => [epoch, Math.min(length, b[epoch] ?? 0)]));
}

function sorted(listed: Listed): Listed {
  const byKey = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]) => compareText(a, b);
  const inner = Object.entries(listed).map(
    ([key, lengths]) => [key, Object.fromEntries(Object.entries(lengths).sort(byKey))] as const,
  );
  return Object.fromEntries(inner.sort(byKey));
}
