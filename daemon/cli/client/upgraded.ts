import { request } from 'node:http';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { MeshError } from '../../../protocols/errors.ts';
import { refusalOf } from './refusal.ts';

/**
 * Upgrades a connection to the daemon to one with something behind it (RFC 9110, 7.8).
 * @throws MeshError `daemon-down`, `daemon-refused`
 */
export function upgraded(socket: string, path: string, protocol: string): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const headers = { host: 'localhost', connection: 'upgrade', upgrade: protocol };
    const sent = request({ socketPath: socket, path, headers });
    sent.once('upgrade', (_answer, stream, head) => {
      if (head.length > 0) stream.unshift(head);
      resolve(stream);
    });
    sent.once('response', (answer) => {
      text(answer).then((body) => reject(refusalOf(answer.statusCode ?? 0, body)), reject);
    });
    sent.once('error', (error) => reject(new MeshError('daemon-down', { socket }, { cause: error })));
    sent.end();
  });
}
