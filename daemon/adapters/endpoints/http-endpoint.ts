import { once } from 'node:events';
import { connect } from 'node:net';
import { parseJson } from '#lib/json.ts';
import type { Endpoint } from '#roles/ports/endpoints.ts';
import { resolveProxy } from '../network/process-wide.ts';
import { type EndpointOptions, failed, fetchService, quote, unavailable } from './service-fetch.ts';

/** Calls a service with the contract of `POST /process`. */
export function createHttpEndpoint(options: EndpointOptions): Endpoint {
  const { name } = options;
  const url = new URL(options.url);
  url.pathname = url.pathname.replace(/(\/process)?\/*$/, '/process');
  return {
    send: async (request, signal) => {
      const headers = { 'content-type': 'application/json', 'idempotency-key': request.key };
      const init = { method: 'POST', headers, body: JSON.stringify(request), signal, isTask: true };
      const { status, type, text } = await fetchService(options, url, init);
      // Another 2xx, such as 202, means that the work is not done.
      if (status !== 200)
        throw failed(name, `it responded to POST ${url.pathname} with HTTP ${status}: ${quote(text)}`);
      // Small servers often send JSON without its type. Broken JSON must not pass for a text without findings.
      const isJson = type.includes('json') || /^\s*\{/.test(text);
      if (!isJson && /^text\/(plain|markdown)/.test(type)) return { answer: text };
      const answer = parseJson(text);
      if (answer !== undefined) return { answer };
      throw failed(name, `its answer is neither valid JSON nor text/plain: ${quote(text)}`);
    },
    // Only connects, because a small program may treat any request as a task.
    probe: async (signal) => {
      if ((await resolveProxy(url)) !== undefined) return;
      const port = Number(url.port) || (url.protocol === 'https:' ? 443 : 80);
      const socket = connect({ host: url.hostname.replaceAll(/[[\]]/g, ''), port });
      try {
        await once(socket, 'connect', { signal });
      } catch (cause) {
        throw unavailable(name, signal.aborted ? signal.reason : cause);
      } finally {
        socket.destroy();
      }
    },
  };
}
