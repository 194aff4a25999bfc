import { randomUUID } from 'node:crypto';
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';
import { LRUCache } from 'lru-cache';
import { BufferedResponse } from './buffered-response.ts';

interface CachedResponse {
  readonly etag: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Compressed, because each pull request in a list repeats its repository twice. */
  readonly body: Uint8Array<ArrayBuffer>;
}

const CACHE_BYTES = 8 * 2 ** 20;
/** Added to the size of each entry, so that the number of small entries is bounded too. */
const ENTRY_OVERHEAD_BYTES = 1_024;
const MAX_RESPONSE_BYTES = 2 * 2 ** 20;
/** A 304 omits these. All other headers, such as those of rate limits, are taken from the latest response. */
const CACHED_HEADERS = ['content-type', 'link', 'x-oauth-scopes'];

/**
 * Makes repeated reads conditional on their ETag. Every read is revalidated, so nothing is ever stale, but a 304 does
 * not count against the rate limit.
 * https://docs.github.com/rest/using-the-rest-api/best-practices-for-using-the-rest-api#use-conditional-requests-if-appropriate
 */
export class ConditionalFetch {
  readonly #cache = new LRUCache<string, CachedResponse>({
    maxSize: CACHE_BYTES,
    sizeCalculation: ({ body }) => body.length + ENTRY_OVERHEAD_BYTES,
  });

  /** Returns a `fetch` for one credential. All share the cache, but none sees the responses of another. */
  wrap(send: typeof fetch): typeof fetch {
    const scope = randomUUID();
    return async (input, init) => {
      if (init?.method !== 'GET') return send(input, init);
      const headers = new Headers(init.headers);
      const key = `${scope} ${headers.get('accept')} ${String(input)}`;
      const cached = this.#cache.get(key);
      if (cached !== undefined) headers.set('if-none-match', cached.etag);
      const response = await send(input, { ...init, headers });
      if (response.status === 304 && cached !== undefined) {
        return new Response(inflateRawSync(cached.body), {
          headers: { ...Object.fromEntries(response.headers), ...cached.headers },
        });
      }
      this.#cache.delete(key);
      const etag = response.headers.get('etag');
      if (response.status !== 200 || etag === null) return response;
      const body = new Uint8Array(await response.arrayBuffer());
      const cachedHeaders = Object.fromEntries([...response.headers].filter(([name]) => CACHED_HEADERS.includes(name)));
      if (body.length <= MAX_RESPONSE_BYTES)
        this.#cache.set(key, { etag, headers: cachedHeaders, body: compress(body) });
      return new BufferedResponse(body, response);
    };
  }
}

/** Copies the result, which would otherwise keep zlib's whole buffer in memory. */
function compress(body: Uint8Array): Uint8Array<ArrayBuffer> {
  return new Uint8Array(deflateRawSync(body, { level: constants.Z_BEST_SPEED }));
}
