import type { Stream, StreamMessageEvent } from '@libp2p/interface';
import { asMeshError, errorMessage, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { LIMITS } from '#protocols/names.ts';
import type { Link, LinkHandler } from '#roles/ports/mesh/links.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import { type FrameLimits, FrameSplitter, joinFrames } from './frame-splitter.ts';

/** Maximum buffer size: an unfinished frame plus one read, which after a pause can be a whole receive window. */
const MAX_BUFFERED_BYTES = 8 * 1024 * 1024;
/** Queued frames are batched up to this size; a single larger frame is sent alone. */
const MAX_BATCH_BYTES = 64 * 1024;
/** A stream that does not close within this time is aborted. */
const CLOSE_DEADLINE_MS = 1_000;
/** A peer may stop reading one stream while its connection stays alive. */
export const SEND_DEADLINE_MS = 120_000;

type Chunk = StreamMessageEvent['data'];

interface QueuedFrame {
  readonly frame: Uint8Array;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export interface StreamLinkOptions {
  readonly peer: PeerId;
  /** Read for each chunk, so they may change. Default: frames of at most `LIMITS.frameBytes`. */
  readonly limits?: FrameLimits;
  /** Called when a frame ends the link, instead of a warning in the log. */
  readonly failed?: (error: MeshError) => void;
}

const DEFAULT_LIMITS: FrameLimits = { frameBytes: LIMITS.frameBytes, bufferedBytes: MAX_BUFFERED_BYTES };

/** Sends and receives whole frames over one long-lived libp2p stream. */
export class StreamLink implements Link {
  readonly peer: PeerId;
  readonly #stream: Stream;
  readonly #log: Logger;
  readonly #splitter: FrameSplitter;
  readonly #failed: StreamLinkOptions['failed'];
  readonly #inbox: Uint8Array[] = [];
  #handler: LinkHandler | undefined;
  #outbox: QueuedFrame[] = [];
  #isWriting = false;
  #busy = false;
  #ended = false;
  #closed = false;

  constructor(options: StreamLinkOptions, parts: { readonly stream: Stream; readonly log: Logger }) {
    this.peer = options.peer;
    this.#splitter = new FrameSplitter(options.limits ?? DEFAULT_LIMITS);
    this.#failed = options.failed;
    this.#stream = parts.stream;
    this.#log = parts.log;
  }

  /** Starts reading. Frames that arrived earlier are delivered too. */
  attach(handler: LinkHandler): void {
    this.#handler = handler;
    this.#stream.addEventListener('close', ({ error }) =>
      this.#end(error === undefined ? 'the stream closed' : errorMessage(error)),
    );
    this.#stream.addEventListener('message', ({ data }) => this.#receive(data));
    this.#stream.addEventListener('end', () => {
      this.#ended = true;
      this.#deliver();
    });
    if (this.#stream.status !== 'open') this.#end(`the stream is ${this.#stream.status}`);
  }

  /** Sends frames in the order of the calls. All frames of one turn of the event loop are one write. */
  send(frame: Uint8Array): Promise<void> {
    if (frame.length > LIMITS.frameBytes) {
      return Promise.reject(new MeshError('record-too-large', { bytes: frame.length, limit: LIMITS.frameBytes }));
    }
    return new Promise((resolve, reject) => {
      this.#outbox.push({ frame, resolve, reject });
      if (this.#isWriting) return;
      this.#isWriting = true;
      process.nextTick(() => void this.#writeAll());
    });
  }

  close(reason: string): void {
    if (this.#closed) return;
    this.#end(reason);
    const stream = this.#stream;
    stream.close({ signal: AbortSignal.timeout(CLOSE_DEADLINE_MS) }).catch((error: unknown) => {
      stream.abort(new Error(errorMessage(error)));
    });
  }

  /** Never rejects. */
  async #writeAll(): Promise<void> {
    while (this.#outbox.length > 0) {
      const batch = this.#outbox.splice(0, countFittingFrames(this.#outbox, MAX_BATCH_BYTES));
      try {
        await this.#write(joinFrames(batch.map(({ frame }) => frame)));
        for (const { resolve } of batch) resolve();
      } catch (error) {
        for (const { reject } of batch) reject(error);
      }
    }
    this.#isWriting = false;
  }

  async #write(bytes: Uint8Array): Promise<void> {
    if (this.#mustWait) await this.#waitUntilWritable();
    try {
      this.#stream.send(bytes);
    } catch (error) {
      throw this.#unreachableError(errorMessage(error), error);
    }
    if (this.#mustWait) await this.#waitUntilWritable();
  }

  get #mustWait(): boolean {
    return this.#closed || this.#stream.writableNeedsDrain;
  }

  /**
   * Waits for events because `stream.onDrain()` resolves immediately after the first drain of a stream (@libp2p/utils
   * 7.4.1).
   */
  async #waitUntilWritable(): Promise<void> {
    const deadline = setTimeout(() => this.close('the peer stopped reading'), SEND_DEADLINE_MS);
    while (!this.#closed && this.#stream.writableNeedsDrain) await waitForEvent(this.#stream, ['drain', 'close']);
    clearTimeout(deadline);
    if (this.#closed) throw this.#unreachableError('the link is closed');
  }

  #receive(chunk: Chunk): void {
    if (this.#closed) return;
    try {
      for (const frame of this.#splitter.push(chunk)) this.#inbox.push(frame);
    } catch (error) {
      this.#fail(new MeshError('frame-malformed', { peer: this.peer, problem: errorMessage(error) }, { cause: error }));
      return;
    }
    this.#deliver();
  }

  /**
   * Delivers frames in order, one at a time. While a handler works, the stream is paused, which applies backpressure to
   * the sender.
   */
  #deliver(): void {
    while (!this.#busy && !this.#closed) {
      const frame = this.#inbox.shift();
      if (frame === undefined) {
        if (this.#ended) this.close('closed by the peer');
        return;
      }
      try {
        const handling = this.#handler?.frame(frame);
        if (handling !== undefined) this.#pauseUntil(handling);
      } catch (error) {
        this.#fail(error);
      }
    }
  }

  #pauseUntil(handling: Promise<void>): void {
    this.#busy = true;
    if (this.#stream.readStatus === 'readable') this.#stream.pause();
    handling.then(
      () => {
        this.#busy = false;
        this.#deliver();
        if (!this.#busy && !this.#closed && this.#stream.readStatus === 'paused') this.#stream.resume();
      },
      (error: unknown) => this.#fail(error),
    );
  }

  /** Aborts only this stream; the connection and its other streams continue. */
  #fail(error: unknown): void {
    if (this.#closed) return;
    const failure = asMeshError(error);
    const { code, message } = failure;
    if (this.#failed !== undefined) this.#failed(failure);
    else
      this.#log.warn(
        { peer: this.peer, protocol: this.#stream.protocol, code, problem: message },
        'stream aborted; the connection to the peer stays open',
      );
    this.#end(message);
    this.#stream.abort(new Error(message));
  }

  #end(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#inbox.length = 0;
    this.#log.debug({ peer: this.peer, protocol: this.#stream.protocol, reason }, 'stream closed');
    try {
      this.#handler?.closed();
    } catch (error) {
      // An exception would escape from a listener of the stream, where no caller can catch it.
      this.#log.error(
        { peer: this.peer, protocol: this.#stream.protocol, error },
        'link handler failed; please report this bug',
      );
    }
  }

  #unreachableError(problem: string, cause?: unknown): MeshError {
    return new MeshError('peer-unreachable', { peer: this.peer, problem }, { cause });
  }
}

/** Returns how many of the first frames fit into this many bytes; at least one. */
function countFittingFrames(queue: readonly QueuedFrame[], bytes: number): number {
  let sum = 0;
  for (const [count, { frame }] of queue.entries()) {
    sum += frame.length;
    if (count > 0 && sum > bytes) return count;
  }
  return queue.length;
}

function waitForEvent(stream: Stream, events: readonly ('drain' | 'close')[]): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      for (const event of events) stream.removeEventListener(event, done);
      resolve();
    };
    for (const event of events) stream.addEventListener(event, done);
  });
}
