import type { CallToolResult, Client } from '@modelcontextprotocol/client';
import type { JsonObject } from '../../../lib/json.ts';
import { errorMessage, MeshError } from '../../../protocols/errors.ts';
import type { McpConnection, McpResult, McpToolInfo } from '../../../roles/ports/node-tools.ts';
import type { McpEndpoint } from './session.ts';

export interface McpServerOptions extends McpEndpoint {
  readonly name: string;
  readonly allow: readonly string[];
  readonly approval: readonly string[];
  /** Timeout of one request, in milliseconds. */
  readonly timeout: number;
}

/** Each turn of a task needs the list of tools, and must not wait each time for a server that is down. */
const LIST_TTL_MS = 60_000;
const CLOSED_SOCKET = /other side closed|ECONNRESET|EPIPE/;

/** An MCP server of the node. It is connected or started on first use, and again after a failure. */
export class LazyMcpConnection implements McpConnection {
  readonly name: string;
  readonly allowed: readonly string[];
  readonly approval: readonly string[];
  readonly #options: McpServerOptions;
  readonly #version: string;
  readonly #closing = new AbortController();
  #session: Promise<Client> | undefined;
  #list: { readonly until: number; readonly tools: Promise<readonly McpToolInfo[]> } | undefined;

  constructor(options: McpServerOptions, version: string) {
    this.name = options.name;
    this.allowed = [...new Set([...options.allow, ...options.approval])];
    this.approval = options.approval;
    this.#options = options;
    this.#version = version;
  }

  listTools(): Promise<readonly McpToolInfo[]> {
    if (this.#list === undefined || performance.now() >= this.#list.until) {
      this.#list = { until: performance.now() + LIST_TTL_MS, tools: this.fetchTools() };
    }
    return this.#list.tools;
  }

  /** Like `listTools`, without the cache. */
  async fetchTools(): Promise<readonly McpToolInfo[]> {
    const options = { timeout: this.#options.timeout, cacheMode: 'refresh' } as const;
    const { tools } = await this.#request((client) => client.listTools(undefined, options), true);
    return tools
      .filter(({ name }) => this.allowed.includes(name))
      .map(({ name, description = '', inputSchema, annotations }) => {
        return { name, description, inputSchema, writes: annotations?.readOnlyHint === false };
      });
  }

  async call(name: string, args: JsonObject, signal: AbortSignal): Promise<McpResult> {
    const isRepeatable = !this.approval.includes(name);
    // An approval may come hours after the last request, and the one attempt must not be lost to a stale session.
    if (!isRepeatable) await this.fetchTools();
    const options = { timeout: this.#options.timeout, signal };
    const result = await this.#request((client) => client.callTool({ name, arguments: args }, options), isRepeatable);
    return { text: toText(result), isError: result.isError === true };
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#drop(this.#session);
  }

  /** @param isRepeatable retry once if the session or its idle socket was closed, for example by a server restart */
  async #request<T>(send: (client: Client) => Promise<T>, isRepeatable: boolean): Promise<T> {
    const isReused = this.#session !== undefined;
    this.#session ??= this.#open();
    const session = this.#session;
    let isOpen = false;
    try {
      const client = await session;
      isOpen = true;
      return await send(client);
    } catch (cause) {
      const problem = describeFailure(cause);
      if (!isOpen || !isRequestError(cause)) {
        await this.#drop(session);
        const isStale = (isOpen && isReused) || CLOSED_SOCKET.test(problem);
        if (isStale && isRepeatable) return this.#request(send, false);
      }
      throw new MeshError('tool-failed', { service: `MCP server ${this.name}`, key: 'tools.mcp', problem }, { cause });
    }
  }

  async #open(): Promise<Client> {
    const { openSession } = await import('./session.ts');
    this.#closing.signal.throwIfAborted();
    return openSession(this.#options, this.#version, this.#closing.signal);
  }

  async #drop(session: Promise<Client> | undefined): Promise<void> {
    if (this.#session === session) this.#session = undefined;
    await session?.then((client) => client.close()).catch(() => {});
  }
}

/** Unwraps the cause, because fetch only reports "fetch failed". */
function describeFailure(error: unknown): string {
  const message = errorMessage(error);
  const cause = error instanceof Error ? error.cause : undefined;
  return message.endsWith('fetch failed') && cause !== undefined ? describeFailure(cause) : message;
}

/** True if only one request failed or was cancelled, so that the session, which other tasks share, is still usable. */
function isRequestError(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const code = 'code' in error ? error.code : undefined;
  return error.name === 'ProtocolError' || error.name === 'AbortError' || code === 'REQUEST_TIMEOUT';
}

function toText({ content, structuredContent }: CallToolResult): string {
  if (content.length === 0 && structuredContent !== undefined) return JSON.stringify(structuredContent);
  const texts = content.map((part) => {
    if (part.type === 'text') return part.text;
    if (part.type === 'resource_link') return part.uri;
    return part.type === 'resource' && 'text' in part.resource ? part.resource.text : `[${part.type} omitted]`;
  });
  return texts.join('\n');
}
