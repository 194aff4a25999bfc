import { type LogId, logKey, type PeerId } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import type { Meter, Runtime } from '../../ports/runtime.ts';
import { type TableOp, type Tables, tableKey } from '../../ports/store/tables.ts';
import { put } from '../tables/projection.ts';
import { getRow } from '../tables/rows.ts';
import type { Heads } from './heads.ts';

export interface QuarantineParts {
  readonly heads: Heads;
  readonly runtime: Pick<Runtime, 'wall' | 'log'>;
  readonly meter: Meter;
  /** Writes table rows. */
  readonly note: (ops: readonly TableOp[]) => Promise<void>;
  /** Renounces a log if it belongs to this node. */
  readonly renounce: (log: LogId) => void;
}

/** Stops following a log once two of its signed heads disagree, also after a restart (L2). */
export class Quarantine {
  readonly #parts: QuarantineParts;

  constructor(parts: QuarantineParts) {
    this.#parts = parts;
  }

  /** Marks the logs that an earlier boot quarantined, and returns them. */
  load(tables: Tables): readonly LogId[] {
    const states = this.#parts.heads
      .all()
      .filter(({ log }) => getRow(tables, 'quarantine', quarantineKey(log)) !== undefined);
    for (const state of states) state.quarantined = true;
    return states.map(({ log }) => log);
  }

  /** @param theirs the head that contradicts our chain */
  async add(theirs: SignedHead, from: PeerId): Promise<void> {
    const { heads, meter, runtime, note, renounce } = this.#parts;
    const state = heads.open(theirs);
    if (state.quarantined) return;
    state.quarantined = true;
    const { length } = theirs;
    meter.count('mindmesh_log_forks_total');
    runtime.log.error(
      { log: logKey(theirs), length, from },
      'log quarantined: it exists in two conflicting versions; check whether two nodes use the same key',
    );
    renounce(theirs);
    const row = { at: runtime.wall(), length, ours: toHex(state.pending.hash), theirs: toHex(theirs.hash), from };
    await note([put('quarantine', quarantineKey(theirs), row)]);
  }
}

function quarantineKey({ origin, epoch }: LogId): string {
  return tableKey(origin, epoch);
}

function toHex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
