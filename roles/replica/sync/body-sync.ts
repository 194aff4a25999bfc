import type { BlobName } from '#protocols/blob.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { EventId, PeerId } from '#protocols/ids.ts';
import { decodeRecord } from '#protocols/records/record.ts';
import { type QueueRuntime, WorkQueue } from '../../background/work-queue.ts';
import type { BlobSync } from './blob-sync.ts';

export interface BodySyncParts {
  readonly blobs: Pick<BlobSync, 'copy' | 'get'>;
  readonly runtime: QueueRuntime;
}

interface Body {
  readonly name: BlobName;
  readonly eventId: EventId;
}

/** Searching for this field is much cheaper than decoding every record. */
const BODY_FIELD = Buffer.from('"dataref"');
/** A node with the body may not be connected yet. */
const RETRY_DELAYS_MS = [1_000, 4_000, 15_000, 30_000, 60_000, 60_000];

/**
 * Copies the bodies of truncated events ahead of their records. Every wait for a record then covers its body too: that
 * of `ack: peer` (I1), of a shutdown, and of a starting node (W8).
 */
export class BodySync {
  readonly #parts: BodySyncParts;
  readonly #searches: WorkQueue;
  readonly #pending = new Set<BlobName>();

  constructor(parts: BodySyncParts) {
    this.#parts = parts;
    this.#searches = new WorkQueue('cannot copy the body of an event', parts.runtime);
  }

  /** Number of bodies that are still being fetched. */
  get pending(): number {
    return this.#pending.size;
  }

  /**
   * Resolves once the bodies that the records name are synced here. Returns undefined if they name none. Rejects if the
   * transfer from the sender of the records fails.
   */
  copyFor(records: readonly Uint8Array[], sender: PeerId): Promise<void> | undefined {
    const bodies = records.flatMap(findBody);
    return bodies.length === 0 ? undefined : this.#copyAll(bodies, sender);
  }

  /** Sequential, so that one body at a time is in memory. */
  async #copyAll(bodies: readonly Body[], sender: PeerId): Promise<void> {
    for (const body of bodies) {
      this.#pending.add(body.name);
      const copying = this.#parts.blobs.copy(body.name, body.eventId, sender);
      if (!(await copying.finally(() => this.#pending.delete(body.name)))) this.#search(body);
    }
  }

  /**
   * Keeps looking for a body that the sender lacks. It may be lost, so it delays no record.
   * compat: 0.3.0 stores records without their bodies.
   */
  #search({ name, eventId }: Body): void {
    const { blobs, runtime } = this.#parts;
    const [delayMs, ...delays] = RETRY_DELAYS_MS;
    const attempt = async () => {
      try {
        await blobs.get(name, eventId);
      } catch (error) {
        if (delays.length > 0) return delays.shift();
        runtime.log.warn(
          { eventId, blob: name, problem: errorMessage(error) },
          'no reachable node has the body of an event; it is requested again when needed',
        );
      }
      this.#pending.delete(name);
      return undefined;
    };
    this.#pending.add(name);
    this.#searches.schedule(name, attempt, { delayMs });
  }
}

function findBody(bytes: Uint8Array): Body[] {
  if (!Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).includes(BODY_FIELD)) return [];
  const decoded = decodeRecord(bytes);
  if (!decoded.ok) return [];
  const record = decoded.record.type === 'kept' ? decoded.record.record : decoded.record;
  if (record.type !== 'event' || record.event.dataref === undefined) return [];
  return [{ name: record.event.dataref, eventId: record.event.id }];
}
