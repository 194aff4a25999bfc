import { WebSocket } from 'ws';
import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { createOriginConnection } from '../../network/process-wide.ts';

const FrameSchema = z.object({
  type: z.string(),
  envelope_id: z.string().optional(),
  payload: z.unknown().optional(),
  reason: z.string().optional(),
  num_connections: z.number().optional(),
});

/** A connection that has not answered one ping by the next is dead, although TCP may not notice for many minutes. */
const PING_INTERVAL_MS = 10_000;
/** After Slack has asked for a new connection, the old one still acknowledges what it has received. */
const HANDOVER_MS = 15_000;
const MAX_FRAME_BYTES = 1024 * 1024;

const FIXES: ReadonlyMap<string, string> = new Map([
  ['link_disabled', 'Enable Socket Mode in the settings of the Slack app.'],
  ['too_many_websockets', 'Slack allows an app ten connections. Stop the other programs that use this app.'],
]);

export interface SocketHandlers {
  readonly onConnected: (connections?: number) => void;
  /** The envelope is acknowledged when this resolves. */
  readonly onPayload: (payload: unknown) => Promise<void>;
}

/**
 * Holds one connection of Socket Mode, until Slack asks for a new one or the signal aborts. Slack's own client is not
 * used, because it ignores the proxy. https://docs.slack.dev/apis/events-api/using-socket-mode
 * @throws MeshError `slack-unavailable` if the connection fails or is lost
 */
export async function holdSocket(url: string, handlers: SocketHandlers, signal: AbortSignal): Promise<void> {
  const { agent, explain } = await createOriginConnection(new URL(url.replace(/^ws/, 'http')));
  if (signal.aborted) return;
  const socket = new WebSocket(url, { agent, maxPayload: MAX_FRAME_BYTES });
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const fail = (problem: string, fix?: string) => {
    reject(new MeshError('slack-unavailable', { request: 'Socket Mode', problem }, { fix }));
    socket.terminate();
  };
  const stop = () => {
    resolve();
    socket.terminate();
  };
  let hasAnswered = false;
  const pinging = setInterval(() => {
    if (!hasAnswered) return fail('the connection does not respond');
    hasAnswered = false;
    socket.ping();
  }, PING_INTERVAL_MS);

  signal.addEventListener('abort', stop);
  socket.on('pong', () => {
    hasAnswered = true;
  });
  socket.on('error', (error) => {
    explain(error);
    fail(errorMessage(error));
  });
  socket.on('close', () => {
    clearInterval(pinging);
    signal.removeEventListener('abort', stop);
    agent.destroy();
    fail('the connection was closed');
  });
  socket.on('message', (data) => {
    const frame = FrameSchema.safeParse(parseJson(String(data))).data;
    const { type, envelope_id, payload, reason = '' } = frame ?? {};
    if (envelope_id !== undefined) {
      // Slack repeats an envelope that is not acknowledged.
      handlers.onPayload(payload).then(
        () => socket.send(JSON.stringify({ envelope_id })),
        () => {},
      );
    } else if (type === 'hello') {
      hasAnswered = true;
      handlers.onConnected(frame?.num_connections);
    } else if (type === 'disconnect') {
      if (FIXES.has(reason)) return fail(`Slack ended the connection: ${reason}`, FIXES.get(reason));
      resolve();
      setTimeout(stop, HANDOVER_MS).unref();
    }
  });
  return promise;
}
