import { errorMessage, hasCode } from '#protocols/errors.ts';
import { type EventId, EventIdSchema } from '#protocols/ids.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Tables } from '../../ports/store/tables.ts';
import type { AppliedSets } from '../definitions/applied-sets.ts';
import type { Replica } from '../replica.ts';
import { type ClosedParts, isBelowFloor } from '../tables/closed.ts';
import { remove } from '../tables/projection.ts';
import { listRecordPositions } from '../tables/record-positions.ts';
import { eachRow, type Row } from '../tables/rows.ts';
import type { MeshState } from './holds.ts';

export interface SetRetentionParts {
  readonly definitions: Pick<AppliedSets, 'current' | 'newest' | 'counts' | 'copy' | 'forget'>;
  readonly replica: Pick<Replica, 'note' | 'read'>;
  readonly floors: ClosedParts['replica'];
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'monotonic' | 'log'>;
  readonly mesh?: Pick<MeshState, 'roster'>;
}

/**
 * Keeps applied sets beyond the retention (L10, T12). A node writes each set that it needs again, from its tables, when
 * the newest record of that set is half as old as the retention. So a set holds back no floor, needs neither its writer
 * nor an orchestrator, and is always young enough for nodes that cannot read it. Other sets expire with their records.
 */
export class SetRetention {
  readonly #renewMs: number;
  readonly #parts: SetRetentionParts;
  /** When this node last copied each set, in monotonic milliseconds. */
  readonly #copiedAt = new Map<string, number>();

  constructor({ keepMs }: { readonly keepMs: number }, parts: SetRetentionParts) {
    this.#renewMs = keepMs / 2;
    this.#parts = parts;
  }

  /** @param letters events that stay for their dead letters */
  async sweep(letters: ReadonlySet<string>): Promise<void> {
    const { definitions, replica, tables, mesh } = this.#parts;
    const reported = new Set(mesh?.roster.members().map(({ presence }) => presence.definitions?.running?.id));
    let named: ReadonlySet<string> | undefined;
    for await (const [id, row] of eachRow(tables, 'definition_sets')) {
      const isCut = isBelowFloor(row, { replica: this.#parts.floors });
      if (!isCut && !this.#isOld(row)) continue;
      const isInEffect = id === definitions.newest()?.id || id === definitions.current()?.stamp.id;
      if (!isInEffect && definitions.counts(id)) named ??= await this.#listNamedSets(letters);
      if (isInEffect || (definitions.counts(id) && named?.has(id))) await this.#copy(id);
      // This node may opt in later, and have a shorter retention than those that copy the set.
      else if (isCut && !reported.has(id)) {
        await replica.note([remove('definition_sets', id), remove('definition_files', id)]);
        definitions.forget(id);
        this.#copiedAt.delete(id);
      }
    }
  }

  /** Any node can write a copy with a date in the future, which must not keep the others from writing theirs. */
  #isOld({ at }: Row<'definition_sets'>): boolean {
    return Math.abs(this.#parts.runtime.wall() - at) >= this.#renewMs;
  }

  /** A copy with a later date hides this node's own copies in the row, so the node remembers them. */
  async #copy(id: string): Promise<void> {
    const now = this.#parts.runtime.monotonic();
    if (now - (this.#copiedAt.get(id) ?? Number.NEGATIVE_INFINITY) < this.#renewMs) return;
    try {
      await this.#parts.definitions.copy(id);
    } catch (error) {
      // This node's card is part of the record. Other nodes may succeed, and the sweep must continue.
      if (!hasCode(error, 'record-too-large')) throw error;
      this.#parts.runtime.log.warn(
        { id, problem: errorMessage(error) },
        'cannot copy an applied set; apply a smaller one',
      );
    }
    this.#copiedAt.set(id, now);
  }

  /** Returns the ids of the sets with which events were distributed that may still get work. */
  async #listNamedSets(letters: ReadonlySet<string>): Promise<ReadonlySet<string>> {
    const { replica, tables } = this.#parts;
    const named = new Set<string>();
    const add = async (eventId: EventId) => {
      for (const position of listRecordPositions(eventId, tables, { types: ['distribution', 'retried'] })) {
        const read = await replica.read(position);
        const stamp =
          read?.ok && read.record.type !== 'card' && 'definitions' in read.record && read.record.definitions;
        if (stamp) named.add(stamp.id);
      }
    };
    for await (const [eventId] of eachRow(tables, 'open')) await add(EventIdSchema.parse(eventId));
    for (const eventId of letters) await add(EventIdSchema.parse(eventId));
    return named;
  }
}
