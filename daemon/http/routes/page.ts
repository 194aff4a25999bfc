import { readFile } from 'node:fs/promises';
import { extname, join } from 'node:path';
import * as z from 'zod';
import { MeshError } from '../../../protocols/errors.ts';
import type { Routes } from '../app.ts';
import { relativeRoot } from './relative-root.ts';

/** Below this path, every address shows the page: it reads the rest itself. */
export const PAGE_PATH = '/ui';

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
};

/** No script, style or picture of anybody else, no frame around the page, and no request to another server. */
const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

const SAFE_HEADERS = {
  'content-security-policy': POLICY,
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
};

const YEAR_SECONDS = 31_536_000;

/** The dashboard: files without any data, so everybody may load them. @param folder with the built page */
export function pageRoutes(folder: string): Routes {
  return (app) => {
    const config = { open: true };
    app.get('/', { config, schema: { hide: true } }, async (_, reply) => reply.redirect(`.${PAGE_PATH}/`));
    const asset = { hide: true, params: z.object({ name: z.string().regex(/^[\w-]+\.(js|css|svg)$/) }) };
    app.get(`${PAGE_PATH}/assets/:name`, { config, schema: asset }, async ({ params: { name }, headers }, reply) => {
      // Their names contain a hash of their content.
      reply.headers({
        ...SAFE_HEADERS,
        'cache-control': `public, max-age=${YEAR_SECONDS}, immutable`,
        vary: 'accept-encoding',
      });
      reply.type(CONTENT_TYPES[extname(name)] ?? 'application/octet-stream');
      const isPacked = /\bbr\b/.test(String(headers['accept-encoding'] ?? ''));
      if (isPacked) reply.header('content-encoding', 'br');
      return read(folder, join('assets', isPacked ? `${name}.br` : name));
    });
    for (const url of [PAGE_PATH, `${PAGE_PATH}/*`]) {
      app.get(url, { config, schema: { hide: true } }, async (request, reply) => {
        reply.headers({ ...SAFE_HEADERS, 'cache-control': 'no-cache' }).type('text/html; charset=utf-8');
        const page = String(await read(folder, 'index.html'));
        return page.replaceAll('"./assets/', `"${relativeRoot(request.url)}${PAGE_PATH.slice(1)}/assets/`);
      });
    }
  };
}

/** @throws MeshError `page-missing` */
async function read(folder: string, file: string): Promise<Buffer> {
  try {
    return await readFile(join(folder, file));
  } catch (error) {
    const fix =
      'Reload the page: the node may have been upgraded. When it runs from the sources, call `npm run build:page`.';
    throw new MeshError('page-missing', { problem: `${file} does not exist`, fix }, { cause: error });
  }
}
