import * as z from 'zod';
import {
  type BackupFile,
  BackupFileSchema,
  type BackupFrame,
  type BackupHeader,
  BackupHeaderSchema,
  readBackup,
} from '#protocols/backup.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { UsageTotalsRecordSchema } from '#protocols/records/agent-records.ts';
import { BlobAssembler } from '#roles/replica/backup/blobs.ts';
import { type BackupPiece, type RestoreStats, restoreAll } from '#roles/replica/backup/restore.ts';
import { decodeLogFrame } from '#roles/replica/sync/frames.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';
import type { DecryptionKeys } from '../../adapters/backup/age.ts';
import { prepareEmptyDirectory } from '../../adapters/backup/empty-directory.ts';
import { readBackupFile } from '../../adapters/backup/read-backup-file.ts';
import { createVerifier } from '../../adapters/mesh/ed25519.ts';
import { createLog } from '../../adapters/runtime/log.ts';
import { createRuntime } from '../../adapters/runtime/runtime.ts';
import { openStore } from '../../adapters/store/level.ts';
import type { NodePaths } from '../../node/config/node-paths.ts';
import { STORE_DIR } from '../../node/core.ts';
import { FileRestorer, type RestoredFile } from './restore-files.ts';

export interface RestoreOptions {
  /** Path of the backup, or `-` for standard input. */
  readonly file: string;
  readonly dataDir: string;
  /** Where to write the keys and the other files. Absent: only the store is restored. */
  readonly paths?: NodePaths;
  readonly unlock?: DecryptionKeys;
  readonly signal: AbortSignal;
  /** Called after each batch. */
  readonly onProgress: (done: number, header: BackupHeader) => void;
}

export interface RestoreReport extends Omit<BackupHeader, 'type' | 'format' | 'files'> {
  readonly dataDir: string;
  /** Where the key was written. */
  readonly keyFile?: string;
  /** compat: 0.1.0 did not list files in its backups. */
  readonly files?: readonly RestoredFile[];
}

/**
 * Creates a data directory from a backup, all or nothing.
 * @throws MeshError `data-dir-not-empty`, `backup-damaged`, `backup-encrypted`, `backup-newer`, `file-unusable`,
 * `file-exists` for another key, `interrupted`, and errors of opening a store
 */
export async function restoreBackup(options: RestoreOptions): Promise<RestoreReport> {
  const { dataDir, paths } = options;
  const folder = await prepareEmptyDirectory(dataDir);
  const restorer = paths && new FileRestorer(paths);
  try {
    const { header, key, files } = await extractBackup(folder.part(STORE_DIR), options);
    if (key) await restorer?.restoreKey(key);
    const restored: RestoredFile[] = [];
    if (restorer) for (const file of files) restored.push(await restorer.restoreFile(file));
    await folder.commit(STORE_DIR);
    const { type: _type, format: _format, files: listed, ...metadata } = header;
    return {
      ...metadata,
      dataDir,
      keyFile: key && paths?.keyFile,
      files: listed && restored,
    };
  } catch (error) {
    await restorer?.undo();
    await folder.rollback();
    throw options.signal.aborted ? new MeshError('interrupted', { what: 'the restore' }, { cause: error }) : error;
  }
}

interface BackupContents {
  readonly header: BackupHeader;
  readonly key?: Uint8Array;
  readonly files: readonly BackupFile[];
}

async function extractBackup(dir: string, options: RestoreOptions): Promise<BackupContents> {
  const { file } = options;
  const frames = readBackup(readBackupFile(file, options.unlock), file);
  const first = await frames.next();
  const header = BackupHeaderSchema.parse(first.value?.header);
  const keys: Uint8Array[] = [];
  const files: BackupFile[] = [];
  const pieces = async function* (): AsyncGenerator<BackupPiece> {
    const blobs = new BlobAssembler(header.peer);
    let done = 0;
    for await (const frame of frames) {
      options.signal.throwIfAborted();
      if (frame.type === 'key' && frame.parts[0]) keys.push(Buffer.from(frame.parts[0]));
      if (frame.type === 'file') files.push(parseBackupFile(frame, file));
      const piece = decodePiece(frame, blobs, header);
      if (piece === undefined) continue;
      yield piece;
      done += piece.type === 'batch' ? piece.batch.records.length : 0;
      options.onProgress(done, header);
    }
  };
  const restored = await populateStore(dir, pieces(), { header, file });
  return { header: { ...header, ...restored }, files, key: keys[0] };
}

function parseBackupFile({ header, parts: [bytes] }: BackupFrame, file: string): BackupFile {
  const { data } = BackupFileSchema.safeParse(header);
  if (data && bytes) return { kind: data.kind, name: data.name, bytes: Buffer.from(bytes) };
  throw new MeshError('backup-damaged', { file, problem: 'a file in it is malformed' });
}

/** Returns undefined for a frame that has no piece, or only a part of one. */
function decodePiece(frame: BackupFrame, blobs: BlobAssembler, { peer }: BackupHeader): BackupPiece | undefined {
  if (frame.type === 'blob') return blobs.add(frame);
  if (frame.type === 'usage-totals') return UsageTotalsRecordSchema.parse(frame.header);
  if (frame.type !== 'batch' && frame.type !== 'floor') return undefined;
  const message = decodeLogFrame(frame.bytes, peer);
  return message.type === 'batch' || message.type === 'floor' ? message : undefined;
}

async function populateStore(
  dir: string,
  pieces: AsyncIterable<BackupPiece>,
  { header, file }: { readonly header: BackupHeader; readonly file: string },
): Promise<RestoreStats> {
  const store = await openStore(
    { dir },
    { runtime: createRuntime(createLog({ level: 'warn' }, { redact: maskSecrets })) },
  );
  try {
    const { disk, tables, blobs } = store;
    return await restoreAll(pieces, header.peer, { disk, tables, blobs, verify: createVerifier() });
  } catch (error) {
    throw toDamageError(error, file);
  } finally {
    await store.close();
  }
}

const DAMAGE_CODES = new Set(['frame-malformed', 'version-unknown', 'record-too-large', 'chain-broken', 'head-forged']);

/** Maps errors that would count against a peer to `backup-damaged`. */
function toDamageError(error: unknown, file: string): unknown {
  const isDamage = error instanceof z.ZodError || (error instanceof MeshError && DAMAGE_CODES.has(error.code));
  if (!isDamage) return error;
  return new MeshError('backup-damaged', { file, problem: errorMessage(error) }, { cause: error });
}
