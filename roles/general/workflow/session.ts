import { type BlobName, MAX_BLOB_BYTES } from '#protocols/blob.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import { hasCode } from '#protocols/errors.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import { comparePositions, computeDigest, type EventId, type PeerId, type SlotId } from '#protocols/ids.ts';
import type { ActionRecord } from '#protocols/records/agent-records.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import { SESSION_STATE_BYTES, type SessionRecord } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Blobs } from '../../ports/store/blobs.ts';
import type { Journal } from '../../ports/store/journal.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { loadFacts } from '../../replica/queries/event-histories.ts';
import { getRow, type Row, rangeRows } from '../../replica/tables/rows.ts';
import { type Redact, redactJson } from '../../text/secrets/redact.ts';
import type { WaitKind } from './waits.ts';

/** The task that a session belongs to. */
export interface SessionTask {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly general: string;
  readonly subject: string;
  readonly definitions?: Pick<SetStamp, 'id'>;
}

/** Position of a workflow. */
export interface Checkpoint {
  /** Next step. */
  readonly step: string;
  readonly turn: number;
  readonly state: unknown;
  /** Another version of the general wrote it, so the workflow starts again. */
  readonly isOutdated?: true;
}

export interface SessionsParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Runtime;
  /** Stores states that are too large for a record. Default: they are not stored, and a crash repeats their steps. */
  readonly blobs?: Blobs;
  /** Masks secrets in states that are stored as blobs. */
  readonly redact: Redact;
}

/** A session that is resumed this often without finishing a step is in a crash loop, and is not resumed again. */
export const MAX_RESUMES = 8;

/** Keeps the sessions of this node's generals in the log, so that they survive the process. */
export class Sessions {
  readonly #self: PeerId;
  readonly #parts: SessionsParts;

  constructor(options: { readonly self: PeerId }, parts: SessionsParts) {
    this.#self = options.self;
    this.#parts = parts;
  }

  /**
   * Whether execution `attempt` was interrupted on this node after a checkpoint: it continues, and does not count as
   * another attempt. A failed execution does not continue: its task was accepted again since.
   */
  canContinue(task: Pick<SessionTask, 'eventId' | 'slot'>, attempt: number): boolean {
    const row = this.#row(task);
    const accepted = getRow(this.#parts.tables, 'inbox', tableKey(task.eventId, task.slot));
    if (row === undefined || accepted === undefined || row.origin !== this.#self) return false;
    return row.attempt === attempt && row.resumed < MAX_RESUMES && comparePositions(row, accepted) > 0;
  }

  /** Opens the session of an execution at the newest checkpoint of any node. */
  async open(task: SessionTask, attempt: number): Promise<Session> {
    const row = this.#row(task);
    const decoded = row && (await this.#parts.journal.read(row));
    const record = decoded?.ok && decoded.record.type === 'session' ? decoded.record : undefined;
    return new Session({ task, attempt, last: record }, this.#parts);
  }

  /** Ends sessions that a crash between the last records of their task left open. */
  async endOrphans(): Promise<void> {
    for (const [, row] of await rangeRows(this.#parts.tables, 'sessions')) {
      if (row.origin === this.#self && (await this.#hasTaskEnded(row))) await (await this.open(row, row.attempt)).end();
    }
  }

  async #hasTaskEnded({ eventId, slot }: Row<'sessions'>): Promise<boolean> {
    return (await loadFacts(eventId, this.#parts, { types: ['done', 'superseded', 'dead'], slot })).length > 0;
  }

  #row({ eventId, slot }: Pick<SessionTask, 'eventId' | 'slot'>): Row<'sessions'> | undefined {
    return getRow(this.#parts.tables, 'sessions', tableKey(eventId, slot));
  }
}

interface SessionOptions {
  readonly task: SessionTask;
  readonly attempt: number;
  /** The newest checkpoint. */
  readonly last?: NewRecord<SessionRecord>;
}

/** Session of one execution. */
export class Session {
  readonly #options: SessionOptions;
  readonly #parts: SessionsParts;
  #last: NewRecord<SessionRecord> | undefined;

  constructor(options: SessionOptions, parts: SessionsParts) {
    this.#options = options;
    this.#parts = parts;
    this.#last = options.last;
  }

  /** Position of the newest checkpoint. */
  get position(): Pick<Checkpoint, 'step' | 'turn'> | undefined {
    return this.#last && { step: this.#last.step, turn: this.#last.turn };
  }

  /** A built-in general continues with other instructions, because its workflow may have pushed commits. */
  get #setId(): string | undefined {
    const { general, definitions } = this.#options.task;
    return findGeneralKind(general) === undefined ? definitions?.id : undefined;
  }

  /** Returns the newest checkpoint of any node. The state is undefined if no reachable node has it any more. */
  async restore(): Promise<Checkpoint | undefined> {
    if (this.#last === undefined) return undefined;
    const { step, turn, state, stateRef, setId } = this.#last;
    if (setId !== undefined && setId !== this.#setId) return { step, turn, state: undefined, isOutdated: true };
    return { step, turn, state: stateRef === undefined ? state : await this.#loadBlobState(stateRef) };
  }

  async #loadBlobState(name: BlobName): Promise<unknown> {
    const { blobs, runtime } = this.#parts;
    const { eventId, slot } = this.#options.task;
    try {
      const bytes = await blobs?.get(name, eventId, 'checkpoint');
      return bytes && JSON.parse(Buffer.from(bytes).toString('utf8'));
    } catch (error) {
      if (!hasCode(error, 'blob-missing')) throw error;
      runtime.log.warn({ eventId, slot, blob: name }, 'the blob of a checkpoint is missing; the session starts over');
      return undefined;
    }
  }

  /** Records that the execution continues, before it does, so that one which never gets further is noticed (W4). */
  async resume(): Promise<void> {
    if (this.#last === undefined) return;
    const { step, turn, resumed, state, stateRef, setId } = this.#last;
    await this.#append({ step, turn, resumed: resumed + 1, state, stateRef, setId });
  }

  /** Saves a checkpoint with the actions of the finished step. Resolves once both are on disk. */
  async save({ step, turn, state }: Checkpoint, actions: readonly NewRecord<ActionRecord>[] = []): Promise<void> {
    const stored = await this.#storeState(state, step);
    // Actions first, so that none of a finished step is missing. Usually one commit group.
    await Promise.all([
      this.note(actions),
      stored && this.#append({ step, turn, resumed: 0, setId: this.#setId, ...stored }),
    ]);
  }

  /** Records what the task waits for, with a checkpoint from which the same execution continues. */
  async park({ step, turn, state }: Checkpoint, parkedFor: WaitKind): Promise<void> {
    const last = this.#last;
    if (last?.step === step && last.turn === turn) {
      const { resumed, stateRef, setId } = last;
      return this.#append({ step, turn, resumed, state: last.state, stateRef, setId, parkedFor });
    }
    const stored = await this.#storeState(state, step);
    if (stored) await this.#append({ step, turn, resumed: 0, setId: this.#setId, ...stored, parkedFor });
  }

  /**
   * Returns a state as its record stores it; undefined if it is too large even for a blob: a crash then repeats the
   * step.
   */
  async #storeState(state: unknown, step: string): Promise<Pick<SessionRecord, 'state' | 'stateRef'> | undefined> {
    const json = Buffer.from(JSON.stringify(state) ?? '');
    if (json.length <= SESSION_STATE_BYTES) return { state };
    const { blobs, runtime, redact } = this.#parts;
    const { eventId, slot } = this.#options.task;
    if (blobs !== undefined && json.length <= MAX_BLOB_BYTES) {
      const bytes = Buffer.from(JSON.stringify(redactJson(state, redact)));
      return { stateRef: await blobs.keep(bytes, eventId, 'checkpoint') };
    }
    runtime.log.warn(
      { eventId, slot, step, bytes: json.length },
      'the checkpoint is too large to be stored; the task continues, but a crash would repeat this step',
    );
    return undefined;
  }

  /** Records actions for the audit. */
  async note(actions: readonly NewRecord<ActionRecord>[]): Promise<void> {
    await Promise.all(actions.map((action) => this.#parts.journal.append(action)));
  }

  /** Ends the session. One that never had a checkpoint leaves no record. */
  async end(): Promise<void> {
    if (this.#last === undefined) return;
    const { step, turn, resumed } = this.#last;
    await this.#append({ step, turn, resumed, endedAt: timestamp(this.#parts.runtime) });
  }

  async #append(
    fields: Pick<SessionRecord, 'step' | 'turn' | 'resumed' | 'state' | 'stateRef' | 'setId' | 'parkedFor' | 'endedAt'>,
  ): Promise<void> {
    const { task, attempt } = this.#options;
    const { eventId, slot, general, subject } = task;
    const sessionId = this.#last?.sessionId ?? `ses-${computeDigest([eventId, slot], 20)}`;
    const header = { at: timestamp(this.#parts.runtime), eventId, slot, general, subject } as const;
    const record: NewRecord<SessionRecord> = { ...header, type: 'session', sessionId, attempt, ...fields };
    await this.#parts.journal.append(record);
    this.#last = record;
  }
}
