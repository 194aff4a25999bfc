import { createHash } from 'node:crypto';
import * as z from 'zod';
import { BlobKindSchema, BlobNameSchema } from './blob.ts';
import { errorMessage, MeshError } from './errors.ts';
import { EventIdSchema, PeerIdSchema } from './ids.ts';
import { LIMITS } from './names.ts';
import { decodeFrame, encodeFrame, type Frame } from './wire/frames.ts';

/**
 * A backup of one node: frames of `protocols/wire/frames.ts`, each preceded by its length (u32, big-endian). A file is
 * compressed with gzip, and may then be encrypted with age. The frames are the header, the key if it is included, the
 * other files, batches of records as nodes exchange them, log after log, totals of usage, the blobs, and the end with
 * the sha256 of all bytes before it.
 */
export const BACKUP_FORMAT = 1;

/** A node's files other than its store and key. Those that are secret, or useless without the key, need `needsKeys`. */
export const BACKUP_FILES = {
  'root-key': { what: 'root key', needsKeys: true },
  'issuing-key': { what: 'issuing key', needsKeys: true },
  credential: { what: 'credential', needsKeys: true },
  joined: { what: 'settings of `join`', needsKeys: true },
  'mesh-secret': { what: 'mesh.secret of `join`', needsKeys: true },
  'admin-token': { what: 'initial token', needsKeys: true },
  certificate: { what: 'dashboard certificate', needsKeys: true },
  revocations: { what: 'revocations', needsKeys: false },
  'known-revocations': { what: 'revocations', needsKeys: false },
  // Only their hashes.
  tokens: { what: 'named tokens', needsKeys: false },
} as const;
export type BackupFileKind = keyof typeof BACKUP_FILES;

/** `kind` is a string, because a newer version may have more kinds. */
const BackupFileRefSchema = z.object({ kind: z.string(), name: z.string() });
export type BackupFileRef = z.infer<typeof BackupFileRefSchema>;

/** Without `problem`, the file was omitted because it needs a backup with keys. */
const OmittedFileSchema = BackupFileRefSchema.extend({ problem: z.string().optional() });
export type OmittedFile = z.infer<typeof OmittedFileSchema>;

export interface BackupFile extends BackupFileRef {
  readonly bytes: Uint8Array;
}

export const BackupHeaderSchema = z.object({
  type: z.literal('backup'),
  format: z.int().positive(),
  /** Name, peer id and org of the node. */
  node: z.string(),
  peer: PeerIdSchema,
  org: z.string(),
  /** Version of mindmesh that created the backup. */
  version: z.string(),
  /** Wall-clock milliseconds. */
  madeAt: z.int().nonnegative(),
  logs: z.int().nonnegative(),
  records: z.int().nonnegative(),
  /** True if the backup includes the node's private key. */
  key: z.boolean(),
  /** The other files that it includes, and those that it omits. compat: 0.1.0 wrote neither list. */
  files: z.array(BackupFileRefSchema).optional(),
  leftOut: z.array(OmittedFileSchema).optional(),
});
export type BackupHeader = z.infer<typeof BackupHeaderSchema>;

/** The frame's binary part is the node's key file. */
export const BackupKeySchema = z.object({ type: z.literal('key') });
/** The frame's binary part is the file. */
export const BackupFileSchema = BackupFileRefSchema.extend({ type: z.literal('file') });
/** Part of a blob, `index` of `count`. */
export const BackupBlobSchema = z.object({
  type: z.literal('blob'),
  name: BlobNameSchema,
  /** Default: body. */
  kind: BlobKindSchema.optional(),
  eventId: EventIdSchema,
  at: z.int(),
  index: z.int().nonnegative(),
  count: z.int().positive(),
});
export type BackupBlob = z.infer<typeof BackupBlobSchema>;
/** The binary part is the checksum. It does not cover this frame, so the frame holds nothing else. */
const BackupEndSchema = z.strictObject({ type: z.literal('end') });

export const BackupQuerySchema = z.object({ key: z.enum(['true', 'false']).default('false') });

/** Serialises a backup, frame by frame. */
export class BackupWriter {
  readonly #checksum = createHash('sha256');

  /** @param frame as returned by `encodeFrame` */
  add(frame: Uint8Array): Uint8Array {
    const bytes = prefixLength(frame);
    this.#checksum.update(bytes);
    return bytes;
  }

  end(): Uint8Array {
    return prefixLength(encodeFrame({ type: 'end' }, [this.#checksum.digest()]));
  }
}

export interface BackupFrame extends Frame {
  readonly type: string;
  /** The encoded frame, without its length prefix. */
  readonly bytes: Uint8Array;
  /** The frame with its length prefix. */
  readonly raw: Uint8Array;
}

/**
 * Yields the frames of a backup, from the header to the end. The generator only completes if the checksum matches:
 * until then, nothing that was read can be trusted.
 * @param file name of the file, for errors
 * @throws MeshError `backup-damaged`, `backup-newer`
 */
export async function* readBackup(chunks: AsyncIterable<Uint8Array>, file: string): AsyncGenerator<BackupFrame> {
  const damageError = (problem: string, cause?: unknown) =>
    new MeshError('backup-damaged', { file, problem }, { cause });
  const checksum = createHash('sha256');
  let state: 'begin' | 'middle' | 'sealed' = 'begin';
  for await (const raw of splitFrames(chunks, damageError)) {
    if (state === 'sealed') throw damageError('there is data after its end frame');
    const frame = readFrame(raw, damageError);
    if (state === 'begin') checkHeader(frame, file, damageError);
    state = BackupEndSchema.safeParse(frame.header).success ? 'sealed' : 'middle';
    if (state === 'sealed') verifyChecksum(frame, checksum.digest(), damageError);
    else checksum.update(raw);
    yield frame;
  }
  if (state !== 'sealed') throw damageError('it is truncated: its end frame is missing');
}

type DamageErrorFactory = (problem: string, cause?: unknown) => MeshError;

const LENGTH_BYTES = 4;

function prefixLength(frame: Uint8Array): Uint8Array {
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32BE(frame.length);
  return Buffer.concat([length, frame]);
}

/** Yields frames with their length prefixes. */
async function* splitFrames(
  chunks: AsyncIterable<Uint8Array>,
  damageError: DamageErrorFactory,
): AsyncGenerator<Uint8Array> {
  let pending: Uint8Array[] = [];
  let bufferedBytes = 0;
  let neededBytes = LENGTH_BYTES;
  for await (const chunk of chunks) {
    pending.push(chunk);
    bufferedBytes += chunk.length;
    if (bufferedBytes < neededBytes) continue;
    let remaining = Buffer.concat(pending);
    for (
      neededBytes = findFrameEnd(remaining, damageError);
      remaining.length >= neededBytes;
      neededBytes = findFrameEnd(remaining, damageError)
    ) {
      yield remaining.subarray(0, neededBytes);
      remaining = remaining.subarray(neededBytes);
    }
    pending = [remaining];
    bufferedBytes = remaining.length;
  }
  if (bufferedBytes > 0) throw damageError('it is truncated in the middle of a frame');
}

/** Returns where the first frame ends, or how many bytes are needed to know. */
function findFrameEnd(bytes: Buffer, damageError: DamageErrorFactory): number {
  if (bytes.length < LENGTH_BYTES) return LENGTH_BYTES;
  const length = bytes.readUInt32BE();
  if (length === 0 || length > LIMITS.frameBytes) throw damageError('it is not a backup, or a frame length is invalid');
  return LENGTH_BYTES + length;
}

const TypeSchema = z.object({ type: z.string() });

function readFrame(raw: Uint8Array, damageError: DamageErrorFactory): BackupFrame {
  const bytes = raw.subarray(LENGTH_BYTES);
  try {
    const frame = decodeFrame(bytes, 'the backup');
    return { ...frame, type: TypeSchema.parse(frame.header).type, bytes, raw };
  } catch (error) {
    throw damageError(errorMessage(error), error);
  }
}

function verifyChecksum({ parts }: BackupFrame, checksum: Uint8Array, damageError: DamageErrorFactory): void {
  if (Buffer.compare(parts[0] ?? Buffer.alloc(0), checksum) !== 0) throw damageError('its checksum does not match');
}

function checkHeader({ header }: BackupFrame, file: string, damageError: DamageErrorFactory): void {
  const parsed = BackupHeaderSchema.safeParse(header);
  if (!parsed.success) throw damageError('it does not start with a backup header');
  const { format } = parsed.data;
  if (format > BACKUP_FORMAT) throw new MeshError('backup-newer', { file, found: format, known: BACKUP_FORMAT });
}
