import { Client, StreamableHTTPClientTransport, type Transport } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import type { Secret } from '../../config/secret.ts';

export interface McpEndpoint {
  readonly url?: string;
  readonly token?: Secret;
  readonly command?: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly secrets: Readonly<Record<string, Secret>>;
}

/** Besides these, a program inherits only PATH, HOME and the like: the environment of a node holds its secrets. */
const NETWORK_VARIABLE = /^(?:(?:https?|no)_proxy|NODE_EXTRA_CA_CERTS|SSL_CERT_FILE)$/i;
const MAX_RESPONSE_BYTES = 8_000_000;
const CONNECT_TIMEOUT_MS = 20_000;
const MAX_STDERR_CHARS = 4_000;

/** Connects to a server, or starts it. */
export async function openSession(endpoint: McpEndpoint, version: string, signal: AbortSignal): Promise<Client> {
  const client = new Client({ name: 'mindmesh', version }, { versionNegotiation: { mode: 'auto' } });
  let stderr = '';
  const transport =
    endpoint.url === undefined
      ? createProcess(endpoint, (text) => {
          stderr = (stderr + text).slice(-MAX_STDERR_CHARS);
        })
      : createHttp(endpoint.url, endpoint.token);
  try {
    await client.connect(transport, { timeout: CONNECT_TIMEOUT_MS, signal });
    return client;
  } catch (cause) {
    await transport.close().catch(() => {});
    const lastLine = stderr.trim().split('\n').at(-1);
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
