import type { IncomingMessage } from 'node:http';

const PROXY_HEADERS = ['forwarded', 'via', 'x-forwarded-for', 'x-forwarded-host', 'x-forwarded-proto', 'x-real-ip'];

/**
 * True if a request shows signs of a proxy, so that its address says nothing about its sender. nginx adds no header by
 * default, but uses HTTP/1.0, which no browser does.
 */
export function isProxied({ headers, httpVersion }: IncomingMessage): boolean {
  return httpVersion === '1.0' || PROXY_HEADERS.some((name) => headers[name] !== undefined);
}
