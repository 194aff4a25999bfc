import type { MessageStream } from '@libp2p/interface';

/**
 * The size of a yamux header: version, type, flags (2 bytes), stream (4), length (4), big-endian
 * (https://github.com/hashicorp/yamux/blob/master/spec.md). A frame without data consists of its header alone.
 */
const HEADER_BYTES = 12;
const WINDOW_UPDATE_TYPE = 1;
/** FIN and RST: nothing more is read from the stream. */
const END_FLAGS = 0x4 | 0x8;
/**
 * A quarter of the initial window of every stream (256 KiB). While less than this is withheld, the other side still has
 * three quarters of the window, so it never has to wait.
 */
const MIN_UPDATE_BYTES = 64 * 1024;
/** Streams closed by the remote side leave entries behind. At this number, all withheld updates are flushed. */
const MAX_STREAMS = 256;

/**
 * Merges window updates. js-libp2p's yamux sends one after every frame that it receives, and each is a message to
 * encrypt and a packet that wakes up the other side. This sends one only for each quarter of the window.
 */
export function mergeWindowUpdates<S extends Pick<MessageStream, 'send'>>(connection: S): S {
  const send = connection.send.bind(connection);
  /** Stream → window bytes that have not been granted to the other side yet. */
  const withheld = new Map<number, number>();
  const sendAll = () => {
    for (const [stream, delta] of withheld) send(encodeWindowUpdate(stream, delta));
    withheld.clear();
  };
  connection.send = (data) => {
    const header = data instanceof Uint8Array && data.byteLength === HEADER_BYTES ? toDataView(data) : undefined;
    if (header?.getUint8(1) !== WINDOW_UPDATE_TYPE) return send(data);
    const [flags, stream] = [header.getUint16(2), header.getUint32(4)];
    if ((flags & END_FLAGS) !== 0) withheld.delete(stream);
    if (flags !== 0) return send(data);
    const delta = (withheld.get(stream) ?? 0) + header.getUint32(8);
    if (delta >= MIN_UPDATE_BYTES) {
      withheld.delete(stream);
      return send(encodeWindowUpdate(stream, delta));
    }
    withheld.set(stream, delta);
    if (withheld.size > MAX_STREAMS) sendAll();
    return true;
  };
  return connection;
}

function encodeWindowUpdate(stream: number, delta: number): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES);
  const header = toDataView(bytes);
  header.setUint8(1, WINDOW_UPDATE_TYPE);
  header.setUint32(4, stream);
  header.setUint32(8, delta);
  return bytes;
}

function toDataView(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
