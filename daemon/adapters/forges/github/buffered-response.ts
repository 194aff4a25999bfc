import { reportDiscarded } from '../../runtime/garbage.ts';

/** Only such responses count towards a garbage collection. V8 frees the others soon enough. */
const LARGE_BYTES = 2 ** 20;

/**
 * A response whose body has been read, with the two methods that Octokit calls. `Response` would copy the body several
 * times, and a diff can have 20 MB.
 */
export class BufferedResponse extends Response {
  override readonly url: string;
  readonly #body: Uint8Array<ArrayBuffer>;

  constructor(body: Uint8Array<ArrayBuffer>, { url, status, statusText, headers }: Response) {
    super(null, { status, statusText, headers });
    this.url = url;
    this.#body = body;
  }

  override readonly arrayBuffer = async (): Promise<ArrayBuffer> => this.#body.slice().buffer;

  override readonly text = async (): Promise<string> => {
    // The received chunks, the body and its text are all garbage once the text is parsed.
    if (this.#body.length > LARGE_BYTES) reportDiscarded(3 * this.#body.length);
    return new TextDecoder().decode(this.#body);
  };
}
