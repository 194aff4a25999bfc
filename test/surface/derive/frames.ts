import { BackupBlobSchema, BackupFileSchema, BackupHeaderSchema, BackupKeySchema } from '../../../protocols/backup.ts';
import { BlobFrameSchema } from '../../../protocols/blob.ts';
import { OLDEST_WIRE_VERSION, PROTOCOLS, TOPICS } from '../../../protocols/names.ts';
import { PresenceSchema } from '../../../protocols/presence.ts';
import { HeadsSchema, LogFrameSchema } from '../../../protocols/wire/log-sync.ts';
import { DispatchRequestSchema, OfferReplySchema } from '../../../protocols/work/dispatch.ts';
import type { Area } from '../area.ts';
import { shapeOfSchema } from '../shape.ts';

/** Messages between nodes on streams and by gossip. */
export function framesArea(): Area {
  return {
    wire: {
      'dispatch request': shapeOfSchema(DispatchRequestSchema),
      'dispatch reply': shapeOfSchema(OfferReplySchema),
      log: shapeOfSchema(LogFrameSchema),
      blob: shapeOfSchema(BlobFrameSchema),
      heads: shapeOfSchema(HeadsSchema),
      presence: shapeOfSchema(PresenceSchema),
      'backup header': shapeOfSchema(BackupHeaderSchema),
      'backup key': shapeOfSchema(BackupKeySchema),
      'backup file': shapeOfSchema(BackupFileSchema),
      'backup blob': shapeOfSchema(BackupBlobSchema),
    },
    facts: { protocols: PROTOCOLS, topics: TOPICS, oldestVersionServed: OLDEST_WIRE_VERSION },
  };
}
