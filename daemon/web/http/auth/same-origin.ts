import type { IncomingMessage } from 'node:http';
import { PAGE_HEADER } from '#protocols/api/page-header.ts';

/**
 * CSRF check: false for requests that a browser sends on behalf of another site. Any open page can send requests with
 * the user's cookies and from the user's address, but browsers add Origin to every state-changing request and
 * WebSocket. SameSite does not suffice, because it ignores ports.
 */
export function isSameOrigin({ headers }: IncomingMessage): boolean {
  const { origin, host, 'sec-fetch-site': site } = headers;
  if (origin === undefined || URL.parse(origin)?.host === host) return true;
  // A proxy may have rewritten Host. Browsers send Sec-Fetch-Site only over HTTPS and to localhost.
  return site === undefined ? headers[PAGE_HEADER] !== undefined : site === 'same-origin';
}
