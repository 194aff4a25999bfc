import { once } from 'node:events';
import { chmod, rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { errorMessage } from '#protocols/errors.ts';
import type { CrashLine } from '../cli/client/dev-pointer.ts';
import { crashNode } from './crash.ts';
import type { DevMesh } from './mesh.ts';

/**
 * Serves `mindmesh dev crash`: each connection crashes one node, in turn. This process does the work, because the nodes
 * are its children, and because a client that is interrupted must not leave a node down.
 */
export class CrashServer {
  readonly socket: string;
  readonly #mesh: DevMesh;
  readonly #server = createServer((client) => this.#enqueue(client));
  readonly #stopping = new AbortController();
  #queue = Promise.resolve();

  constructor(mesh: DevMesh, socket: string) {
    this.#mesh = mesh;
    this.socket = socket;
  }

  async start(): Promise<void> {
    // A demo that was killed leaves its socket in `--data-dir`.
    await rm(this.socket, { force: true });
    await once(this.#server.listen({ path: this.socket, signal: this.#stopping.signal }).unref(), 'listening');
    await chmod(this.socket, 0o600);
  }

  /** No node is restarted after this has resolved. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#queue;
  }

  #enqueue(client: Socket): void {
    // An interrupted client only stops reading.
    client.on('error', () => undefined);
    this.#queue = this.#queue.then(() => this.#serve(client));
  }

  async #serve(client: Socket): Promise<void> {
    const { signal } = this.#stopping;
    const send = (line: CrashLine) => client.write(`${JSON.stringify(line)}\n`);
    try {
      signal.throwIfAborted();
      send({ text: await crashNode(this.#mesh, (text) => send({ text }), signal), hasSurvived: true });
    } catch (error) {
      if (!signal.aborted) send({ text: errorMessage(error), hasSurvived: false });
    }
    client.destroySoon();
  }
}
