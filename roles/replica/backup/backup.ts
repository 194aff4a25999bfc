import { sumBy } from '#lib/sum.ts';
import {
  BACKUP_FORMAT,
  type BackupFile,
  type BackupHeader,
  BackupWriter,
  type OmittedFile,
} from '#protocols/backup.ts';
import { comparePositions, logKey } from '#protocols/ids.ts';
import { LIMITS } from '#protocols/names.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import { encodeFrame } from '#protocols/wire/frames.ts';
import type { BlobStore } from '../../ports/store/blobs.ts';
import type { Disk } from '../../ports/store/disk.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { streamUsageTotals } from '../retention/record-usage-totals.ts';
import { encodeBatch, encodeFloor } from '../sync/frames.ts';
import { describeFloor } from '../tables/floor-credentials.ts';
import { streamBlobFrames } from './blobs.ts';

export interface BackupOptions {
  readonly about: Pick<BackupHeader, 'node' | 'peer' | 'org' | 'version' | 'madeAt'>;
  /** Content of the node's key file, if the backup should contain it. */
  readonly key?: Uint8Array;
  readonly files?: readonly BackupFile[];
  readonly leftOut?: readonly OmittedFile[];
}

export interface BackupParts {
  readonly disk: Disk;
  readonly tables: Tables;
  readonly blobs: Pick<BlobStore, 'notes' | 'get'>;
}

/**
 * Yields the bytes of a backup of everything that was synced at the time of the call: every log from its floor to its
 * head. Logs only grow, so these parts stay unchanged while the node keeps writing, and together they are a state
 * that the whole mesh could have (L4).
 */
export async function* streamBackup(
  { about, key, files = [], leftOut = [] }: BackupOptions,
  { disk, tables, blobs }: BackupParts,
): AsyncGenerator<Uint8Array> {
  const heads = sortHeads(await disk.heads());
  const records = sumLengths(heads) - sumLengths(await disk.floors());
  const header = {
    type: 'backup',
    format: BACKUP_FORMAT,
    ...about,
    logs: heads.length,
    records,
    key: key !== undefined,
    files: files.map(({ kind, name }) => ({ kind, name })),
    leftOut,
  };
  const writer = new BackupWriter();
  yield writer.add(encodeFrame(header));
  if (key !== undefined) yield writer.add(encodeFrame({ type: 'key' }, [key]));
  for (const { kind, name, bytes } of files) yield writer.add(encodeFrame({ type: 'file', kind, name }, [bytes]));
  for (const head of heads) {
    for await (const frame of streamLogFrames(head, { disk, tables })) yield writer.add(frame);
  }
  // After the logs, so that the totals cover records that retention has dropped in the meantime.
  for await (const totals of streamUsageTotals(tables)) yield writer.add(encodeFrame(totals));
  // Blobs go last: each was stored before the record that refers to it.
  for await (const frame of streamBlobFrames(blobs)) yield writer.add(frame);
  yield writer.end();
}

function sortHeads(heads: readonly SignedHead[]): SignedHead[] {
  return [...heads].sort((a, b) => comparePositions({ ...a, seq: 0 }, { ...b, seq: 0 }));
}

function sumLengths(heads: readonly SignedHead[]): number {
  return sumBy(heads, ({ length }) => length);
}

async function* streamLogFrames(
  head: SignedHead,
  { disk, tables }: Pick<BackupParts, 'disk' | 'tables'>,
): AsyncGenerator<Uint8Array> {
  for (let from = 0; from < head.length;) {
    // Stop at the head taken at the start. It is signed, so a batch can end there.
    const limits = { records: Math.min(LIMITS.groupRecords, head.length - from), bytes: LIMITS.groupBytes };
    const batch = await disk.read(head, from, limits);
    if (batch !== undefined) yield encodeBatch(batch);
    // Records below the floor were dropped, before the call or since (L5).
    const end = batch?.head ?? (await findFloor(head, disk));
    if (end === undefined || end.length <= from) return;
    if (batch === undefined) yield encodeFloor(describeFloor(end, tables));
    from = end.length;
  }
}

async function findFloor(log: SignedHead, disk: Disk): Promise<SignedHead | undefined> {
  return (await disk.floors()).find((floor) => logKey(floor) === logKey(log));
}
