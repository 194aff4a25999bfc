import { createServer, type IncomingHttpHeaders, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import type { ServiceRequest } from '../../../protocols/api/service.ts';

export type Respond = (response: ServerResponse) => unknown;

export const send =
  (body: unknown, status = 200, headers = {}): Respond =>
  (response) =>
    response
      .writeHead(status, { 'content-type': 'application/json', ...headers })
      .end(typeof body === 'string' ? body : JSON.stringify(body));

export async function startService(t: TestContext, respond: Respond) {
  const calls: { path?: string; headers: IncomingHttpHeaders; body: ServiceRequest }[] = [];
  const server = createServer(async (request, response) => {
    calls.push({ path: request.url, headers: request.headers, body: (await json(request)) as ServiceRequest });
    respond(response);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const close = () => server.close().closeAllConnections();
  t.after(close);
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, calls, close };
}
