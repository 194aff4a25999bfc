import { readBackup } from '../../protocols/backup.ts';
import { streamBackup } from '../../roles/replica/backup/backup.ts';
import { type LogPiece, restoreAll } from '../../roles/replica/backup/restore.ts';
import { decodeLogFrame } from '../../roles/replica/sync/frames.ts';
import { peerNamed } from './cards.ts';
import { fakeIdentity } from './fake-identity.ts';
import { MemoryBlobs } from './memory-blobs.ts';
import { MemoryDisk } from './memory-disk.ts';

export const { verify } = fakeIdentity(peerNamed('a'));

export const about = { node: 'a', peer: peerNamed('a'), org: 'acme', version: '1', madeAt: 1 };

export async function* piecesOf(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<LogPiece> {
  for await (const frame of readBackup(bytes, 'b')) {
    if (frame.type !== 'batch' && frame.type !== 'floor') continue;
    const message = decodeLogFrame(frame.bytes, about.peer);
    if (message.type === 'batch' || message.type === 'floor') yield message;
  }
}

export async function restored(disk: MemoryDisk): Promise<MemoryDisk> {
  const copy = new MemoryDisk();
  await restoreAll(piecesOf(streamBackup({ about }, { disk, tables: disk, blobs: new MemoryBlobs() })), about.peer, {
    disk: copy,
    tables: copy,
    blobs: new MemoryBlobs(),
    verify,
  });
  return copy;
}
