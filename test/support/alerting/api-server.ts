import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface ApiServer {
  /** The path of the file. */
  readonly kubeconfig: string;
  readonly stop: () => Promise<void>;
}

/** Serves a Kubernetes API. `respond` returns the body for a path, or undefined if nothing is there. */
export async function startApiServer(respond: (path: string) => unknown): Promise<ApiServer> {
  const server = createServer(({ url = '' }, response) => {
    const body = respond(url.replace(/\?.*/, ''));
    response.writeHead(body ? 200 : 404).end(typeof body === 'string' ? body : JSON.stringify(body ?? {}));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-kubeconfig-'));
  const cluster = { server: `http://127.0.0.1:${Object(server.address()).port}`, 'insecure-skip-tls-verify': true };
  const config = {
    clusters: [{ name: 'c', cluster }],
    users: [{ name: 'u', user: {} }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'x',
  };
  await writeFile(join(dir, 'config'), JSON.stringify(config));
  const stop = () => {
    server.close().closeAllConnections();
    return rm(dir, { recursive: true });
  };
  return { kubeconfig: join(dir, 'config'), stop };
}
