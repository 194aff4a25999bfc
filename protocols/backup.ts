import { createHash } from 'node:crypto';
import * as z from 'zod';
import { BlobKindSchema, BlobNameSchema } from './blob.ts';
import { MeshError, messageOf } from './errors.ts';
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

/** The files of a node beside its store and its key. Those that are secret, or useless without the key, need keys. */
export const BACKUP_FILES = {
  'root-key': { what: 'root key', needsKeys: true },
  'issuing-key': { what: 'issuing key', needsKeys: true },
  credential: { what: 'credential', needsKeys: true },
  joined: { what: 'settings of `join`', needsKeys: true },
  'mesh-secret': { what: 'mesh.secret of `join`', needsKeys: true },
  'admin-token': { what: 'first token', needsKeys: true },
  certificate: { what: 'certificate of the dashboard', needsKeys: true },
  revocations: { what: 'revocations', needsKeys: false },
  'known-revocations': { what: 'revocations', needsKeys: false },
  // Only their hashes.
  tokens: { what: 'named tokens', needsKeys: false },
} as const;
export type BackupFileKind = keyof typeof BACKUP_FILES;

/** A later build may have more kinds. */
const FileInBackupSchema = z.object({ kind: z.string(), name: z.string() });
export type FileInBackup = z.infer<typeof FileInBackupSchema>;

/** Without a problem, it is a file that needs a backup with keys. */
const LeftOutSchema = FileInBackupSchema.extend({ problem: z.string().optional() });
export type LeftOut = z.infer<typeof LeftOutSchema>;

export interface BackupFile extends FileInBackup {
  readonly bytes: Uint8Array;
}

export const BackupHeaderSchema = z.object({
  type: z.literal('backup'),
  format: z.int().positive(),
  /** Name, peer id and org of the node. */
  node: z.string(),
  peer: PeerIdSchema,
  org: z.string(),
  /** Version of the build that made the backup. */
  version: z.string(),
  /** Wall-clock milliseconds. */
  madeAt: z.int().nonnegative(),
  logs: z.int().nonnegative(),
  records: z.int().nonnegative(),
  /** True if the backup includes the node's private key. */
  key: z.boolean(),
  /** The other files that it includes, and those of the node that it lacks. Older builds include none, and skip them. */
  files: z.array(FileInBackupSchema).optional(),
  leftOut: z.array(LeftOutSchema).optional(),
});
export type BackupHeader = z.infer<typeof BackupHeaderSchema>;

/** Part: the bytes of the node's key file. */
export const BackupKeySchema = z.object({ type: z.literal('key') });
/** Part: the bytes of the file. */
export const BackupFileSchema = FileInBackupSchema.extend({ type: z.literal('file') });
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
/** Part: the sum. It does not cover this frame, so the frame holds nothing else. */
const BackupEndSchema = z.strictObject({ type: z.literal('end') });

export const BackupQuerySchema = z.object({ key: z.enum(['true', 'false']).default('false') });

/** Makes the bytes of a backup, frame by frame. */
export class BackupWriter {
  readonly #sum = createHash('sha256');

  /** @param frame as `encodeFrame` makes it */
  add(frame: Uint8Array): Uint8Array {
    const bytes = prefixed(frame);
    this.#sum.update(bytes);
    return bytes;
  }

  end(): Uint8Array {
    return prefixed(encodeFrame({ type: 'end' }, [this.#sum.digest()]));
  }
}

export interface BackupFrame extends Frame {
  readonly type: string;
  /** The frame as it was encoded, without its length. */
  readonly bytes: Uint8Array;
  /** The frame as it is in the backup. */
  readonly raw: Uint8Array;
}

/**
 * Yields the frames of a backup, from the header to the end. The generator only completes if the sum is right: until
 * then, nothing that was read can be trusted.
 * @param file name of the file, for errors
 * @throws MeshError `backup-damaged`, `backup-newer`
 */
export async function* readBackup(chunks: AsyncIterable<Uint8Array>, file: string): AsyncGenerator<BackupFrame> {
  const damaged = (problem: string, cause?: unknown) => new MeshError('backup-damaged', { file, problem }, { cause });
  const sum = createHash('sha256');
  let state: 'begin' | 'middle' | 'sealed' = 'begin';
  for await (const raw of splitFrames(chunks, damaged)) {
    if (state === 'sealed') throw damaged('something follows its end');
    const frame = readFrame(raw, damaged);
    if (state === 'begin') checkHeader(frame, file, damaged);
    state = BackupEndSchema.safeParse(frame.header).success ? 'sealed' : 'middle';
    if (state === 'sealed') checkSum(frame, sum.digest(), damaged);
    else sum.update(raw);
    yield frame;
  }
  if (state !== 'sealed') throw damaged('it is cut: its end is missing');
}

type Damaged = (problem: string, cause?: unknown) => MeshError;

const LENGTH_BYTES = 4;

function prefixed(frame: Uint8Array): Uint8Array {
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32BE(frame.length);
  return Buffer.concat([length, frame]);
}

/** Yields frames with their lengths. */
async function* splitFrames(chunks: AsyncIterable<Uint8Array>, damaged: Damaged): AsyncGenerator<Uint8Array> {
  let waiting: Uint8Array[] = [];
  let have = 0;
  let wanted = LENGTH_BYTES;
  for await (const chunk of chunks) {
    waiting.push(chunk);
    have += chunk.length;
    if (have < wanted) continue;
    let rest = Buffer.concat(waiting);
    for (wanted = endOf(rest, damaged); rest.length >= wanted; wanted = endOf(rest, damaged)) {
      yield rest.subarray(0, wanted);
      rest = rest.subarray(wanted);
    }
    waiting = [rest];
    have = rest.length;
  }
  if (have > 0) throw damaged('it is cut in the middle of a frame');
}

/** Returns where the first frame ends, or how many bytes are needed to tell. */
function endOf(bytes: Buffer, damaged: Damaged): number {
  if (bytes.length < LENGTH_BYTES) return LENGTH_BYTES;
  const length = bytes.readUInt32BE();
  if (length === 0 || length > LIMITS.frameBytes) throw damaged('it is no backup, or a length in it is wrong');
  return LENGTH_BYTES + length;
}

const TypeSchema = z.object({ type: z.string() });

function readFrame(raw: Uint8Array, damaged: Damaged): BackupFrame {
  const bytes = raw.subarray(LENGTH_BYTES);
  try {
    const frame = decodeFrame(bytes, 'the backup');
    return { ...frame, type: TypeSchema.parse(frame.header).type, bytes, raw };
  } catch (error) {
    throw damaged(messageOf(error), error);
  }
}

function checkSum({ parts }: BackupFrame, sum: Uint8Array, damaged: Damaged): void {
  if (Buffer.compare(parts[0] ?? Buffer.alloc(0), sum) !== 0) throw damaged('its sum is wrong');
}

function checkHeader({ header }: BackupFrame, file: string, damaged: Damaged): void {
  const parsed = BackupHeaderSchema.safeParse(header);
  if (!parsed.success) throw damaged('it does not begin as a backup does');
  const { format } = parsed.data;
  if (format > BACKUP_FORMAT) throw new MeshError('backup-newer', { file, found: format, known: BACKUP_FORMAT });
}
