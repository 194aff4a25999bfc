import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { type Duplex, pipeline } from 'node:stream';
import { createServer as createTlsServer } from 'node:tls';
import type { Launcher } from '../../daemon/commands/dev/child.ts';

export const PROXY_PASSWORD = 'p@ss/word-of-the-proxy';
/** The only name that resolves, to this machine. */
export const LOCAL_NAME = 'office.company.test';
const CREDENTIALS = `Basic ${Buffer.from(`alice:${PROXY_PASSWORD}`).toString('base64')}`;
const NAMES = 'DNS:*.company.test,DNS:*.github.company.test,DNS:localhost,IP:127.0.0.1';

/** Empties what the machine that runs the tests may have set. */
export const NO_NETWORK_VARIABLES = Object.fromEntries(
  ['HTTPS_PROXY', 'HTTP_PROXY', 'NO_PROXY', 'NODE_USE_ENV_PROXY', 'NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE']
    .flatMap((name) => [name, name.toLowerCase()])
    .map((name) => [name, '']),
);

export type CompanyNetwork = Awaited<ReturnType<typeof startCompanyNetwork>>;

/**
 * A company's network on loopback: a private certificate authority, and proxies that alone know the servers below
 * `company.test`. Like Squid, they ask for a password with 407, and refuse other servers with 403.
 */
export async function startCompanyNetwork() {
  const dir = mkdtempSync('/var/tmp/mindmesh-company-');
  chmodSync(dir, 0o755);
  const { caFile, tls } = makeAuthority(dir);
  const servers: Server[] = [];
  const sockets = new Set<Socket>();
  /** Ports on loopback, by `host:port`. */
  const reachable = new Map<string, number>();
  /** `host:port` of everything that a proxy was asked for. */
  const asked: string[] = [];

  async function listen(server: Server): Promise<number> {
    servers.push(server);
    server.on('connection', (socket) => sockets.add(socket));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }

  async function startProxy({ hasPassword = false, isSecure = false }): Promise<string> {
    const portFor = (target: string, { headers }: IncomingMessage) => {
      asked.push(target);
      if (hasPassword && headers['proxy-authorization'] !== CREDENTIALS) return { refusal: 407 };
      return reachable.has(target) ? { port: reachable.get(target) } : { refusal: 403 };
    };
    const forward = (incoming: IncomingMessage, response: ServerResponse) => {
      const { hostname, port: wanted, pathname, search } = new URL(incoming.url ?? '');
      const { port, refusal = 0 } = portFor(`${hostname}:${wanted || 80}`, incoming);
      if (port === undefined) return void response.writeHead(refusal, { 'proxy-authenticate': 'Basic' }).end();
      const { method, headers } = incoming;
      const onward = request({ host: '127.0.0.1', port, path: `${pathname}${search}`, method, headers }, (answer) =>
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
      );
      incoming.pipe(onward);
    };
    const server = isSecure ? createHttpsServer(tls, forward) : createServer(forward);
    server.on('connect', (incoming: IncomingMessage, socket: Duplex) => {
      socket.on('error', () => socket.destroy());
      const { port, refusal } = portFor(incoming.url ?? '', incoming);
      const headers = 'proxy-authenticate: Basic realm="company"\r\ncontent-length: 0\r\nconnection: close';
      if (port === undefined) return void socket.end(`HTTP/1.1 ${refusal} Refused\r\n${headers}\r\n\r\n`);
      socket.write('HTTP/1.1 200 Connection established\r\n\r\n');
      tunnel(socket, port);
    });
    const credentials = hasPassword ? `alice:${encodeURIComponent(PROXY_PASSWORD)}@` : '';
    return `${isSecure ? `https://${credentials}localhost` : `http://${credentials}127.0.0.1`}:${await listen(server)}`;
  }

  /** Puts TLS with the company's certificate before a plain server; returns its port. */
  const secure = (url: string) => listen(createTlsServer(tls, (socket) => tunnel(socket, Number(new URL(url).port))));

  return {
    dir,
    caFile,
    reachable,
    asked,
    startProxy,
    secure,
    /** Makes a plain server reachable through the proxies as `https://NAME.company.test`, which is returned. */
    async publish(name: string, url: string): Promise<string> {
      reachable.set(`${name}.company.test:443`, await secure(url));
      return `https://${name}.company.test`;
    },
    /** Returns a launcher whose processes ask no name server. It needs root. */
    machine({ command, args }: Launcher, { hasCaInStore = false } = {}): Launcher {
      const mounts = ['hosts', 'nsswitch.conf', ...(hasCaInStore ? ['ssl/certs'] : [])];
      const script = mounts.map((name) => `mount --bind ${join(dir, 'etc', name)} /etc/${name} && `).join('');
      const shell = ['sh', '-c', `${script}unset SSL_CERT_DIR && exec "$@"`, 'sh'];
      return { command: 'unshare', args: ['--mount', ...shell, command, ...args] };
    },
    stop(): void {
      for (const server of servers) server.close();
      for (const socket of sockets) socket.destroy();
      rmSync(dir, { recursive: true, force: true });
    },
  };
}

function tunnel(socket: Duplex, port: number): void {
  pipeline(socket, connect(port, '127.0.0.1'), socket, () => socket.destroy());
}

function makeAuthority(dir: string) {
  const make = (name: string, more: string) => {
    const line = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=${name} ${more}`;
    execFileSync('openssl', `${line} -keyout ${name}.key -out ${name}.pem`.split(' '), { cwd: dir, stdio: 'pipe' });
  };
  make('company', '-addext keyUsage=keyCertSign');
  make('other', '-addext keyUsage=keyCertSign');
  make(
    'server',
    `-CA company.pem -CAkey company.key -addext subjectAltName=${NAMES} -addext basicConstraints=CA:FALSE`,
  );
  const caFile = join(dir, 'company.pem');
  mkdirSync(join(dir, 'etc/ssl/certs'), { recursive: true });
  copyFileSync(caFile, join(dir, 'etc/ssl/certs/ca-certificates.crt'));
  writeFileSync(join(dir, 'etc/hosts'), `127.0.0.1 localhost ${LOCAL_NAME}\n`);
  writeFileSync(join(dir, 'etc/nsswitch.conf'), 'passwd: files\ngroup: files\nhosts: files\n');
  return { caFile, tls: { key: readFileSync(join(dir, 'server.key')), cert: readFileSync(join(dir, 'server.pem')) } };
}
