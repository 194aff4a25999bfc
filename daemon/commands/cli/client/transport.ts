import { type ClientRequest, type RequestOptions, request } from 'node:http';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { OriginConnection } from '../../../adapters/network/process-wide.ts';
import { invalidResponseError, isProblem, parseErrorResponse } from './error-response.ts';

/** How a command reaches a daemon, and how transport failures are reported. */
export interface Transport {
  /** Display name. */
  readonly name: string;
  /** Path of the unix socket; absent over HTTP. Some endpoints are served only on the socket. */
  readonly socket?: string;
  request(path: string, options: RequestOptions): ClientRequest;
  /** Builds the error for a request that got no response. */
  toError(error?: unknown): MeshError;
  /** Builds the error for a response with an error status. */
  toStatusError(status: number, body: string): MeshError;
  /** Builds the error for a response that is not JSON. */
  toParseError(problem: string): MeshError;
}

const DEV_MESH_HINT = 'Start it with `mindmesh run`, or use --node orchestrator to reach the running `mindmesh dev`.';

export interface SocketOptions {
  /** A `mindmesh dev` is running, but the socket is not one of its own. */
  readonly isDevElsewhere?: boolean;
}

export function createSocketTransport(socket: string, { isDevElsewhere = false }: SocketOptions = {}): Transport {
  return {
    name: socket,
    socket,
    toStatusError: parseErrorResponse,
    toParseError: invalidResponseError,
    request: (path, options) => {
      const headers = { host: 'localhost', ...options.headers };
      // The server name is only used for TLS, and Node would take 8 ms to derive it.
      return request({ ...options, path, socketPath: socket, headers, servername: '' } as RequestOptions);
    },
    toError: (error) => {
      const code = error instanceof Error && 'code' in error ? error.code : undefined;
      if (code === 'EACCES' || code === 'EPERM') {
        const fix = 'Run the command as the user that the daemon runs as: sudo -u USER mindmesh …';
        return new MeshError('not-allowed', { who: 'this user', action: `open ${socket}` }, { cause: error, fix });
      }
      return new MeshError('daemon-down', { socket }, { cause: error, ...(isDevElsewhere && { fix: DEV_MESH_HINT }) });
    },
  };
}

/** @param base may have a path, for a daemon behind a proxy @param token the daemon's API token; empty means none */
export function createHttpTransport(base: URL, token = '', connection?: OriginConnection): Transport {
  // Drops any credentials in the URL.
  const url = `${base.origin}${base.pathname.replace(/\/$/, '')}`;
  // Loaded only for https: TLS takes 25 ms, which every command would pay.
  const send = base.protocol === 'https:' ? process.getBuiltinModule('node:https').request : request;
  const unknownApiError = (problem: string) => new MeshError('api-unknown', { url, problem });
  if (/[^\t\x20-\x7e\x80-\xff]/.test(token)) {
    const fix = 'Set it to the token alone, as `mindmesh token create NAME -o name` prints it.';
    throw new MeshError('usage', { problem: 'MINDMESH_TOKEN has a line break or another invalid character' }, { fix });
  }
  return {
    name: url,
    request: (path, options) => {
      const headers = { ...options.headers, ...(token !== '' && { authorization: `Bearer ${token}` }) };
      return send(`${url}${path}`, { ...options, headers, agent: connection?.agent });
    },
    toError: (error) => {
      connection?.explain(error);
      const problem = error === undefined ? 'the server closed the connection' : errorMessage(error);
      return new MeshError('api-unreachable', { url, problem }, { cause: error });
    },
    toStatusError: (status, body) => {
      if (!isProblem(body))
        return unknownApiError(`the response has status ${status} and is not a mindmesh problem document`);
      if (status !== 401) return parseErrorResponse(status, body);
      return new MeshError('token-refused', { url, token: token === '' ? 'a token' : 'another token' });
    },
    toParseError: unknownApiError,
  };
}
