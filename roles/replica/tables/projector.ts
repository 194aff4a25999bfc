import { errorMessage } from '#protocols/errors.ts';
import type { LogId, PeerId, Position } from '#protocols/ids.ts';
import type { DecodedRecord } from '#protocols/records/record.ts';
import { type TableOp, tableKey } from '../../ports/store/tables.ts';
import type { Draft } from './draft.ts';
import { type Projection, type ProjectionEntry, put } from './projection.ts';
import type { Row } from './rows.ts';

export interface ProjectorOptions {
  readonly self: PeerId;
  readonly projections: readonly Projection[];
  /** Called when a projection throws. That is a bug, but it must not stop the log on every node at once. */
  onFault(fault: { readonly projection: string; readonly position: Position; readonly problem: string }): void;
}

/** Applies the projections to records that become part of a draft. */
export class Projector {
  readonly #options: ProjectorOptions;
  readonly #byType = new Map<string, readonly Projection[]>();

  constructor(options: ProjectorOptions) {
    this.#options = options;
  }

  get projections(): readonly Projection[] {
    return this.#options.projections;
  }

  /** @param seen how many records of this log each projection has processed. Absent: none. */
  project(position: Position, decoded: DecodedRecord, draft: Draft, seen?: Row<'positions'>): void {
    const { self } = this.#options;
    const isNew = ({ name }: Projection) => seen === undefined || (seen[name] ?? 0) <= position.seq;
    this.#apply({ position, decoded, mine: position.origin === self }, draft, isNew);
    if (!decoded.ok || decoded.record.type !== 'kept') return;
    const { of, record, isCurrent } = decoded.record;
    const copy: ProjectionEntry = {
      position: of,
      decoded: { ok: true, record },
      mine: of.origin === self,
      isCopy: true,
    };
    const isIgnored = ({ ignoresCopies }: Projection) => (ignoresCopies === 'outdated' ? !isCurrent : ignoresCopies);
    this.#apply(copy, draft, (projection) => isNew(projection) && !isIgnored(projection));
  }

  #apply(entry: ProjectionEntry, draft: Draft, isWanted: (projection: Projection) => boolean): void {
    const { position, decoded } = entry;
    for (const projection of this.#selectProjections(decoded.ok ? decoded.record.type : '')) {
      if (!isWanted(projection)) continue;
      try {
        draft.apply(projection.project(entry, draft));
      } catch (error) {
        this.#options.onFault({ projection: projection.name, position, problem: errorMessage(error) });
      }
    }
  }

  /**
   * Returns the row that marks `length` records of the log as processed by every projection. Must be written in the
   * same batch as their rows (L9).
   */
  markProjected(log: LogId, length: number, seen: Row<'positions'> = {}): TableOp {
    const row: Row<'positions'> = {};
    for (const { name } of this.#options.projections) row[name] = Math.max(length, seen[name] ?? 0);
    return put('positions', tableKey(log.origin, log.epoch), row);
  }

  #selectProjections(type: string): readonly Projection[] {
    return this.#byType.getOrInsertComputed(type, () =>
      this.#options.projections.filter(({ project }) => project.types?.includes(type) ?? true),
    );
  }
}
