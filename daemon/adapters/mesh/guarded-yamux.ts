import type { MessageStream, StreamMuxerFactory } from '@libp2p/interface';
import { yamux } from '@libp2p/yamux';
import { errorMessage } from '#protocols/errors.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import { coalesceWrites } from './coalesce-writes.ts';
import { mergeWindowUpdates } from './merged-windows.ts';

/**
 * Limits the receive window, so that a paused stream can buffer all of it. By default the window grows to 16 MiB, but a
 * stream is reset once its read buffer exceeds 4 MiB.
 */
const MAX_WINDOW_BYTES = 2 * 1024 * 1024;

/**
 * Creates a yamux muxer that survives storms of short-lived connections. On a connection that has just closed, yamux
 * still sends a go-away frame, a window update or a ping reply, from event listeners and microtasks. The write throws a
 * `StreamStateError` that no caller can catch, and the process would end. Writes to a closed connection are dropped
 * instead; its `close` event reports the end.
 */
export function createGuardedYamux(
  log: Pick<Logger, 'debug'>,
  options: { readonly maxInboundStreams?: number; readonly enableKeepAlive?: boolean } = {},
): () => StreamMuxerFactory {
  const create = yamux({ ...options, streamOptions: { maxStreamWindowSize: MAX_WINDOW_BYTES } });
  return () => {
    const factory = create();
    return {
      protocol: factory.protocol,
      // Everything that all streams send in one turn of the event loop becomes one encrypted message and one packet.
      createStreamMuxer: (connection) =>
        factory.createStreamMuxer(mergeWindowUpdates(coalesceWrites(guardWrites(connection, log)))),
    };
  };
}

function guardWrites(connection: MessageStream, log: Pick<Logger, 'debug'>): MessageStream {
  const send = connection.send.bind(connection);
  connection.send = (data) => {
    try {
      return send(data);
    } catch (error) {
      log.debug({ problem: errorMessage(error), status: connection.status }, 'write to a closed connection dropped');
      return false;
    }
  };
  return connection;
}
