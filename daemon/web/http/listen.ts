import { once } from 'node:events';
import { chmod, mkdir, rm } from 'node:fs/promises';
import type { Server } from 'node:http';
import { connect } from 'node:net';
import { dirname } from 'node:path';
import { toConnectableHost } from '#lib/connectable-host.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';

export interface TcpAddress {
  readonly host: string;
  /** 0: any free port. */
  readonly port: number;
}

/** A unix socket that only this user may open. */
interface SocketAddress {
  readonly path: string;
}

export type Address = TcpAddress | SocketAddress;

/**
 * @param surface the name of the server, for error messages
 * @returns the address as a URL, or the path of the socket
 * @throws MeshError `port-in-use`, `address-unusable` or `socket-unusable`.
 */
export async function listen(server: Server, address: Address, surface: string): Promise<string> {
  try {
    if ('path' in address) await listenOnSocket(server, address.path);
    else await bind(server, address);
    return formatUrl(server, address);
  } catch (error) {
    throw toListenError(error, address, surface);
  }
}

async function listenOnSocket(server: Server, path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await bindPrivately(server, path).catch(async (error: unknown) => {
    // A killed daemon leaves a stale socket behind. If the socket accepts connections, the daemon is alive.
    if (getErrorCode(error) !== 'EADDRINUSE' || (await acceptsConnections(path))) throw error;
    await rm(path, { force: true });
    await bindPrivately(server, path);
  });
}

/** Creates the socket with its final mode, so that others can never open it: bind() happens inside listen(). */
async function bindPrivately(server: Server, path: string): Promise<void> {
  const before = process.umask(0o177);
  try {
    await bind(server, { path }, () => process.umask(before));
  } finally {
    process.umask(before);
  }
  await chmod(path, 0o600);
}

async function bind(server: Server, address: Address, afterBind = () => {}): Promise<void> {
  const listening = once(server, 'listening');
  try {
    server.listen(address);
  } finally {
    afterBind();
  }
  await listening;
}

function acceptsConnections(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path);
    const settle = (alive: boolean) => {
      socket.destroy();
      resolve(alive);
    };
    socket.once('connect', () => settle(true));
    socket.once('error', () => settle(false));
  });
}

function formatUrl(server: Server, address: Address): string {
  if ('path' in address) return address.path;
  const bound = server.address();
  const port = typeof bound === 'object' && bound !== null ? bound.port : address.port;
  return `http://${toConnectableHost(address.host)}:${port}`;
}

function toListenError(error: unknown, address: Address, surface: string): MeshError {
  const isInUse = getErrorCode(error) === 'EADDRINUSE';
  const problem = isInUse ? 'the address is already in use' : errorMessage(error);
  if ('path' in address) {
    return new MeshError('socket-unusable', { path: address.path, surface, problem }, { cause: error });
  }
  const { host, port } = address;
  return isInUse
    ? new MeshError('port-in-use', { host, port, surface }, { cause: error })
    : new MeshError('address-unusable', { host, port, surface, problem }, { cause: error });
}

function getErrorCode(error: unknown): unknown {
  return error instanceof Error && 'code' in error ? error.code : undefined;
}

const IDLE_CHECK_MS = 20;

/**
 * Stops accepting connections, closes idle ones, lets in-flight requests finish, and destroys connections that are
 * still open after `graceMs`.
 */
export async function closeServer(server: Server, graceMs: number): Promise<void> {
  if (!server.listening) return;
  const closed = new Promise<void>((resolve) => server.close(() => resolve()));
  // Node closes idle connections only once, when close() is called; others become idle after their response.
  const idle = setInterval(() => server.closeIdleConnections(), IDLE_CHECK_MS);
  const grace = setTimeout(() => server.closeAllConnections(), graceMs);
  await closed;
  clearInterval(idle);
  clearTimeout(grace);
}
