import { type FileHandle, open } from 'node:fs/promises';
import { basename } from 'node:path';
import { MeshError } from '#protocols/errors.ts';

const READ_CHUNK_BYTES = 65_536;

/** Keeps the output of a job in a file, for any number of readers. */
export class JobOutput {
  readonly #path: string;
  readonly #file: Promise<FileHandle>;
  #pendingWrites: Promise<unknown>;
  #isEnded = false;
  #dataAvailable = Promise.withResolvers<void>();
  /** Total size of the output, including what could not be written. */
  bytes = 0;

  constructor(path: string) {
    this.#path = path;
    this.#file = open(path, 'w', 0o600);
    this.#pendingWrites = this.#file;
  }

  /** Drops output if the disk is full: the job itself will report the full disk. */
  write(chunk: Buffer): void {
    this.bytes += chunk.length;
    const write = async () => {
      await (await this.#file).appendFile(chunk);
      this.#wake();
    };
    this.#pendingWrites = this.#pendingWrites.then(write).catch(() => undefined);
  }

  /** Ends the output. Resolves once all of it can be read. */
  async end(): Promise<void> {
    await this.#pendingWrites;
    await (await this.#file).close();
    this.#isEnded = true;
    this.#wake();
  }

  /** @throws MeshError `not-found` if the job has been removed */
  async *read({ follow, signal }: { readonly follow: boolean; readonly signal: AbortSignal }): AsyncGenerator<string> {
    const decoder = new TextDecoder();
    // A follower is woken as soon as the job exists, which may be before its file does.
    await this.#file;
    const handle = await open(this.#path).catch((error: NodeJS.ErrnoException) => {
      const fix = 'The job may have been deleted. Run `mindmesh runs` to see the state of its run.';
      throw error.code === 'ENOENT'
        ? new MeshError('not-found', { what: 'output', id: basename(this.#path) }, { fix })
        : error;
    });
    const aborted = new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
    try {
      for (let offset = 0; !signal.aborted;) {
        const [isEnded, dataAvailable] = [this.#isEnded, this.#dataAvailable.promise];
        const { buffer, bytesRead } = await handle.read(Buffer.alloc(READ_CHUNK_BYTES), 0, READ_CHUNK_BYTES, offset);
        offset += bytesRead;
        if (bytesRead > 0) yield decoder.decode(buffer.subarray(0, bytesRead), { stream: true });
        else if (isEnded || !follow) return;
        else await Promise.race([dataAvailable, aborted]);
      }
    } finally {
      await handle.close();
    }
  }

  #wake(): void {
    this.#dataAvailable.resolve();
    this.#dataAvailable = Promise.withResolvers();
  }
}
