import type { IncomingMessage } from 'node:http';
import { PAGE_HEADER } from '../../../protocols/api/page-header.ts';

/**
 * False for requests that a browser sends on behalf of another site. Browsers add a person's cookies, and call from her
 * address, for every page that she has open. With each request that could change something, and with each WebSocket,
 * they name the page. SameSite does not suffice, because it ignores ports.
 */
export function isFromOwnPage({ headers }: IncomingMessage): boolean {
  const { origin, host, 'sec-fetch-site': site } = headers;
  if (origin === undefined || URL.parse(origin)?.host === host) return true;
  // A proxy may have rewritten Host. Browsers send Sec-Fetch-Site only over HTTPS and to localhost.
  return site === undefined ? headers[PAGE_HEADER] !== undefined : site === 'same-origin';
}
