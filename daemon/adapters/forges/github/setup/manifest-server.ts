import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { escapeHtml } from '#lib/html.ts';
import { errorMessage } from '#protocols/errors.ts';
import { type AppRequest, buildManifest, toAppsUrl } from './manifest.ts';

export interface ManifestServer {
  /** The page that a person opens. Its path is random, because it reveals the state. */
  readonly url: URL;
  /** Waits for a redemption in progress, because GitHub returns the key only once. */
  close(): Promise<void>;
}

const CALLBACK_PATH = '/created';
const CODE = /^[\w-]{1,200}$/;

/**
 * Serves, on loopback, the page that posts a manifest to GitHub, and the callback that GitHub redirects to.
 * @param redeem stores the App for a code, and returns the browser's next URL. After a failure, a reload retries it.
 */
export async function serveManifest(
  app: AppRequest,
  redeem: (code: string) => Promise<string>,
): Promise<ManifestServer> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/${randomBytes(16).toString('hex')}`);
  const state = randomBytes(16).toString('hex');
  let redeeming: Promise<string> | undefined;

  async function handleCallback(query: URLSearchParams, response: ServerResponse): Promise<void> {
    const code = query.get('code') ?? '';
    if (query.get('state') !== state || !CODE.test(code))
      return sendPage(
        response,
        403,
        'This link does not belong to the running <code>mindmesh init</code>. Open the URL that it printed.',
      );
    redeeming ??= redeem(code);
    try {
      response.writeHead(303, { location: await redeeming }).end();
    } catch (error) {
      redeeming = undefined;
      sendPage(response, 502, `${escapeHtml(errorMessage(error))}<p>Reload this page to try again.`);
    }
  }

  server.on('request', (request, response) => {
    const requested = URL.parse(request.url ?? '', url.href);
    if (requested?.pathname === CALLBACK_PATH) void handleCallback(requested.searchParams, response);
    else if (requested?.pathname === url.pathname) sendPage(response, 200, renderForm(app, url.origin, state));
    else sendPage(response, 404, 'Page not found. Open the full URL that <code>mindmesh init</code> printed.');
  });
  return {
    url,
    close: async () => {
      server.close();
      await Promise.allSettled([redeeming]);
      server.closeAllConnections();
    },
  };
}

function renderForm(app: AppRequest, origin: string, state: string): string {
  const manifest = JSON.stringify(buildManifest(app, `${origin}${CALLBACK_PATH}`));
  const permissions = Object.entries(app.permissions).map(([name, level]) => `<li>${name}: ${level}`);
  return `<h1>Create a GitHub App for ${escapeHtml(app.owner.login)}</h1>
<p>The App’s private key is sent only to the machine that runs <code>mindmesh init</code>. The App gets these permissions:
<ul>${permissions.join('')}</ul>
<form method="post" action="${escapeHtml(toAppsUrl(app.siteUrl, app.owner))}/new?state=${state}">
<input type="hidden" name="manifest" value="${escapeHtml(manifest)}">
<button autofocus style="font: inherit">Continue on GitHub</button>
</form>`;
}

function sendPage(response: ServerResponse, status: number, html: string): void {
  response.writeHead(status, { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-store' });
  response.end(`<!doctype html><html lang="en"><title>mindmesh init</title><meta name="color-scheme" content="light dark">
<body style="font: 1rem/1.5 system-ui; max-width: 36rem; margin: 4rem auto">${html}`);
}
