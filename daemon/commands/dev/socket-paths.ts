import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { MAX_SOCKET_PATH_BYTES } from '../../node/config/cross-checks.ts';

/** Places sockets whose path would be too long, as in the temporary directory of macOS, in a private one below /tmp. */
export class SocketPaths implements Disposable {
  #dir: string | undefined;
  #count = 0;

  fit(path: string): string {
    if (Buffer.byteLength(path) <= MAX_SOCKET_PATH_BYTES) return path;
    this.#dir ??= mkdtempSync('/tmp/mindmesh-sockets-');
    return join(this.#dir, `${++this.#count}.sock`);
  }

  [Symbol.dispose](): void {
    if (this.#dir !== undefined) rmSync(this.#dir, { recursive: true, force: true });
  }
}
