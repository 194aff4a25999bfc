import { Duplex } from 'node:stream';
import type { PeerId } from '#protocols/ids.ts';
import { decodeEditorFrame, type EditorFrame, encodeEditorFrame } from '#protocols/wire/editor.ts';
import type { Link, LinkHandler } from '#roles/ports/mesh/links.ts';

/** All frames except data and end-of-stream. */
export type EditorControlFrame = Exclude<EditorFrame, { readonly type: 'bytes' | 'end' }>;

/** Bytes per frame, as much as one read from a socket returns. Larger frames would delay those of other connections. */
const CHUNK_BYTES = 64 * 1024;

export interface LinkStreamOptions {
  readonly peer: PeerId;
  /** Called with each control frame from the other side. An exception closes the link. */
  readonly received: (controlFrame: EditorControlFrame) => void;
  readonly closed?: () => void;
}

/**
 * Carries the bytes of one connection over a link, with back-pressure both ways. Each direction ends independently, as
 * with TCP.
 */
export class LinkStream extends Duplex {
  /** Handles the frames of the link that is attached later. */
  readonly handler: LinkHandler;
  #link: Link | undefined;
  #resume: (() => void) | undefined;
  #hasRemoteEnded = false;

  constructor({ peer, received, closed }: LinkStreamOptions) {
    super();
    // A pipe reports errors to its caller; before one is attached, an unhandled error would end the process.
    this.on('error', () => undefined);
    this.handler = {
      frame: (frame) => {
        const { frame: message, bytes } = decodeEditorFrame(frame, peer);
        if (message.type === 'bytes') return this.#receive(bytes);
        if (message.type === 'end') this.#receiveEnd();
        else received(message);
      },
      closed: () => {
        // After a complete transfer, the remaining bytes can still be read.
        if (!this.#hasRemoteEnded) this.destroy(new Error('the link closed'));
        closed?.();
      },
    };
  }

  attach(link: Link): void {
    this.#link = link;
  }

  send(controlFrame: EditorControlFrame): Promise<void> {
    return this.#sendFrame(controlFrame);
  }

  /** Returns a promise while the reader is behind, which pauses the link. */
  #receive(bytes: Uint8Array): Promise<void> | undefined {
    if (this.push(bytes)) return undefined;
    return new Promise((resolve) => {
      this.#resume = resolve;
    });
  }

  #receiveEnd(): void {
    this.#hasRemoteEnded = true;
    this.push(null);
  }

  async #sendBytes(bytes: Uint8Array): Promise<void> {
    for (let offset = 0; offset < bytes.length; offset += CHUNK_BYTES) {
      await this.#sendFrame({ type: 'bytes' }, bytes.subarray(offset, offset + CHUNK_BYTES));
    }
  }

  async #sendFrame(frame: EditorFrame, bytes?: Uint8Array): Promise<void> {
    await this.#link?.send(encodeEditorFrame(frame, bytes));
  }

  override _read(): void {
    this.#resume?.();
    this.#resume = undefined;
  }

  override _write(bytes: Buffer, _encoding: string, done: (error?: Error) => void): void {
    this.#sendBytes(bytes).then(() => done(), done);
  }

  override _final(done: (error?: Error) => void): void {
    this.#sendFrame({ type: 'end' }).then(() => done(), done);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#link?.close(error?.message ?? 'the connection has ended');
    done(error);
  }
}
