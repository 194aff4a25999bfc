import type { BlobKind, BlobName } from '#protocols/blob.ts';
import type { EventId } from '#protocols/ids.ts';

/** Metadata stored next to a blob. */
export interface BlobMetadata {
  /** Wall-clock milliseconds at which the blob arrived here. */
  readonly at: number;
  readonly bytes: number;
  /** The event that the blob belongs to. Of several, the last one that stored it, which also expires last. */
  readonly eventId: EventId;
  /** Default: `body`. */
  readonly kind?: BlobKind;
}

export interface BlobPart {
  readonly bytes: Uint8Array;
  readonly count: number;
}

/** Blobs on this disk. */
export interface BlobStore {
  /**
   * Resolves once the blob is synced. For an existing blob only the metadata is replaced.
   * @throws MeshError `disk-full`, `store-write-failed`.
   */
  put(name: BlobName, bytes: Uint8Array, note: BlobMetadata): Promise<void>;
  /** Returns undefined if the blob is not here or is incomplete. */
  get(name: BlobName): Promise<Uint8Array | undefined>;
  /** Reads one part, unverified, with the number of parts. Returns undefined if it is not here. */
  getPart(name: BlobName, index: number): Promise<BlobPart | undefined>;
  notes(): Promise<readonly (readonly [name: BlobName, note: BlobMetadata])[]>;
  remove(names: readonly BlobName[]): Promise<void>;
  /** Removes blobs, and resolves once no file of the store contains their bytes any more. Slower than `remove`. */
  erase(names: readonly BlobName[]): Promise<void>;
}

/** Stores bodies that are too large for a record. */
export interface Blobs {
  /**
   * Stores a body. Must be awaited before the record that names the body is written. @throws MeshError
   * `blob-too-large`.
   */
  keep(bytes: Uint8Array, eventId: EventId, kind?: BlobKind): Promise<BlobName>;
  /**
   * Returns a body from this disk, or fetches it from a peer and stores it. @throws MeshError `blob-missing` if no
   * reachable node has it.
   */
  get(name: BlobName, eventId: EventId, kind?: BlobKind): Promise<Uint8Array>;
}
