import { KeyedMutex } from '../../lib/keyed-mutex.ts';
import type { BlobName } from '../../protocols/blob.ts';
import { errorMessage } from '../../protocols/errors.ts';
import { type EventId, EventIdSchema, type PeerId } from '../../protocols/ids.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { BlobStore, Blobs } from '../ports/store/blobs.ts';
import type { Journal } from '../ports/store/journal.ts';
import type { Tables } from '../ports/store/tables.ts';
import { getRow, rangeRows } from '../replica/tables/rows.ts';

export interface BodyReplicatorParts {
  readonly journal: Pick<Journal, 'onCommit'>;
  readonly blobs: Pick<Blobs, 'get'>;
  readonly store: Pick<BlobStore, 'notes'>;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'after' | 'log' | 'monotonic'>;
}

/** A record may arrive through another node, before there is a connection to the node that has the body. */
const RETRY_DELAYS_MS = [1_000, 4_000, 15_000, 30_000, 60_000, 60_000];
/** Limits how long bodies delay the readiness of a starting node, because they may be lost already. */
export const BODY_WAIT_MS = 30_000;

/** Replicates the bodies of truncated events from other aggregators: this one may be about to replace them. */
export class BodyReplicator {
  readonly #parts: BodyReplicatorParts;
  /** Sequential, because a new node receives many at once, but for each origin, so that a stalled one delays no other. */
  readonly #queues = new KeyedMutex();
  #pending = 0;
  #firstCheckAt: number | undefined;
  #hasCaughtUp = false;

  constructor(parts: BodyReplicatorParts) {
    this.#parts = parts;
    parts.journal.onCommit((entries) => {
      for (const { decoded, own, position } of entries) {
        if (own || !decoded.ok || decoded.record.type !== 'event') continue;
        const { id, dataref } = decoded.record.event;
        if (dataref === undefined) continue;
        this.#pending++;
        this.#enqueue(position.origin, dataref, id, 0);
      }
    });
  }

  /** Fetches the bodies whose records arrived before this start. */
  async start(): Promise<void> {
    const { store, tables } = this.#parts;
    const rows = await rangeRows(tables, 'bodies');
    const stored = new Set(rows.length === 0 ? [] : (await store.notes()).map(([name]) => name));
    for (const [id, blob] of rows) {
      const origin = getRow(tables, 'ids', id)?.origin;
      if (origin === undefined || stored.has(blob)) continue;
      this.#pending++;
      this.#enqueue(origin, blob, EventIdSchema.parse(id), 0);
    }
  }

  /**
   * Whether the node may become ready, after which a rollout deletes the previous Pod with its disk (W8). Call it only
   * when the node has all records. It stays true, so that a later body never stops the webhooks.
   */
  isCaughtUp(): boolean {
    const now = this.#parts.runtime.monotonic();
    this.#firstCheckAt ??= now;
    this.#hasCaughtUp ||= this.#pending === 0 || now - this.#firstCheckAt >= BODY_WAIT_MS;
    return this.#hasCaughtUp;
  }

  /** Number of bodies that are still being fetched. */
  get pending(): number {
    return this.#pending;
  }

  #enqueue(origin: PeerId, blob: BlobName, eventId: EventId, failures: number): void {
    const { blobs, runtime } = this.#parts;
    void this.#queues.run(origin, async () => {
      try {
        await blobs.get(blob, eventId);
      } catch (error) {
        const delayMs = RETRY_DELAYS_MS[failures];
        const retry = () => this.#enqueue(origin, blob, eventId, failures + 1);
        if (delayMs !== undefined) return void runtime.after(delayMs, retry);
        // It can still be fetched on demand.
        runtime.log.warn(
          { eventId, blob, problem: errorMessage(error) },
          'cannot replicate the body of an event; it stays on the node that received it, and is fetched when needed',
        );
      }
      this.#pending--;
    });
  }
}
