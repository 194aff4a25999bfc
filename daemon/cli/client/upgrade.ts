import { request } from 'node:http';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { MeshError } from '../../../protocols/errors.ts';
import { parseErrorResponse } from './error-response.ts';

/**
 * Opens a connection to the daemon and upgrades it to another protocol (RFC 9110, 7.8).
 * @throws MeshError `daemon-down`, `daemon-refused`
 */
export function upgradeConnection(socket: string, path: string, protocol: string): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const headers = { host: 'localhost', connection: 'upgrade', upgrade: protocol };
    const outgoing = request({ socketPath: socket, path, headers });
    outgoing.once('upgrade', (_response, stream, head) => {
      if (head.length > 0) stream.unshift(head);
      resolve(stream);
    });
    outgoing.once('response', (response) => {
      text(response).then((body) => reject(parseErrorResponse(response.statusCode ?? 0, body)), reject);
    });
    outgoing.once('error', (error) => reject(new MeshError('daemon-down', { socket }, { cause: error })));
    outgoing.end();
  });
}
