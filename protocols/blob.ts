import * as z from 'zod';

/**
 * A body too large for a record is stored as a blob, named by its content (L2). The record has the name.
 */
export const BlobNameSchema = z
  .string()
  .regex(/^[0-9a-f]{64}$/, 'is not the name of a blob: sha256 in 64 hex digits')
  .brand<'BlobName'>();
export type BlobName = z.infer<typeof BlobNameSchema>;

/**
 * body: full body of a truncated event, removed together with the event · checkpoint: state that a session needs to
 * resume, removed once no open session refers to it
 */
const BLOB_KINDS = ['body', 'checkpoint'] as const;
export const BlobKindSchema = z.enum(BLOB_KINDS);
export type BlobKind = z.infer<typeof BlobKindSchema>;

/** Maximum size of a blob: the largest body that any source sends. */
export const MAX_BLOB_BYTES = 32 * 1024 * 1024;
/** Size of one part on the stream, and of one row on disk. */
export const BLOB_PART_BYTES = 256 * 1024;

/**
 * Frames on `/mindmesh/blob/1`. The requester names a blob; the other side sends its parts in order, or replies that it
 * does not have it.
 */
const WantBlobSchema = z.object({ type: z.literal('want'), name: BlobNameSchema });
/** Accompanied by one binary part. */
const BlobPartSchema = z.object({
  type: z.literal('part'),
  index: z.int().nonnegative(),
  count: z
    .int()
    .positive()
    .max(MAX_BLOB_BYTES / BLOB_PART_BYTES),
});
const NoBlobSchema = z.object({ type: z.literal('none') });

export const BlobFrameSchema = z.discriminatedUnion('type', [WantBlobSchema, BlobPartSchema, NoBlobSchema]);
export type BlobFrame = z.infer<typeof BlobFrameSchema>;

/** An empty body has one empty part. */
export function countParts(bytes: number): number {
  return Math.max(1, Math.ceil(bytes / BLOB_PART_BYTES));
}

export function splitBlob(bytes: Uint8Array): readonly Uint8Array[] {
  const count = countParts(bytes.length);
  return Array.from({ length: count }, (_, i) => bytes.subarray(i * BLOB_PART_BYTES, (i + 1) * BLOB_PART_BYTES));
}
