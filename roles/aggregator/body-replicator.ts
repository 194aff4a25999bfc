import type { BlobName } from '../../protocols/blob.ts';
import { errorMessage } from '../../protocols/errors.ts';
import type { EventId } from '../../protocols/ids.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Blobs } from '../ports/store/blobs.ts';
import type { Journal } from '../ports/store/journal.ts';

export interface BodyReplicatorParts {
  readonly journal: Pick<Journal, 'onCommit'>;
  readonly blobs: Pick<Blobs, 'get'>;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
}

/** A record may arrive through another node, before there is a connection to the node that has the body. */
const RETRY_DELAYS_MS = [1_000, 4_000, 15_000, 30_000, 60_000, 60_000];

/** Replicates the bodies of truncated events from other aggregators: this one may be about to replace them. */
export class BodyReplicator {
  readonly #parts: BodyReplicatorParts;
  /** Sequential, because a new node receives many at once. */
  #queue = Promise.resolve();
  #pending = 0;

  constructor(parts: BodyReplicatorParts) {
    this.#parts = parts;
    parts.journal.onCommit((entries) => {
      for (const { decoded, own } of entries) {
        if (own || !decoded.ok || decoded.record.type !== 'event') continue;
        const { id, dataref } = decoded.record.event;
        if (dataref === undefined) continue;
        this.#pending++;
        this.#enqueue(dataref, id, 0);
      }
    });
  }

  /** Number of bodies that are still being fetched. */
  get pending(): number {
    return this.#pending;
  }

  #enqueue(blob: BlobName, eventId: EventId, failures: number): void {
    const { blobs, runtime } = this.#parts;
    this.#queue = this.#queue.then(async () => {
      try {
        await blobs.get(blob, eventId);
      } catch (error) {
        const delayMs = RETRY_DELAYS_MS[failures];
        if (delayMs !== undefined) return void runtime.after(delayMs, () => this.#enqueue(blob, eventId, failures + 1));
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
