import { Readable, Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { type ClientOptions, WebSocket } from 'ws';
import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import type { PodProcess, PodProcessEnd } from '../sandbox/shared/pods.ts';
import { clusterUnavailableError, toClusterError } from './cluster-errors.ts';

// https://github.com/kubernetes/enhancements/tree/master/keps/sig-api-machinery/4006-transition-spdy-to-websockets
// The library's Exec has no backpressure, and would keep a whole archive in memory.

/** The first version that can end the standard input. Kubernetes has it since 1.30. */
const PROTOCOL = 'v5.channel.k8s.io';
/** The first byte of each message. */
const CHANNEL = { stdin: 0, stdout: 1, stderr: 2, status: 3, close: 255 } as const;
const HANDSHAKE_TIMEOUT_MS = 30_000;
/** Load balancers close idle connections, and tests may be silent for minutes. */
const PING_INTERVAL_MS = 20_000;
/** A connection on which nothing has arrived for this long is broken. */
export const MAX_SILENCE_MS = 3 * PING_INTERVAL_MS;
const MAX_ERROR_CHARS = 2_000;
const BUFFER_BYTES = 2 ** 20;

const StatusSchema = z.object({
  status: z.string(),
  message: z.string().default(''),
  details: z.object({ causes: z.array(z.object({ reason: z.string().optional(), message: z.string() })) }).optional(),
});

/**
 * Starts a process in a container.
 * @param request describes the request in errors
 * @throws MeshError `cluster-refused`, `cluster-unavailable`
 */
export function openExec(url: URL, options: ClientOptions, request: string, signal: AbortSignal): Promise<PodProcess> {
  signal.throwIfAborted();
  const socket = new WebSocket(url, PROTOCOL, {
    ...options,
    handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    perMessageDeflate: false,
  });
  const close = () => socket.terminate();
  signal.addEventListener('abort', close, { once: true });
  socket.once('close', () => signal.removeEventListener('abort', close));
  return new Promise((resolve, reject) => {
    socket.on('error', (error) => reject(clusterUnavailableError(request, error)));
    socket.on('unexpected-response', async (_, response) => {
      reject(toClusterError(request, response.statusCode ?? 0, await text(response).catch(() => '')));
      socket.terminate();
    });
    socket.once('upgrade', ({ socket: { localAddress } }) =>
      socket.once('open', () => resolve({ ...attach(socket), localAddress })),
    );
  });
}

function attach(socket: WebSocket): Omit<PodProcess, 'localAddress'> {
  const stdout = new Readable({ highWaterMark: BUFFER_BYTES, read: () => socket.resume() });
  // Counts unanswered pings instead of time, so that a pause of this process does not close a healthy connection.
  let silentMs = 0;
  const noteProgress = () => (silentMs = 0);
  socket.on('pong', noteProgress).on('message', noteProgress);
  // Input for a process that has ended is dropped: its end gives the reason.
  const send = (message: Buffer, done: () => void) => socket.send(message, () => done());
  const stdin = new Writable({
    write: (chunk: Buffer, _encoding, done) => send(Buffer.concat([Buffer.of(CHANNEL.stdin), chunk]), done),
    final: (done) => send(Buffer.of(CHANNEL.close, CHANNEL.stdin), done),
  });
  let [errors, status] = ['', ''];
  socket.on('message', (message: Buffer) => {
    const data = message.subarray(1);
    if (message[0] === CHANNEL.stdout && data.length > 0 && !stdout.push(data) && !stdout.destroyed) socket.pause();
    if (message[0] === CHANNEL.stderr) errors = `${errors}${data}`.slice(-MAX_ERROR_CHARS);
    if (message[0] === CHANNEL.status) status = `${status}${data}`.slice(0, 10 * MAX_ERROR_CHARS);
  });
  const ping = setInterval(() => {
    if (silentMs >= MAX_SILENCE_MS) return socket.terminate();
    if (!socket.isPaused) silentMs += PING_INTERVAL_MS;
    socket.ping();
  }, PING_INTERVAL_MS);
  const ended = new Promise<PodProcessEnd>((resolve) =>
    socket.once('close', () => {
      clearInterval(ping);
      stdout.push(null);
      resolve(parseEnd(status, errors.trim()));
    }),
  );
  return { stdin, stdout, ended, close: () => socket.terminate() };
}

function parseEnd(statusText: string, errors: string): PodProcessEnd {
  const status = StatusSchema.safeParse(parseJson(statusText)).data;
  if (status?.status === 'Success') return { exitCode: 0, errors };
  const code = status?.details?.causes.find(({ reason }) => reason === 'ExitCode')?.message;
  if (code !== undefined) return { exitCode: Number(code), errors };
  return { exitCode: undefined, errors: status?.message || 'the connection to the Pod was closed' };
}
