/** An answer of 128 000 tokens takes about 40 MiB as a stream of chat completions. */
export const MAX_ANSWER_BYTES = 64 * 2 ** 20;
/** Node's timers fire at once beyond this, which is 24 days. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

export class AnswerTooLarge extends Error {
  constructor() {
    super(`the answer is longer than ${MAX_ANSWER_BYTES / 2 ** 20} MiB`);
  }
}

/** A request to a provider that may take any time, but ends on silence, at the byte limit or with its signal. */
export class WatchedRequest {
  /** Aborts on silence too. */
  readonly signal: AbortSignal;
  readonly #timeoutMs: number;
  readonly #silence = new AbortController();
  #isAccepted = false;

  /** @param timeoutMs longest wait for the headers, and for each part of the body */
  constructor({ timeoutMs, signal }: { readonly timeoutMs: number; readonly signal: AbortSignal }) {
    this.#timeoutMs = timeoutMs;
    this.signal = AbortSignal.any([signal, this.#silence.signal]);
  }

  get isSilent(): boolean {
    return this.#silence.signal.aborted;
  }

  /** True if the server may have worked on the request: it was sent, and neither refused nor lost on the way. */
  get isAccepted(): boolean {
    return this.#isAccepted;
  }

  /** Reading the body of the response may throw `AnswerTooLarge`. */
  async fetch(url: string | URL | Request, init: RequestInit = {}): Promise<Response> {
    this.signal.throwIfAborted();
    const request = fetch(url, { ...init, signal: this.signal, dispatcher: WITHOUT_TIMEOUTS });
    const response = await this.#watch(request).catch((error: unknown) => {
      this.#isAccepted = this.signal.aborted;
      throw error;
    });
    this.#isAccepted = response.ok;
    return new Response(response.body && this.#watchBody(response.body.getReader()), response);
  }

  #watchBody(reader: ReadableStreamDefaultReader<Uint8Array>): ReadableStream<Uint8Array> {
    let bytes = 0;
    const pull = async (controller: ReadableStreamDefaultController<Uint8Array>) => {
      const { done, value } = await this.#watch(reader.read());
      if (done) return controller.close();
      bytes += value.length;
      if (bytes <= MAX_ANSWER_BYTES) return controller.enqueue(value);
      await reader.cancel();
      throw new AnswerTooLarge();
    };
    // Nothing is read ahead, so the time that a slow reader takes is no silence of the server.
    return new ReadableStream({ pull, cancel: (reason) => reader.cancel(reason) }, { highWaterMark: 0 });
  }

  #watch<T>(awaited: Promise<T>): Promise<T> {
    const end = () => this.#silence.abort(new Error(`it sent nothing for ${this.#timeoutMs} ms`));
    const timer = setTimeout(end, Math.min(this.#timeoutMs, MAX_TIMER_MS));
    return awaited.finally(() => clearTimeout(timer));
  }
}

type Dispatcher = NonNullable<RequestInit['dispatcher']>;

/** Where Node's fetch finds the dispatcher of the process, which knows its proxies. */
const GLOBAL_DISPATCHER = Symbol.for('undici.globalDispatcher.2');

/** The dispatcher of the process, without the 300 s after which it gives up on headers or on a body. */
const WITHOUT_TIMEOUTS = {
  dispatch: (options, handler) => {
    const dispatcher: Dispatcher = Reflect.get(globalThis, GLOBAL_DISPATCHER);
    return dispatcher.dispatch({ ...options, headersTimeout: 0, bodyTimeout: 0 }, handler);
  },
} as Dispatcher;
