import { NO_TIMEOUT_DISPATCHER } from '../network/no-timeout.ts';
/** An answer of 128 000 tokens takes about 40 MiB as a stream of chat completions. */
export const MAX_RESPONSE_BYTES = 64 * 2 ** 20;
/** Node's timers fire immediately for delays above this (24 days). */
export const MAX_TIMER_MS = 2 ** 31 - 1;

export class ResponseTooLargeError extends Error {
  constructor() {
    super(`the response exceeds the limit of ${MAX_RESPONSE_BYTES / 2 ** 20} MiB`);
  }
}

/** A request to a provider without a total deadline. It is aborted by an idle timeout, the byte limit or its signal. */
export class WatchedRequest {
  /** Also aborts on the idle timeout. */
  readonly signal: AbortSignal;
  readonly #timeoutMs: number;
  readonly #idleTimeout = new AbortController();
  #isAccepted = false;

  /** @param timeoutMs longest wait for the headers, and for each part of the body */
  constructor({ timeoutMs, signal }: { readonly timeoutMs: number; readonly signal: AbortSignal }) {
    this.#timeoutMs = timeoutMs;
    this.signal = AbortSignal.any([signal, this.#idleTimeout.signal]);
  }

  get isSilent(): boolean {
    return this.#idleTimeout.signal.aborted;
  }

  /** True if the server may have worked on the request: it was sent, and neither refused nor lost on the way. */
  get isAccepted(): boolean {
    return this.#isAccepted;
  }

  /** Reading the body of the response may throw `ResponseTooLargeError`. */
  async fetch(url: string | URL | Request, init: RequestInit = {}): Promise<Response> {
    this.signal.throwIfAborted();
    const request = fetch(url, { ...init, signal: this.signal, dispatcher: NO_TIMEOUT_DISPATCHER });
    const response = await this.#withIdleTimeout(request).catch((error: unknown) => {
      this.#isAccepted = this.signal.aborted;
      throw error;
    });
    this.#isAccepted = response.ok;
    return new Response(response.body && this.#watchBody(response.body.getReader()), response);
  }

  #watchBody(reader: ReadableStreamDefaultReader<Uint8Array>): ReadableStream<Uint8Array> {
    let bytes = 0;
    const pull = async (controller: ReadableStreamDefaultController<Uint8Array>) => {
      const { done, value } = await this.#withIdleTimeout(reader.read());
      if (done) return controller.close();
      bytes += value.length;
      if (bytes <= MAX_RESPONSE_BYTES) return controller.enqueue(value);
      await reader.cancel();
      throw new ResponseTooLargeError();
    };
    // Nothing is read ahead, so a slow reader does not trigger the idle timeout.
    return new ReadableStream({ pull, cancel: (reason) => reader.cancel(reason) }, { highWaterMark: 0 });
  }

  #withIdleTimeout<T>(pending: Promise<T>): Promise<T> {
    const onTimeout = () => this.#idleTimeout.abort(new Error(`the server sent no data for ${this.#timeoutMs} ms`));
    const timer = setTimeout(onTimeout, Math.min(this.#timeoutMs, MAX_TIMER_MS));
    return pending.finally(() => clearTimeout(timer));
  }
}
