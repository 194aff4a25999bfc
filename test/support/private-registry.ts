import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';

/** A file, or the URL to which the registry redirects. */
type Entry = string | Buffer | URL;

export interface PrivateRegistry extends AsyncDisposable {
  /** Without a slash at the end. */
  readonly url: string;
  readonly host: string;
  /** By decoded path. */
  readonly files: Map<string, Entry>;
  readonly requests: Pick<IncomingMessage, 'url' | 'headers'>[];
}

/** Starts a registry that demands this `Authorization` header, if any. Its error pages quote the header that it got. */
export async function startPrivateRegistry(authorization?: string): Promise<PrivateRegistry> {
  const files = new Map<string, Entry>();
  const requests: PrivateRegistry['requests'] = [];
  const server = createServer(({ url = '', headers }, response) => {
    requests.push({ url, headers });
    const file = files.get(decodeURIComponent(url));
    if (authorization !== undefined && headers.authorization !== authorization)
      response.writeHead(401).end(`wrong login: ${headers.authorization}`);
    else if (file === undefined) response.writeHead(404).end(`not found for ${headers.authorization}`);
    else if (file instanceof URL) response.writeHead(302, { location: file.href }).end();
    else response.writeHead(200, { 'content-type': url.endsWith('/') ? 'text/html' : 'application/json' }).end(file);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url: `http://${host}`, host, files, requests, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}
