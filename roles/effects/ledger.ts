import type { EffectKey, EffectRef, EffectTarget } from '#protocols/effects/effects.ts';
import type { EventId, PeerId, SlotId } from '#protocols/ids.ts';
import { timestamp } from '#protocols/time.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Journal } from '../ports/store/journal.ts';
import { type Tables, tableKey } from '../ports/store/tables.ts';
import type { StallWatch } from '../replica/stall-watch.ts';
import { getRow, type Row, rangeRows } from '../replica/tables/rows.ts';

/** Identifies an effect in log records. */
export interface EffectDescriptor {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly key: EffectKey;
  readonly kind: string;
  readonly target: EffectTarget;
}

/** What this node knows about an effect key, from the records of all nodes. */
export interface EffectStatus {
  /** Number of recorded write intents. */
  readonly intents: number;
  /** Nodes that recorded an intent. */
  readonly by: readonly PeerId[];
  /** Set if some node recorded that it exists. */
  readonly ref?: EffectRef;
  /** Digest of its content, if recorded. */
  readonly says?: string;
}

/** Tracks effects. The log is the only source of truth for what was done. */
export interface EffectLedger {
  status(act: Pick<EffectDescriptor, 'eventId' | 'slot' | 'key'>): EffectStatus;
  /**
   * Resolves once the intent is durable. No external write may happen before that.
   * @throws MeshError `disk-stalled`: another node may have done this or something newer meanwhile (L12)
   */
  intend(act: EffectDescriptor): Promise<void>;
  /** Resolves once the `effect` record is durable. */
  record(act: EffectDescriptor, ref: EffectRef, removed: number, says?: string): Promise<void>;
  /**
   * Returns this node's effects since `since` (wall-clock milliseconds) that may exist twice or whose completion was
   * never recorded.
   */
  listInDoubt(since: number): Promise<readonly EffectDescriptor[]>;
}

export interface LogLedgerParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Runtime;
  /** Default: the disk never stalls. */
  readonly stalls?: Pick<StallWatch, 'fence'>;
}

export class LogLedger implements EffectLedger {
  readonly #self: PeerId;
  readonly #parts: LogLedgerParts;

  constructor(options: { readonly self: PeerId }, parts: LogLedgerParts) {
    this.#self = options.self;
    this.#parts = parts;
  }

  status({ eventId, slot, key }: Pick<EffectDescriptor, 'eventId' | 'slot' | 'key'>): EffectStatus {
    const row = getRow(this.#parts.tables, 'effects', tableKey(eventId, slot, key));
    if (row === undefined) return { intents: 0, by: [] };
    const { ref, says } = row.done ?? {};
    return { intents: row.intents, by: row.by, ref, says };
  }

  async intend(act: EffectDescriptor): Promise<void> {
    const { journal, stalls } = this.#parts;
    const write = journal.append({ ...this.#recordHeader(), type: 'intended', ...toRecordFields(act) });
    await (stalls?.fence(write) ?? write);
  }

  async record(act: EffectDescriptor, ref: EffectRef, removed: number, says?: string): Promise<void> {
    await this.#parts.journal.append({
      ...this.#recordHeader(),
      type: 'effect',
      ...toRecordFields(act),
      ref,
      removed,
      says,
    });
  }

  async listInDoubt(since: number): Promise<readonly EffectDescriptor[]> {
    const rows = await rangeRows(this.#parts.tables, 'effects');
    const isOpen = (row: Row<'effects'>) => row.intents > 1 || row.done === undefined;
    return rows.flatMap(([, row]) => (row.at >= since && row.by.includes(this.#self) && isOpen(row) ? [row] : []));
  }

  #recordHeader() {
    return { at: timestamp(this.#parts.runtime) } as const;
  }
}

function toRecordFields({ eventId, slot, key, kind, target }: EffectDescriptor) {
  return { eventId, slot, key, kind, target: { ...target } };
}
