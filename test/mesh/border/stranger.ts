import type { Connection, Ed25519PrivateKey, Stream } from '@libp2p/interface';
import { noise } from '@libp2p/noise';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import { type HostPort, toMultiaddr } from '../../../daemon/adapters/mesh/addresses.ts';
import { BORDER_PROLOGUE } from '../../../daemon/adapters/mesh/border/settings.ts';
import { joinFrames } from '../../../daemon/adapters/mesh/frame-splitter.ts';
import { type PeerId, parsePeerId } from '../../../protocols/ids.ts';
import { BORDER_PROTOCOL } from '../../../protocols/orgs/border.ts';
import { newKey, stopAtEnd } from '../mesh-of.ts';
import { placeOf, type TestBorder } from './border-of.ts';

interface Called {
  readonly border: Pick<TestBorder['border'], 'addresses'>;
}

/** A caller without any of our rules. */
export interface Stranger {
  readonly peer: PeerId;
  connect(to: Called): Promise<Connection>;
  /** Opens a connection and sends these bytes as they are. */
  say(to: Called, bytes: Uint8Array): Promise<Conversation>;
}

export interface Conversation {
  readonly connection: Connection;
  readonly stream: Stream;
  /** Resolves with what the other side has sent once it has closed the connection. */
  readonly closed: Promise<Uint8Array>;
  /** Resolves with the first bytes of the other side. */
  readonly answered: Promise<Uint8Array>;
}

/** Starts a server that ends each connection at a moment that `hangUp` chooses. Returns its address. */
export async function newRudeServer(
  hangUp: (connection: Connection, stream: Stream) => void,
  key?: Ed25519PrivateKey,
): Promise<HostPort> {
  const libp2p = await createLibp2p({
    ...settingsOf(key ?? (await newKey())),
    addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
  });
  stopAtEnd(async () => libp2p.stop());
  await libp2p.handle(BORDER_PROTOCOL, (stream, connection) => hangUp(connection, stream));
  return { host: '127.0.0.1', port: Number(/\/tcp\/(\d+)/.exec(String(libp2p.getMultiaddrs()[0]))?.[1]) };
}

function settingsOf(privateKey: Ed25519PrivateKey) {
  return {
    privateKey,
    transports: [tcp()],
    connectionEncrypters: [noise({ prologueBytes: BORDER_PROLOGUE })],
    streamMuxers: [yamux()],
  };
}

export async function newStranger(privateKey: Ed25519PrivateKey): Promise<Stranger> {
  const libp2p = await createLibp2p(settingsOf(privateKey));
  stopAtEnd(async () => libp2p.stop());
  const connect = (to: Called) =>
    libp2p.dial(
      to.border.addresses().map((address) => multiaddr(toMultiaddr(placeOf(address)))),
      { force: true },
    );
  return {
    peer: parsePeerId(libp2p.peerId.toString()),
    connect,
    say: async (to, bytes) => {
      const connection = await connect(to);
      const heard: Uint8Array[] = [];
      const closed = new Promise<Uint8Array>((resolve) => {
        connection.addEventListener('close', () => resolve(Buffer.concat(heard)));
      });
      const stream = await connection.newStream(BORDER_PROTOCOL);
      const answered = new Promise<Uint8Array>((resolve) => {
        stream.addEventListener('message', ({ data }) => {
          heard.push(data.subarray());
          resolve(data.subarray());
        });
      });
      if (bytes.length > 0) stream.send(bytes);
      return { connection, stream, closed, answered };
    },
  };
}

export function framed(frame: Uint8Array): Uint8Array {
  return joinFrames([frame]);
}
