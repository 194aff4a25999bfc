import { MeshError } from '#protocols/errors.ts';
import { compareText, type Epoch, type LogId, logKey, type Position } from '#protocols/ids.ts';
import { LIMITS } from '#protocols/names.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { nextEpoch } from '#protocols/records/next-epoch.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { withVersion } from '#protocols/records/version.ts';
import { timestamp } from '#protocols/time.ts';
import type { LoggedCredential, WriterCredentials } from '../../ports/orgs/writer-credentials.ts';
import type { Identity, Runtime } from '../../ports/runtime.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import type { Writers } from '../tables/writers.ts';
import { extendTip } from './chain.ts';
import { type CheckedRecord, checkRecord } from './checked-record.ts';
import type { OwnItem } from './group.ts';
import type { Heads } from './heads.ts';
import { maskRecord } from './mask-record.ts';

export interface OwnLogParts {
  readonly heads: Heads;
  readonly identity: Identity;
  readonly runtime: Runtime;
  readonly writers: Writers;
  readonly credentials?: WriterCredentials;
  /** Masks secrets in everything that this node writes. */
  readonly redact: Redact;
  /**
   * Returns the epoch of a boot, given a new ULID and this node's earlier epochs. Default `nextEpoch`; tests replace it
   * to check that a bad epoch is detected.
   */
  readonly epochAfter?: (fresh: Epoch, earlier: readonly Epoch[]) => Epoch;
}

/**
 * A log repeats its credential after this many records. Its floor lies at such a position, so that a node that joins
 * there can authorise all records that follow.
 */
const CREDENTIAL_INTERVAL_RECORDS = 2_048;

type CardRecord = Extract<MeshRecord, { type: 'card' }>;

/** The log of this boot. Assigns each record its position in the chain before it is written. */
export class OwnLog {
  readonly #card: NodeCard;
  readonly #parts: OwnLogParts;
  #epoch: Epoch;
  /** The last credential in this log, and its position. */
  #lastCredential: { readonly credential: LoggedCredential; readonly seq: number } | undefined;

  constructor(card: NodeCard, parts: OwnLogParts) {
    this.#card = card;
    this.#parts = parts;
    this.#epoch = parts.runtime.ulid();
  }

  get epoch(): Epoch {
    return this.#epoch;
  }

  get log(): LogId {
    return { origin: this.#parts.identity.peer, epoch: this.#epoch };
  }

  holds(log: LogId): boolean {
    return logKey(log) === logKey(this.log);
  }

  /**
   * A log of an earlier boot was recovered from peers after a lost disk. If its epoch sorts later, because the clock
   * was set back since, new records would count as older. A new epoch starts then.
   */
  onRecovered(log: LogId): void {
    if (log.origin === this.log.origin && compareText(log.epoch, this.#epoch) > 0) this.startNewEpoch();
  }

  /** Begins a new epoch. Needed once the heads are loaded, and when someone else wrote to this log with our key. */
  startNewEpoch(): void {
    const own = this.#parts.heads.all().filter(({ log }) => log.origin === this.log.origin);
    const earlier = own.map(({ log }) => log.epoch);
    const { runtime, epochAfter = nextEpoch } = this.#parts;
    this.#epoch = epochAfter(runtime.ulid(), earlier);
    this.#lastCredential = undefined;
  }

  /**
   * Returns the record as it will be written, preceded by the node's card if it is the first of its epoch (L1), or if
   * the credential is due.
   * @param encoded its bytes, if the record was already validated and encoded (`checkRecord`)
   * @throws MeshError `record-invalid`, `record-too-large`, `record-refused`.
   */
  add(record: MeshRecord, encoded?: Uint8Array): readonly OwnItem[] {
    const { redact } = this.#parts;
    const masked = () => maskRecord(record, redact);
    const problem = this.#parts.writers.ownProblem(record, this.log);
    if (problem !== undefined) {
      const facts = { type: record.type, problem };
      this.#parts.runtime.log.warn({ code: 'record-refused', ...facts }, 'this node may not write a record');
      throw new MeshError('record-refused', facts);
    }
    if (record.type === 'card') return [this.#appendToChain(checkRecord(this.#withCredential(record)))];
    const checked = encoded === undefined ? checkRecord(masked()) : { record, encoded };
    const isFirst = this.#parts.heads.open(this.log).pending.length === 0;
    if (!isFirst && !this.isCredentialDue()) return [this.#appendToChain(checked)];
    const card = withVersion({ type: 'card', at: timestamp(this.#parts.runtime), card: this.#card } as const);
    return [this.#appendToChain(checkRecord(this.#withCredential(card))), this.#appendToChain(checked)];
  }

  /** True if the log does not contain this node's current credential yet. */
  isCredentialDue(): boolean {
    const credential = this.#parts.credentials?.own();
    if (credential === undefined) return false;
    const { pending } = this.#parts.heads.open(this.log);
    return (
      this.#lastCredential?.credential !== credential ||
      pending.length - this.#lastCredential.seq >= CREDENTIAL_INTERVAL_RECORDS
    );
  }

  #withCredential(card: CardRecord): CardRecord {
    const { credentials, writers } = this.#parts;
    const credential = credentials?.own();
    if (credential === undefined) return card;
    const isNew = this.#lastCredential?.credential !== credential;
    const isIssuer = isNew && credentials?.rightsOf(credential, this.log.origin)?.roles.includes('issuer') === true;
    // Issuers repeat the credential requirement, so that nodes learn it from any part of the logs.
    return { ...(isIssuer && writers.requirement), ...card, ...credential };
  }

  #appendToChain({ record, encoded }: CheckedRecord): OwnItem {
    const state = this.#parts.heads.open(this.log);
    const seq = state.pending.length;
    state.pending = extendTip(state.pending, [encoded]);
    const credential = record.type === 'card' ? this.#parts.credentials?.own() : undefined;
    if (credential !== undefined) this.#lastCredential = { credential, seq };
    // A floor can only lie between two groups, so a credential begins one.
    const records = credential === undefined ? 1 : LIMITS.groupRecords;
    return { kind: 'own', log: state.log, seq, record, encoded, tip: state.pending, records, bytes: encoded.length };
  }
}

export function toPosition({ log, seq }: OwnItem): Position {
  return { origin: log.origin, epoch: log.epoch, seq };
}
