import { type Attempt, findFirst } from '#lib/find-first.ts';
import { KeyedMutex } from '#lib/keyed-mutex.ts';
import { abortable } from '#lib/timeout.ts';
import { type BlobKind, type BlobName, MAX_BLOB_BYTES } from '#protocols/blob.ts';
import { computeBlobName } from '#protocols/blob-name.ts';
import { asMeshError, errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import type { EventId, PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import { timestamp } from '#protocols/time.ts';
import type { Link, LinkHandler, Mesh } from '../../ports/mesh/links.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { BlobMetadata, BlobStore, Blobs } from '../../ports/store/blobs.ts';
import { decodeBlobFrame, encodeNone, encodePart, encodeWant } from './blob-frames.ts';
import { BlobReader } from './blob-reader.ts';

export interface BlobSyncParts {
  readonly store: BlobStore;
  readonly mesh: Pick<Mesh, 'connected' | 'open' | 'serve'>;
  readonly runtime: Runtime;
  /**
   * Returns the nodes that wrote about an event. In a large mesh they may not be connected. Default: only connected
   * peers are asked.
   */
  readonly writersOf?: (eventId: EventId) => readonly PeerId[];
}

type BlobOwner = Pick<BlobMetadata, 'eventId' | 'kind'>;

/** Timeout for each part of a blob, in both directions. A timeout for the whole blob would fail on every slow link. */
export const PART_TIMEOUT_MS = 30_000;
/** When a peer has sent nothing for this long, the next one is asked as well. */
export const BLOB_PATIENCE_MS = 1_000;

/** Stores blobs, fetches missing ones from other nodes of the org when they are needed, and serves its own (L2). */
export class BlobSync implements Blobs {
  readonly #parts: BlobSyncParts;
  readonly #pulling = new Map<BlobName, Promise<Uint8Array>>();
  /** Several links may deliver the record that names a blob. */
  readonly #copying = new KeyedMutex();

  /** Starts serving the protocol immediately. */
  constructor(parts: BlobSyncParts) {
    this.#parts = parts;
    parts.mesh.serve(PROTOCOLS.blob, (link) => this.#createHandler(link));
  }

  async keep(bytes: Uint8Array, eventId: EventId, kind?: BlobKind): Promise<BlobName> {
    if (bytes.length > MAX_BLOB_BYTES) {
      throw new MeshError('blob-too-large', { bytes: bytes.length, limit: MAX_BLOB_BYTES });
    }
    const name = computeBlobName(bytes);
    await this.#store(name, bytes, { eventId, kind });
    return name;
  }

  async get(name: BlobName, eventId: EventId, kind?: BlobKind): Promise<Uint8Array> {
    const local = await this.#parts.store.get(name);
    if (local !== undefined) return local;
    const pulling =
      this.#pulling.get(name) ?? this.#pull(name, { eventId, kind }).finally(() => this.#pulling.delete(name));
    this.#pulling.set(name, pulling);
    return pulling;
  }

  /**
   * Stores a blob that a peer should have, from that peer or another connected one. Resolves to false if the peer has no
   * intact copy, and no other was found.
   * @throws if the transfer from that peer fails
   */
  copy(name: BlobName, eventId: EventId, holder: PeerId): Promise<boolean> {
    const { store, mesh } = this.#parts;
    return this.#copying.run(name, async () => {
      if ((await store.getPart(name, 0)) !== undefined) return true;
      const { body, errors } = await this.#download(name, [...new Set([holder, ...mesh.connected()])]);
      if (body !== undefined) await this.#store(name, body, { eventId });
      else if (errors.has(holder) && !hasCode(errors.get(holder), 'frame-malformed')) throw errors.get(holder);
      return body !== undefined;
    });
  }

  async #pull(name: BlobName, owner: BlobOwner): Promise<Uint8Array> {
    const { body } = await this.#download(name, this.#listSources(owner.eventId));
    if (body === undefined) throw new MeshError('blob-missing', { blob: name });
    await this.#store(name, body, owner);
    return body;
  }

  async #download(name: BlobName, sources: readonly PeerId[]) {
    const { runtime } = this.#parts;
    const errors = new Map<PeerId, unknown>();
    const body = await findFirst(runtime, BLOB_PATIENCE_MS, sources, (peer, attempt) =>
      this.#pullFrom(peer, name, attempt).catch((error: unknown) => {
        if (attempt.signal.aborted) return undefined;
        errors.set(peer, error);
        runtime.log.warn(
          { peer, blob: name, code: asMeshError(error).code, problem: errorMessage(error) },
          'cannot fetch a blob; trying the remaining peers',
        );
        return undefined;
      }),
    );
    return { body, errors };
  }

  /** Writers are the most likely to have the blob, but a connected peer is cheaper to ask than a distant one. */
  #listSources(eventId: EventId): readonly PeerId[] {
    const connected = this.#parts.mesh.connected();
    const writers = this.#parts.writersOf?.(eventId) ?? [];
    return [...new Set([...writers.filter((peer) => connected.includes(peer)), ...connected, ...writers])];
  }

  async #pullFrom(peer: PeerId, name: BlobName, { signal, onProgress }: Attempt): Promise<Uint8Array | undefined> {
    const reader = new BlobReader(name, peer);
    let cancel = () => {};
    const awaitPart = () => {
      cancel();
      cancel = this.#parts.runtime.after(PART_TIMEOUT_MS, () => link.close('transfer timed out'));
    };
    const link = await this.#parts.mesh.open(PROTOCOLS.blob, peer, {
      frame: (bytes) => {
        awaitPart();
        onProgress();
        reader.frame(bytes);
      },
      closed: () => reader.closed(),
    });
    awaitPart();
    try {
      signal.throwIfAborted();
      await link.send(encodeWant(name));
      return await abortable(reader.body, signal);
    } finally {
      cancel();
      link.close('transfer finished');
    }
  }

  #store(name: BlobName, bytes: Uint8Array, { eventId, kind }: BlobOwner): Promise<void> {
    const at = timestamp(this.#parts.runtime);
    return this.#parts.store.put(name, bytes, { at, bytes: bytes.length, eventId, ...(kind && { kind }) });
  }

  /** A link carries one request. */
  #createHandler(link: Link): LinkHandler {
    let isAnswered = false;
    return {
      frame: (bytes) => {
        const { frame } = decodeBlobFrame(bytes, link.peer);
        if (frame.type !== 'want' || isAnswered) {
          throw new MeshError('frame-malformed', { peer: link.peer, problem: 'a link carries only one request' });
        }
        isAnswered = true;
        void this.#send(link, frame.name);
      },
      closed: () => {},
    };
  }

  /** Never rejects. Holds one part at a time, because many peers may want a large blob at once. */
  async #send(link: Link, name: BlobName): Promise<void> {
    const { store, runtime } = this.#parts;
    try {
      for (let index = 0, count = 1; index < count; index++) {
        const part = await store.getPart(name, index);
        if (part === undefined) return await link.send(encodeNone());
        count = part.count;
        const cancel = runtime.after(PART_TIMEOUT_MS, () => link.close('transfer timed out'));
        await link.send(encodePart(part.bytes, index, count)).finally(cancel);
      }
    } catch (error) {
      link.close(errorMessage(error));
    }
  }
}
