import { once } from 'node:events';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';

/** Makes an older Gitea paginate like 1.26 and Forgejo, where a request without a page gets the first one. */
export async function startPagingProxy(target: string): Promise<{ readonly url: string; stop(): void }> {
  const server = createServer((request, response) => {
    const { method, headers } = request;
    const url = new URL(`${target}${request.url}`);
    if (method === 'GET' && url.pathname.startsWith('/api/v1/') && !(Number(url.searchParams.get('page')) > 0))
      url.searchParams.set('page', '1');
    const upstream = forward(url, { method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    request.pipe(upstream.on('error', () => response.destroy()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    stop: () => server.close().closeAllConnections(),
  };
}
