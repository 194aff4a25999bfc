import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { errorMessage, MeshError } from '#protocols/errors.ts';

const HOST = '127.0.0.1';

/** Forwards connections from a local port. */
export class LocalForward {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  /** @param open opens the other end of a new connection @param onError called if that fails */
  constructor(open: () => Promise<Duplex>, onError: (error: unknown) => void) {
    this.#server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      this.#sockets.add(socket);
      socket.once('close', () => this.#sockets.delete(socket));
      // A browser that disconnects is not an error.
      socket.on('error', () => undefined);
      open().then(
        (upstream) =>
          Promise.all([pipeline(socket, upstream), pipeline(upstream, socket)]).catch(() => socket.destroy()),
        (error: unknown) => {
          socket.destroy();
          onError(error);
        },
      );
    });
  }

  /** @param port 0 picks a free port @returns its URL @throws MeshError `port-in-use`, `address-unusable` */
  async listen(port: number): Promise<string> {
    try {
      this.#server.listen(port, HOST);
      await once(this.#server, 'listening');
    } catch (error) {
      const address = { host: HOST, port, surface: 'editor' };
      const isTaken = error instanceof Error && 'code' in error && error.code === 'EADDRINUSE';
      const fix = 'Choose another --port, or omit it to use any free port.';
      if (isTaken) throw new MeshError('port-in-use', address, { cause: error, fix });
      throw new MeshError('address-unusable', { ...address, problem: errorMessage(error) }, { cause: error, fix });
    }
    return `http://${HOST}:${(this.#server.address() as AddressInfo).port}/`;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
