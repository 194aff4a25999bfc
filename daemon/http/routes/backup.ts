import { Readable } from 'node:stream';
import { STREAM_PATHS } from '../../../protocols/api/operator-api.ts';
import { BackupQuerySchema } from '../../../protocols/backup.ts';
import type { Routes } from '../app.ts';

export interface BackupApi {
  /** Returns the bytes of `protocols/backup.ts`. @param key with the private keys of the node and its org */
  backup(key: boolean): Promise<AsyncIterable<Uint8Array>>;
}

/**
 * A backup holds everything a node has, even its keys: served only on the operator's socket, never on a port. So only
 * those get it who can read the same files anyway, and no token is enough.
 */
export function backupRoutes(api: BackupApi): Routes {
  return (app) => {
    const schema = { summary: 'A backup of this node, as a stream', querystring: BackupQuerySchema };
    app.get(STREAM_PATHS.backup, { schema, config: { access: 'admin' } }, async (request, reply) => {
      const bytes = await api.backup(request.query.key === 'true');
      reply.type('application/octet-stream');
      // Produced as fast as the client reads; a client that disconnects ends it.
      return reply.send(Readable.from(bytes, { objectMode: false }));
    });
  };
}
