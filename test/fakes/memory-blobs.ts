import { type BlobName, splitBlob } from '../../protocols/blob.ts';
import { computeBlobName } from '../../protocols/blob-name.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { BlobMetadata, BlobPart, BlobStore, Blobs } from '../../roles/ports/store/blobs.ts';

/** In-memory blob store. */
export class MemoryBlobs implements BlobStore {
  readonly #blobs = new Map<BlobName, { readonly bytes: Uint8Array; readonly note: BlobMetadata }>();

  async put(name: BlobName, bytes: Uint8Array, note: BlobMetadata): Promise<void> {
    if (this.#blobs.get(name)?.note.eventId === note.eventId) return;
    this.#blobs.set(name, { bytes: Uint8Array.from(bytes), note });
  }

  async get(name: BlobName): Promise<Uint8Array | undefined> {
    return this.#blobs.get(name)?.bytes;
  }

  async getPart(name: BlobName, index: number): Promise<BlobPart | undefined> {
    const body = await this.get(name);
    const parts = body === undefined ? [] : splitBlob(body);
    return parts[index] && { bytes: parts[index], count: parts.length };
  }

  async notes(): Promise<readonly (readonly [name: BlobName, note: BlobMetadata])[]> {
    return [...this.#blobs].map(([name, { note }]) => [name, note]);
  }

  async remove(names: readonly BlobName[]): Promise<void> {
    for (const name of names) this.#blobs.delete(name);
  }

  erase(names: readonly BlobName[]): Promise<void> {
    return this.remove(names);
  }
}

/** Blobs of a node without peers. */
export function aloneWith(store: BlobStore): Blobs {
  return {
    keep: keeperOf(store).keep,
    get: async (name) => {
      const bytes = await store.get(name);
      if (bytes === undefined) throw new MeshError('blob-missing', { blob: name });
      return bytes;
    },
  };
}

/** Stores bodies in memory, for code that only writes them. */
export function keeperOf(store: BlobStore = new MemoryBlobs()): Pick<Blobs, 'keep'> {
  return {
    keep: async (bytes, eventId, kind) => {
      const name = computeBlobName(bytes);
      await store.put(name, bytes, { at: 0, bytes: bytes.length, eventId, ...(kind && { kind }) });
      return name;
    },
  };
}
