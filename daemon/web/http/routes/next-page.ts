import type { FastifyReply } from 'fastify';
import { NEXT_CURSOR } from '#protocols/api/page.ts';

/** Sets the headers that point to the next page of a list, if there is one. */
export function setNextPageHeaders(reply: FastifyReply, next: string | undefined): void {
  if (next === undefined) return;
  const query = new URL(reply.request.url, 'http://localhost').searchParams;
  query.set('cursor', next);
  // A query-only link also works behind a proxy that rewrites host or path.
  reply.header(NEXT_CURSOR, next).header('link', `<?${query}>; rel="next"`);
}
