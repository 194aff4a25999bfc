import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createSecureServer, type SecureServerOptions } from 'node:http2';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo, Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import type { TLSSocket } from 'node:tls';
import { KubeClient } from '../../../daemon/adapters/kube/client.ts';
import { type ClusterChoice, findCluster } from '../../../daemon/adapters/kube/find-cluster.ts';

export const PODS = { resource: 'pods' } as const;
export const PKI = createCertificates();

/** What the server saw of a request, which is also its default response. */
export interface Seen {
  readonly url: string;
  readonly version: string;
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly rawHeaders: readonly string[];
  /** The common name of the client certificate. */
  readonly client?: string;
}

export interface ServerOptions extends SecureServerOptions {
  readonly protocol?: 'plain' | 'http/1.1' | 'h2';
  readonly respond?: (request: IncomingMessage, response: ServerResponse, echo: () => void) => void;
}

export async function listen(t: TestContext, server: Server) {
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket.on('error', () => undefined)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const disconnect = () => {
    for (const socket of sockets) socket.destroy();
  };
  t.after(() => {
    server.close();
    disconnect();
  });
  return { port: (server.address() as AddressInfo).port, sockets, disconnect };
}

/** Starts an API server, and provides a home directory whose kubeconfig leads to it. */
export async function startRig(t: TestContext, { protocol = 'h2', respond, ...tls }: ServerOptions = {}) {
  const home = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-kubeconfig-'));
  t.after(() => home.remove());
  const handle = (request: IncomingMessage, response: ServerResponse) => {
    const { url, httpVersion: version, headers, rawHeaders, socket } = request;
    const client = protocol === 'plain' ? undefined : (socket as TLSSocket).getPeerCertificate().subject?.CN;
    const echo = () => void response.end(JSON.stringify({ url, version, headers, rawHeaders, client }));
    if (respond) respond(request, response, echo);
    else echo();
  };
  const secure = { ...PKI.server, requestCert: true, rejectUnauthorized: false, ...tls };
  const servers = {
    plain: () => createServer(),
    'http/1.1': () => createHttpsServer(secure),
    h2: () => createSecureServer({ allowHTTP1: true, ...secure }),
  };
  const server: Server = servers[protocol]();
  const listening = await listen(t, server.on('request', handle));
  const url = `${protocol === 'plain' ? 'http' : 'https'}://127.0.0.1:${listening.port}`;
  const write = (path: string, content: string | Buffer) => {
    const file = join(home.path, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content, { mode: 0o700 });
    return file;
  };
  const find = (choice: ClusterChoice = {}, env: Readonly<Record<string, string>> = {}) =>
    findCluster(choice, { env: { HOME: home.path, ...env }, accountDir: join(home.path, 'account') });
  const configure = (cluster: object = {}, user: object = {}) =>
    write(
      '.kube/config',
      formatConfig({ server: url, 'certificate-authority-data': btoa(PKI.root.cert), ...cluster }, user),
    );
  const connect = (...args: Parameters<typeof find>) => new KubeClient({ namespace: '' }, { config: find(...args) });
  const ask = async (cluster: object = {}, user: object = {}, ...args: Parameters<typeof find>) => {
    configure(cluster, user);
    return await read(connect(...args));
  };
  return { ...listening, server, url, home: home.path, write, find, configure, connect, ask };
}

export async function read(client: KubeClient): Promise<Seen> {
  return (await client.read(PODS)) as Seen;
}

export function formatConfig(cluster: object, user: object, context = 'work'): string {
  return JSON.stringify({
    'current-context': context,
    contexts: [{ name: context, context: { cluster: 'main', user: 'ann' } }],
    clusters: [{ name: 'main', cluster }],
    users: [{ name: 'ann', user }],
  });
}

function createCertificates() {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-pki-'));
  const create = (name: string, issuer?: string, names?: string) => {
    const line = [
      `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=${name}`,
      `-keyout ${name}.key -out ${name}.pem`,
      ...(issuer ? [`-CA ${issuer}.pem -CAkey ${issuer}.key`] : []),
      ...(names ? [`-addext subjectAltName=${names} -addext basicConstraints=CA:FALSE`] : []),
    ];
    execFileSync('openssl', line.join(' ').split(' '), { cwd: dir.path, stdio: 'pipe' });
    const load = (suffix: string) => readFileSync(join(dir.path, `${name}.${suffix}`), 'utf8');
    return { cert: load('pem'), key: load('key') };
  };
  const [root, middle] = [create('root'), create('middle', 'root')];
  const leaf = create('server', 'middle', 'IP:127.0.0.1,IP:10.0.0.1,DNS:api.test,DNS:localhost');
  return { root, middle, server: { ...leaf, cert: leaf.cert + middle.cert }, ann: create('ann'), bob: create('bob') };
}
