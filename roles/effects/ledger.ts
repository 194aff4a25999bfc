import type { EffectKey, EffectRef, EffectTarget } from '../../protocols/effects.ts';
import type { EventId, PeerId, SlotId } from '../../protocols/ids.ts';
import { WIRE_VERSION } from '../../protocols/names.ts';
import { timestamp } from '../../protocols/time.ts';
import type { Journal } from '../ports/journal.ts';
import type { Runtime } from '../ports/runtime.ts';
import { type Tables, tableKey } from '../ports/tables.ts';
import { getRow, type Row, rangeRows } from '../replica/tables/rows.ts';

/** An effect as described by records. */
export interface Act {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly key: EffectKey;
  readonly kind: string;
  readonly target: EffectTarget;
}

/** What is known here about a key, from any node. */
export interface Standing {
  /** How often a node intended to write it. */
  readonly intents: number;
  /** Nodes that intended to write it. */
  readonly by: readonly PeerId[];
  /** Set if some node recorded that it exists. */
  readonly ref?: EffectRef;
  /** Its text in short, if recorded. */
  readonly says?: string;
}

/** Memory of effects. Only the log counts: nothing else may say that something was done. */
export interface EffectLedger {
  look(act: Pick<Act, 'eventId' | 'slot' | 'key'>): Standing;
  /** Resolves once the intention is on disk. Nothing may be written outside before that. */
  intend(act: Act): Promise<void>;
  /** Resolves once it is on disk that the effect exists. */
  record(act: Act, ref: EffectRef, removed: number, says?: string): Promise<void>;
  /**
   * Returns this node's effects since `since` (wall-clock milliseconds) that may exist twice or whose end was never
   * recorded.
   */
  doubtful(since: number): Promise<readonly Act[]>;
}

export interface LogLedgerParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Runtime;
}

export class LogLedger implements EffectLedger {
  readonly #self: PeerId;
  readonly #parts: LogLedgerParts;

  constructor(options: { readonly self: PeerId }, parts: LogLedgerParts) {
    this.#self = options.self;
    this.#parts = parts;
  }

  look({ eventId, slot, key }: Pick<Act, 'eventId' | 'slot' | 'key'>): Standing {
    const row = getRow(this.#parts.tables, 'effects', tableKey(eventId, slot, key));
    if (row === undefined) return { intents: 0, by: [] };
    const { ref, says } = row.done ?? {};
    return { intents: row.intents, by: row.by, ...(ref && { ref }), ...(says !== undefined && { says }) };
  }

  async intend(act: Act): Promise<void> {
    await this.#parts.journal.append({ ...this.#head(), type: 'intended', ...fieldsOf(act) });
  }

  async record(act: Act, ref: EffectRef, removed: number, says?: string): Promise<void> {
    const said = says === undefined ? {} : { says };
    await this.#parts.journal.append({ ...this.#head(), type: 'effect', ...fieldsOf(act), ref, removed, ...said });
  }

  async doubtful(since: number): Promise<readonly Act[]> {
    const rows = await rangeRows(this.#parts.tables, 'effects');
    const isOpen = (row: Row<'effects'>) => row.intents > 1 || row.done === undefined;
    return rows.flatMap(([, row]) => (row.at >= since && row.by.includes(this.#self) && isOpen(row) ? [row] : []));
  }

  #head() {
    return { v: WIRE_VERSION, at: timestamp(this.#parts.runtime) } as const;
  }
}

function fieldsOf({ eventId, slot, key, kind, target }: Act) {
  return { eventId, slot, key, kind, target: { ...target } };
}
