import { Client, StreamableHTTPClientTransport, type Transport } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { asObject } from '#lib/json.ts';
import type { Secret } from '../../../node/config/secret.ts';
import { repairToolList } from './tool-list.ts';

export interface McpEndpoint {
  readonly url?: string;
  readonly token?: Secret;
  readonly command?: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly secrets: Readonly<Record<string, Secret>>;
  /** Names of the tools to list. */
  readonly allowed: readonly string[];
  readonly startTimeoutMs: number;
}

/** Besides these, a program inherits only PATH, HOME and the like: the environment of a node holds its secrets. */
const NETWORK_VARIABLE = /^(?:(?:https?|no)_proxy|NODE_EXTRA_CA_CERTS|SSL_CERT_FILE)$/i;
export const MAX_RESPONSE_BYTES = 8_000_000;
/** A program that ignores the request for its protocol versions is started with the old protocol after this time. */
const MAX_PROBE_MS = 20_000;
const MAX_STDERR_CHARS = 4_000;

/** Connects to a server, or starts it. */
export async function openSession(endpoint: McpEndpoint, version: string, signal: AbortSignal): Promise<Client> {
  const { url, allowed, startTimeoutMs: timeout } = endpoint;
  const probe = { timeoutMs: url === undefined ? Math.min(timeout, MAX_PROBE_MS) : timeout };
  const client = new Client({ name: 'mindmesh', version }, { versionNegotiation: { mode: 'auto', probe } });
  let stderr = '';
  const transport =
    url === undefined
      ? createProcess(endpoint, (text) => {
          stderr = (stderr + text).slice(-MAX_STDERR_CHARS);
        })
      : createHttp(url, endpoint.token);
  try {
    await client.connect(transport, { timeout, signal });
    const deliver = transport.onmessage;
    transport.onmessage = (message, extra) => deliver?.(repairToolList(message, allowed), extra);
    return client;
  } catch (cause) {
    await transport.close().catch(() => {});
    const lastLine = stderr.trim().split('\n').at(-1);
    if (asObject(cause).code === 'REQUEST_TIMEOUT') {
      const output = lastLine ? `; its last output was: ${lastLine}` : '';
      const problem = `${url === undefined ? 'the start of the program' : 'the connection'} timed out after ${timeout / 1_000} s`;
      throw new DOMException(problem + output, 'TimeoutError');
    }
    throw lastLine ? new Error(`the server failed to start: ${lastLine}`, { cause }) : cause;
  }
}

function createProcess({ command = [], env, secrets }: McpEndpoint, onStderr: (text: string) => void): Transport {
  const [program = '', ...args] = command;
  const network = Object.entries(process.env).filter(([name]) => NETWORK_VARIABLE.test(name));
  const revealed = Object.entries(secrets).map(([name, secret]) => [name, secret.reveal()]);
  const transport = new StdioClientTransport({
    command: program,
    args,
    env: { ...Object.fromEntries(network), ...env, ...Object.fromEntries(revealed) },
    stderr: 'pipe',
    maxBufferSize: MAX_RESPONSE_BYTES,
  });
  transport.stderr?.on('data', (chunk) => onStderr(String(chunk)));
  return transport;
}

function createHttp(url: string, token: Secret | undefined): Transport {
  return new StreamableHTTPClientTransport(new URL(url), {
    fetch: async (target, init) => {
      const headers = new Headers(init?.headers);
      if (token !== undefined) headers.set('authorization', `Bearer ${token.reveal()}`);
      const response = await fetch(target, { ...init, headers });
      return response.body === null ? response : new Response(response.body.pipeThrough(limitBytes()), response);
    },
  });
}

function limitBytes(): TransformStream<Uint8Array, Uint8Array> {
  let bytes = 0;
  return new TransformStream({
    transform: (chunk, controller) => {
      bytes += chunk.length;
      if (bytes > MAX_RESPONSE_BYTES) throw new Error('the result exceeds 8 MB');
      controller.enqueue(chunk);
    },
  });
}
