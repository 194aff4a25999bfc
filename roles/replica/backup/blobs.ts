import { type BackupBlob, BackupBlobSchema } from '#protocols/backup.ts';
import { type BlobName, splitBlob } from '#protocols/blob.ts';
import { computeBlobName } from '#protocols/blob-name.ts';
import { MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { encodeFrame, type Frame } from '#protocols/wire/frames.ts';
import { describeZodError } from '#protocols/zod-error.ts';
import type { BlobMetadata, BlobStore } from '../../ports/store/blobs.ts';

/** A complete blob from a backup. */
export interface BlobPiece {
  readonly type: 'blob';
  readonly name: BlobName;
  readonly bytes: Uint8Array;
  readonly note: BlobMetadata;
}

/** Yields all current blobs, part by part. Skips a blob that is deleted in the meantime. */
export async function* streamBlobFrames(blobs: Pick<BlobStore, 'notes' | 'get'>): AsyncGenerator<Uint8Array> {
  for (const [name, { at, eventId, kind }] of await blobs.notes()) {
    const bytes = await blobs.get(name);
    const parts = bytes === undefined ? [] : splitBlob(bytes);
    for (const [index, part] of parts.entries()) {
      const fields = { name, eventId, at, ...(kind && { kind }) };
      const header: BackupBlob = { type: 'blob', ...fields, index, count: parts.length };
      yield encodeFrame(header, [part]);
    }
  }
}

/** Assembles blobs from their parts, which arrive in order. */
export class BlobAssembler {
  readonly #from: PeerId;
  #parts: Uint8Array[] = [];

  /** @param from the node that made the backup */
  constructor(from: PeerId) {
    this.#from = from;
  }

  /** Returns the blob if this is its last part. @throws MeshError `frame-malformed` if the part does not fit. */
  add({ header, parts }: Frame): BlobPiece | undefined {
    const parsed = BackupBlobSchema.safeParse(header);
    if (!parsed.success) throw this.#malformed(describeZodError(parsed.error));
    const { name, eventId, kind, at, index, count } = parsed.data;
    if (parts.length !== 1 || index !== this.#parts.length) throw this.#malformed(`a part of blob ${name} is missing`);
    // Copied, because the part is a view of a buffer that the next read overwrites.
    this.#parts.push(...parts.map((part) => Buffer.from(part)));
    if (index + 1 < count) return undefined;
    const bytes = Buffer.concat(this.#parts);
    this.#parts = [];
    if (computeBlobName(bytes) !== name) throw this.#malformed(`the parts of blob ${name} do not match its name`);
    return { type: 'blob', name, bytes, note: { at, bytes: bytes.length, eventId, ...(kind && { kind }) } };
  }

  #malformed(problem: string): MeshError {
    return new MeshError('frame-malformed', { peer: this.#from, problem });
  }
}
