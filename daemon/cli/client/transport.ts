import { type ClientRequest, type RequestOptions, request } from 'node:http';
import { MeshError, messageOf } from '../../../protocols/errors.ts';
import type { Connection } from '../../network/process-wide.ts';
import { isProblem, refusalOf, unreadable } from './refusal.ts';

/** How a command reaches a daemon, and how failures on the way are reported. */
export interface Transport {
  /** For people. */
  readonly name: string;
  /** Path of the unix socket; absent over HTTP. Some endpoints are served only on the socket. */
  readonly socket?: string;
  request(path: string, options: RequestOptions): ClientRequest;
  /** Describes a request without an answer. */
  faultOf(error?: unknown): MeshError;
  /** Describes an answer with an error status. */
  refusalOf(status: number, body: string): MeshError;
  /** Describes an answer that is no JSON. */
  garbled(problem: string): MeshError;
}

const DEV_RUNS = 'Start it with `mindmesh run`. A `mindmesh dev` is running: reach it with --node orchestrator.';

export interface SocketOptions {
  /** A `mindmesh dev` is running, but the socket is not one of its own. */
  readonly isDevElsewhere?: boolean;
}

export function socketTransport(socket: string, { isDevElsewhere = false }: SocketOptions = {}): Transport {
  return {
    name: socket,
    socket,
    refusalOf,
    garbled: unreadable,
    request: (path, options) => {
      const headers = { host: 'localhost', ...options.headers };
      // A server name is only for TLS, and Node would take 8 ms to find one.
      return request({ ...options, path, socketPath: socket, headers, servername: '' } as RequestOptions);
    },
    faultOf: (error) => {
      const code = error instanceof Error && 'code' in error ? error.code : undefined;
      if (code === 'EACCES' || code === 'EPERM') {
        const fix = 'Run the command as the user that the daemon runs as: sudo -u USER mindmesh …';
        return new MeshError('not-allowed', { who: 'this user', action: `open ${socket}` }, { cause: error, fix });
      }
      return new MeshError('daemon-down', { socket }, { cause: error, ...(isDevElsewhere && { fix: DEV_RUNS }) });
    },
  };
}

/** @param base may have a path, for a daemon behind a proxy @param token of the daemon; empty counts as not set */
export function httpTransport(base: URL, token = '', connection?: Connection): Transport {
  // Without credentials that the address may contain.
  const url = `${base.origin}${base.pathname.replace(/\/$/, '')}`;
  // Loaded only for https: TLS takes 25 ms, which every command would pay.
  const send = base.protocol === 'https:' ? process.getBuiltinModule('node:https').request : request;
  const stranger = (problem: string) => new MeshError('api-unknown', { url, problem });
  return {
    name: url,
    request: (path, options) => {
      const headers = { ...options.headers, ...(token !== '' && { authorization: `Bearer ${token}` }) };
      return send(`${url}${path}`, { ...options, headers, agent: connection?.agent });
    },
    faultOf: (error) => {
      connection?.explain(error);
      const problem = error === undefined ? 'it ended the connection' : messageOf(error);
      return new MeshError('api-unreachable', { url, problem }, { cause: error });
    },
    refusalOf: (status, body) => {
      if (!isProblem(body)) return stranger(`it answers ${status} without a problem document of mindmesh`);
      if (status !== 401) return refusalOf(status, body);
      return new MeshError('token-refused', { url, token: token === '' ? 'a token' : 'another token' });
    },
    garbled: stranger,
  };
}
