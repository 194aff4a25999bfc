import { randomUUID } from 'node:crypto';
import { BoundedCache } from './bounded-cache.ts';

interface CachedResponse {
  readonly etag: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array<ArrayBuffer>;
}

const CACHE_BYTES = 8 * 2 ** 20;
const MAX_RESPONSE_BYTES = 2 * 2 ** 20;
/** All other headers, such as those of rate limits, are taken from the latest response. */
const CACHED_HEADERS = ['content-type', 'link'];

/**
 * Repeats reads with their ETag. GitHub is asked every time, so nothing is ever stale, but its 304 costs no rate limit.
 * https://docs.github.com/rest/using-the-rest-api/best-practices-for-using-the-rest-api#use-conditional-requests-if-appropriate
 */
export class ConditionalFetch {
  readonly #cache = new BoundedCache<CachedResponse>(CACHE_BYTES);

  /** Returns a `fetch` for one credential. All share the memory, but none sees the responses of another. */
  wrap(send: typeof fetch): typeof fetch {
    const scope = randomUUID();
    return async (input, init) => {
      if (init?.method !== 'GET') return send(input, init);
      const headers = new Headers(init.headers);
      const key = `${scope} ${headers.get('accept')} ${String(input)}`;
      const known = this.#cache.get(key);
      if (known !== undefined) headers.set('if-none-match', known.etag);
      const response = await send(input, { ...init, headers });
      if (response.status === 304 && known !== undefined) {
        return new Response(known.body, { headers: { ...Object.fromEntries(response.headers), ...known.headers } });
      }
      this.#cache.delete(key);
      const etag = response.headers.get('etag');
      if (response.status !== 200 || etag === null) return response;
      const body = new Uint8Array(await response.arrayBuffer());
      const kept = Object.fromEntries([...response.headers].filter(([name]) => CACHED_HEADERS.includes(name)));
      if (body.length <= MAX_RESPONSE_BYTES) this.#cache.set(key, { etag, headers: kept, body }, body.length);
      return new Response(body, { headers: response.headers });
    };
  }
}
