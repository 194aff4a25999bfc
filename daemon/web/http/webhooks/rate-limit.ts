import { BoundedMap } from '#lib/bounded-map.ts';

export interface RateLimitOptions {
  /** Requests a second from one source, on average. */
  readonly perSource: number;
  /** Requests a source may make at once. */
  readonly burst: number;
}

/** `limited` returns the seconds to wait, or 0 if the request is allowed. */
export interface RateLimit {
  limited(source: string): number;
}

/** Maximum number of tracked sources. Beyond it, the source with the oldest window is evicted. */
const MAX_SOURCES = 16_384;

/**
 * Fixed-window rate limiter: allows each source `burst` requests per window of `burst / perSource` seconds.
 * @param now returns monotonic milliseconds
 */
export function createRateLimit({ perSource, burst }: RateLimitOptions, now: () => number): RateLimit {
  const windowMs = Math.ceil((burst / perSource) * 1_000);
  const windows = new BoundedMap<string, { readonly end: number; requests: number }>(MAX_SOURCES);
  const startWindow = (source: string, time: number) => {
    const window = { end: time + windowMs, requests: 0 };
    windows.set(source, window);
    return window;
  };
  return {
    limited: (source) => {
      const time = now();
      const known = windows.get(source);
      const window = known !== undefined && time < known.end ? known : startWindow(source, time);
      window.requests += 1;
      return window.requests <= burst ? 0 : Math.ceil((window.end - time) / 1_000);
    },
  };
}

/** Returns an IPv4 address, or the /64 of an IPv6 address, because a sender usually has that whole network. */
export function toRateLimitKey(address: string | undefined): string {
  if (address === undefined) return 'unknown';
  if (!address.includes(':')) return address;
  const mapped = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(address);
  if (mapped?.[1] !== undefined) return mapped[1];
  const [head = '', tail = ''] = address.split('::', 2);
  const front = head === '' ? [] : head.split(':');
  const back = tail === '' ? [] : tail.split(':');
  const groups = [...front, ...Array<string>(Math.max(0, 8 - front.length - back.length)).fill('0'), ...back];
  return `${groups.slice(0, 4).join(':')}::/64`;
}
