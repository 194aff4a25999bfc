import { performServerHandshake } from 'node:http2';
import { type Duplex, duplexPair } from 'node:stream';
import type { PodProcess } from '../../shared/pods.ts';
import { type InstallationPlan, PROXY_PORT } from '../sandbox.ts';

const READY_PATH = '/ready';
const MAX_CONNECTIONS = 256;
const WINDOW_BYTES = 2 ** 20;

/**
 * The program in the helper. The gate has no authentication, so it gets no port in the cluster: each connection to the
 * Pod's proxy port becomes an HTTP/2 stream on the standard input and output of this program.
 */
export const TUNNEL = [
  'node',
  '-e',
  `
const { Duplex, pipeline } = require('node:stream');
const session = require('node:http2').connect('http://gate', {
  createConnection: () => Duplex.from({ readable: process.stdin, writable: process.stdout }),
  settings: { initialWindowSize: ${WINDOW_BYTES} },
  maxSessionMemory: 100,
});
session.on('connect', () => session.setLocalWindowSize(${8 * WINDOW_BYTES}));
session.on('close', () => process.exit());
process.stdin.on('end', () => process.exit());
const proxy = require('node:net').createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
  const stream = session.request({ ':method': 'POST' });
  pipeline(client, stream, () => {});
  pipeline(stream, client, () => { client.destroy(); stream.close(); });
});
proxy.listen(${PROXY_PORT}, '127.0.0.1', () => session.request({ ':path': '${READY_PATH}' }).on('error', () => {}));
`,
];

export interface Tunnel {
  /** Resolves to false if the program ended before its port was open. */
  readonly ready: Promise<boolean>;
  isOpen(): boolean;
  /** Resolves when the port is closed. */
  close(): Promise<void>;
}

/** Hands the connections of a running `TUNNEL` to the gate. */
export function serveTunnel({ stdin, stdout, ended }: PodProcess, gate: InstallationPlan['gate']): Tunnel {
  const opened = Promise.withResolvers<boolean>();
  const [connection, other] = duplexPair();
  stdout.pipe(other).pipe(stdin);
  stdin.on('error', () => {});
  const session = performServerHandshake(connection, {
    settings: { maxConcurrentStreams: MAX_CONNECTIONS },
    maxSessionMemory: 100,
  });
  // The end of the program gives the reason.
  session.on('error', () => {});
  session.on('stream', (stream, headers) => {
    stream.on('error', () => {});
    if (stream.destroyed) return;
    stream.respond({ ':status': 200 }, { endStream: headers[':path'] === READY_PATH });
    if (headers[':path'] === READY_PATH) opened.resolve(true);
    else gate.emit('connection', toSocket(stream));
  });
  return {
    ready: Promise.race([opened.promise, ended.then(() => false)]),
    isOpen: () => !session.destroyed && !stdout.readableEnded,
    async close() {
      other.unpipe(stdin).resume();
      stdout.unpipe(other).resume();
      stdin.end();
      await ended;
      session.destroy();
    },
  };
}

/** An HTTP/2 stream of Node 26 corrupts the strings that an HTTP server writes to it in a batch, so it gets only buffers. */
function toSocket(stream: Duplex): Duplex {
  const [socket, other] = duplexPair();
  stream.pipe(other.on('error', () => {})).pipe(stream);
  stream.once('close', () => socket.destroy());
  return socket.once('close', () => stream.end().resume());
}
