import type { ConnectionEncrypter, MessageStream } from '@libp2p/interface';

/** Buffered bytes are flushed as soon as they reach this size, the maximum of one encrypted message. */
const FLUSH_THRESHOLD_BYTES = 64 * 1024;

/**
 * Coalesces everything that an encrypter sends in one turn of the event loop into one write. An encrypted message is a
 * list (length, parts, tag) whose items libp2p's TCP transport writes one by one, and a muxer sends many messages of a
 * few bytes. Without Nagle's algorithm each write is a packet that wakes up the other side.
 */
export function coalesceEncrypterWrites<C>(
  create: (components: C) => ConnectionEncrypter,
): (components: C) => ConnectionEncrypter {
  return (components) => {
    const encrypter = create(components);
    const { secureInbound, secureOutbound } = encrypter;
    encrypter.secureInbound = (connection, options) =>
      secureInbound.call(encrypter, coalesceWrites(connection), options);
    encrypter.secureOutbound = (connection, options) =>
      secureOutbound.call(encrypter, coalesceWrites(connection), options);
    return encrypter;
  };
}

/**
 * Wraps `send` and `close` of the connection. Buffered bytes are flushed on close and dropped if the connection breaks.
 */
export function coalesceWrites<S extends MessageStream>(connection: S): S {
  const send = connection.send.bind(connection);
  const close = connection.close.bind(connection);
  let buffered: Uint8Array[] = [];
  let bytes = 0;
  const flush = () => {
    if (bytes === 0) return;
    const all = Buffer.concat(buffered, bytes);
    buffered = [];
    bytes = 0;
    if (connection.status !== 'open') return;
    try {
      send(all);
    } catch {
      // The connection has already aborted with this error and reports it in its `close` event.
    }
  };
  connection.send = (data) => {
    // Let the original `send` throw its error for a closed connection.
    if (connection.status !== 'open') return send(data);
    if (bytes === 0) process.nextTick(flush);
    for (const part of data instanceof Uint8Array ? [data] : data) buffered.push(part);
    bytes += data.byteLength;
    if (bytes >= FLUSH_THRESHOLD_BYTES) flush();
    return !connection.writableNeedsDrain;
  };
  connection.close = (options) => {
    flush();
    return close(options);
  };
  return connection;
}
