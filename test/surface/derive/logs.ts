import { MIGRATIONS, SCHEMA } from '../../../daemon/adapters/store/migrations.ts';
import { SUBLEVELS } from '../../../daemon/adapters/store/tables.ts';
import { BACKUP_FORMAT } from '../../../protocols/backup.ts';
import { parseEpoch, parsePeerId } from '../../../protocols/ids.ts';
import { chainHash, genesisHash, headBytes } from '../../../protocols/records/log-chain.ts';
import { encodeFrame } from '../../../protocols/wire/frames.ts';
import type { Area } from '../area.ts';

const LOG = {
  origin: parsePeerId('12D3KooWDpJ7As7BWAwRMfu1VU2WCqNjvq387JEYKDBj4kx6nXTN'),
  epoch: parseEpoch('01KAKZ8S8RJ9M0V8R3G2N7Q4XW'),
};

/** The meaning of bytes on disk and on the wire: hashes of an example, which every node must reproduce. */
export function logsArea(): Area {
  const genesis = genesisHash(LOG);
  const hash = chainHash(genesis, [Buffer.from('{"v":1}'), Buffer.from('{"v":1,"at":2}')]);
  const { segments, floors, blobs, blobNotes, meta } = SUBLEVELS;
  return {
    facts: {
      genesis: hexOf(genesis),
      chain: hexOf(hash),
      head: Buffer.from(headBytes({ ...LOG, length: 2, hash })).toString('latin1'),
      frame: hexOf(encodeFrame({ type: 'more' }, [Buffer.from('part')])),
      schemasOpened: [...MIGRATIONS.map(({ from }) => from), SCHEMA],
      tablesThatCannotBeMadeAnew: { segments, floors, blobs, blobNotes, meta },
      backupsRead: Array.from({ length: BACKUP_FORMAT }, (_, i) => i + 1),
    },
  };
}

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
