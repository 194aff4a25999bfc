import { BLOB_PART_BYTES, type BlobName } from '#protocols/blob.ts';
import { computeBlobName } from '#protocols/blob-name.ts';
import { MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { LinkHandler } from '../../ports/mesh/links.ts';
import { decodeBlobFrame } from './blob-frames.ts';

/** Collects the parts of one blob from one peer. A misbehaving peer can at worst make this node ask another one. */
export class BlobReader implements LinkHandler {
  /** The body, or undefined if the peer does not have it. Rejects if the peer sends anything else or the link ends. */
  readonly body: Promise<Uint8Array | undefined>;
  readonly #name: BlobName;
  readonly #peer: PeerId;
  readonly #parts: Uint8Array[] = [];
  readonly #resolve: (body: Uint8Array | undefined) => void;
  readonly #reject: (error: unknown) => void;

  constructor(name: BlobName, peer: PeerId) {
    const { promise, resolve, reject } = Promise.withResolvers<Uint8Array | undefined>();
    this.body = promise;
    // Avoids an unhandled rejection if the link cannot even be opened.
    promise.catch(() => undefined);
    this.#resolve = resolve;
    this.#reject = reject;
    this.#name = name;
    this.#peer = peer;
  }

  frame(bytes: Uint8Array): void {
    try {
      this.#handleFrame(bytes);
    } catch (error) {
      this.#reject(error);
      throw error;
    }
  }

  /** Has no effect once the body has arrived. */
  closed(): void {
    this.#reject(
      new MeshError('peer-unreachable', { peer: this.#peer, problem: 'the link closed before the blob arrived' }),
    );
  }

  #handleFrame(bytes: Uint8Array): void {
    const { frame, part } = decodeBlobFrame(bytes, this.#peer);
    switch (frame.type) {
      case 'none':
        this.#resolve(undefined);
        break;
      case 'part':
        this.#add(frame.index, frame.count, part);
        break;
      case 'want':
        throw this.#malformed('unexpected want frame');
    }
  }

  #add(index: number, count: number, part: Uint8Array): void {
    const isLast = index === count - 1;
    if (index !== this.#parts.length || part.length > BLOB_PART_BYTES)
      throw this.#malformed('the parts of the blob are out of order');
    this.#parts.push(part);
    if (!isLast) return;
    const body = Buffer.concat(this.#parts);
    if (computeBlobName(body) !== this.#name) throw this.#malformed('the blob does not match its hash');
    this.#resolve(body);
  }

  #malformed(problem: string): MeshError {
    return new MeshError('frame-malformed', { peer: this.#peer, problem });
  }
}
