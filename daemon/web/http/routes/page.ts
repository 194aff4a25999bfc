import { readFile } from 'node:fs/promises';
import { extname, join } from 'node:path';
import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import type { Routes } from '../app.ts';
import { relativeRoot } from './relative-root.ts';

/** Every URL below this path serves the page, which does its own routing. */
export const PAGE_PATH = '/ui';

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
};

/** No third-party scripts, styles or images, no framing, and no cross-origin requests. */
const CONTENT_SECURITY_POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

const SECURITY_HEADERS = {
  'content-security-policy': CONTENT_SECURITY_POLICY,
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
};

const YEAR_SECONDS = 31_536_000;

/**
 * The dashboard: static files without any data, so they need no authentication.
 * @param directory contains the built page
 */
export function pageRoutes(directory: string): Routes {
  return (app) => {
    const config = { open: true };
    app.get('/', { config, schema: { hide: true } }, async (_, reply) => reply.redirect(`.${PAGE_PATH}/`));
    const asset = { hide: true, params: z.object({ name: z.string().regex(/^[\w-]+\.(js|css|svg)$/) }) };
    app.get(`${PAGE_PATH}/assets/:name`, { config, schema: asset }, async ({ params: { name }, headers }, reply) => {
      // Their names contain a hash of their content.
      reply.headers({
        ...SECURITY_HEADERS,
        'cache-control': `public, max-age=${YEAR_SECONDS}, immutable`,
        vary: 'accept-encoding',
      });
      reply.type(CONTENT_TYPES[extname(name)] ?? 'application/octet-stream');
      const acceptsBrotli = /\bbr\b/.test(String(headers['accept-encoding'] ?? ''));
      if (acceptsBrotli) reply.header('content-encoding', 'br');
      return readPageFile(directory, join('assets', acceptsBrotli ? `${name}.br` : name));
    });
    for (const url of [PAGE_PATH, `${PAGE_PATH}/*`]) {
      app.get(url, { config, schema: { hide: true } }, async (request, reply) => {
        reply.headers({ ...SECURITY_HEADERS, 'cache-control': 'no-cache' }).type('text/html; charset=utf-8');
        const page = String(await readPageFile(directory, 'index.html'));
        return page.replaceAll('"./assets/', `"${relativeRoot(request.url)}${PAGE_PATH.slice(1)}/assets/`);
      });
    }
  };
}

/** @throws MeshError `page-missing` */
async function readPageFile(directory: string, file: string): Promise<Buffer> {
  try {
    return await readFile(join(directory, file));
  } catch (error) {
    const fix = 'Reload the page: the node may have been upgraded. If it runs from source, run `npm run build:page`.';
    throw new MeshError('page-missing', { problem: `${file} does not exist`, fix }, { cause: error });
  }
}
