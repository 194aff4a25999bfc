import { createServer, type Socket } from 'node:net';

export interface BrokenServer {
  /** `http://127.0.0.1:<port>/v1` */
  readonly url: string;
  /** Number of connections so far. */
  readonly connections: number;
  close(): Promise<void>;
}

/** Starts a server that calls `misbehave` on each connection once it has received something. */
export async function brokenServer(misbehave: (socket: Socket) => void): Promise<BrokenServer> {
  const sockets = new Set<Socket>();
  let connections = 0;
  const server = createServer((socket) => {
    connections += 1;
    sockets.add(socket);
    socket.on('error', () => socket.destroy());
    socket.on('close', () => sockets.delete(socket));
    socket.once('data', () => misbehave(socket));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  return {
    url: `http://127.0.0.1:${port}/v1`,
    get connections() {
      return connections;
    },
    close: () => {
      for (const socket of sockets) socket.destroy();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

export const HEAD = 'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n';

const REFUSED = 'HTTP/1.1 422 Unprocessable Content\r\nContent-Length: 0\r\nConnection: close\r\n\r\n';

export interface HeldRefusal extends BrokenServer {
  release(): void;
}

/** Starts a model that is silent until `release`, and then rejects each request, so that rules answer. */
export async function heldRefusal(): Promise<HeldRefusal> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const server = await brokenServer((socket) => void promise.then(() => socket.end(REFUSED)));
  return Object.assign(server, { release: () => resolve() });
}
