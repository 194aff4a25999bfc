import { Readable } from 'node:stream';
import { STREAM_PATHS } from '#protocols/api/operator-api.ts';
import { BackupQuerySchema } from '#protocols/backup.ts';
import type { Routes } from '../app.ts';

export interface BackupApi {
  /** Returns the bytes of `protocols/backup.ts`. @param key whether to include the private keys of the node and its org */
  backup(key: boolean): Promise<AsyncIterable<Uint8Array>>;
}

/**
 * A backup holds everything a node has, even its keys, so it is served only on the operator's socket, never on a port.
 * Only users who can read the same files anyway can get it; no token is sufficient.
 */
export function backupRoutes(api: BackupApi): Routes {
  return (app) => {
    const schema = { summary: 'Stream a backup of this node', querystring: BackupQuerySchema };
    app.get(STREAM_PATHS.backup, { schema, config: { access: 'admin' } }, async (request, reply) => {
      const bytes = await api.backup(request.query.key === 'true');
      reply.type('application/octet-stream');
      // Streamed with backpressure; a client that disconnects ends it.
      return reply.send(Readable.from(bytes, { objectMode: false }));
    });
  };
}
