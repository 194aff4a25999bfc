import { isDeepStrictEqual } from 'node:util';
import type { CallToolResult, Client } from '@modelcontextprotocol/client';
import type { Clock } from '#lib/clock.ts';
import { isObject, type JsonObject, parseJson } from '#lib/json.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { McpConnection, McpResult, McpToolInfo } from '#roles/ports/node-tools.ts';
import type { McpEndpoint } from './session.ts';

export interface McpServerOptions extends Omit<McpEndpoint, 'allowed' | 'startTimeoutMs'> {
  readonly name: string;
  readonly allow: readonly string[];
  readonly approval: readonly string[];
  /** Timeout of one request and of the start, in milliseconds. */
  readonly timeout: number;
  /** The start gets at least this long, even if requests must be fast. Default 20 000. */
  readonly minStartMs?: number;
}

const MIN_START_MS = 20_000;
/** Age at which the list of tools is refreshed, and a start that timed out is tried again. */
const REFRESH_MS = 60_000;
/** A listing that fails faster than this delays no turn noticeably. */
const QUICK_FAILURE_MS = 1_000;
const START_TIMEOUT_FIX = 'Check that the server starts and responds, or raise its `timeout` in tools.mcp.';
const CLOSED_SOCKET = /other side closed|ECONNRESET|EPIPE/;

/** An MCP server of the node. It is connected or started on first use, and again after a failure. */
export class LazyMcpConnection implements McpConnection {
  readonly name: string;
  readonly allowed: readonly string[];
  readonly approval: readonly string[];
  readonly #options: McpServerOptions;
  readonly #version: string;
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #closing = new AbortController();
  #session: Promise<Client> | undefined;
  #list: Promise<readonly McpToolInfo[]> | undefined;
  #refreshAt = 0;
  /** The last start, if it timed out. */
  #failedStart: { readonly error: unknown; readonly retryAt: number } | undefined;

  constructor(options: McpServerOptions, version: string, clock: Pick<Clock, 'monotonic'>) {
    this.name = options.name;
    this.allowed = [...new Set([...options.allow, ...options.approval])];
    this.approval = options.approval;
    this.#options = options;
    this.#version = version;
    this.#clock = clock;
  }

  /**
   * Only the first request is awaited. Later ones refresh the list in the background and keep it if they fail, so that
   * no turn waits for a server that is down, and the tools of a conversation stay the same. A first request that
   * fails quickly does not count, so the next turn sees a server that has recovered.
   */
  listTools(): Promise<readonly McpToolInfo[]> {
    const now = this.#clock.monotonic();
    if (this.#list !== undefined && now < this.#refreshAt) return this.#list;
    this.#refreshAt = now + REFRESH_MS;
    const fetched = this.fetchTools();
    // `doctor` and the next call report the failure.
    fetched.catch(() => {
      if (this.#list === fetched && this.#clock.monotonic() - now < QUICK_FAILURE_MS) this.#list = undefined;
    });
    this.#list ??= fetched;
    return this.#list;
  }

  /** Requests the list now. */
  async fetchTools(): Promise<readonly McpToolInfo[]> {
    const options = { timeout: this.#options.timeout, cacheMode: 'refresh' } as const;
    const listed = await this.#request((client) => client.listTools(undefined, options), true);
    const tools = listed.tools.map(({ name, description = '', inputSchema, annotations }) => {
      return { name, description, inputSchema, writes: annotations?.readOnlyHint === false };
    });
    this.#list = Promise.resolve(tools);
    return tools;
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
      const facts = { service: `MCP server ${this.name}`, key: 'tools.mcp', problem };
      throw new MeshError('tool-failed', facts, { cause, fix: isStartTimeout(cause) ? START_TIMEOUT_FIX : undefined });
    }
  }

  async #open(): Promise<Client> {
    const { openSession } = await import('./session.ts');
    this.#closing.signal.throwIfAborted();
    if (this.#failedStart && this.#clock.monotonic() < this.#failedStart.retryAt) throw this.#failedStart.error;
    const { timeout, minStartMs = MIN_START_MS } = this.#options;
    const endpoint = { ...this.#options, allowed: this.allowed, startTimeoutMs: Math.max(timeout, minStartMs) };
    return openSession(endpoint, this.#version, this.#closing.signal).catch((error: unknown) => {
      if (isStartTimeout(error)) this.#failedStart = { error, retryAt: this.#clock.monotonic() + REFRESH_MS };
      throw error;
    });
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

function isStartTimeout(error: unknown): boolean {
  return error instanceof Error && error.name === 'TimeoutError';
}

/** True if only one request failed or was cancelled, so that the session, which other tasks share, is still usable. */
function isRequestError(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const code = 'code' in error ? error.code : undefined;
  return error.name === 'ProtocolError' || error.name === 'AbortError' || code === 'REQUEST_TIMEOUT';
}

function toText({ content, structuredContent }: CallToolResult): string {
  const texts = content.map((part) => {
    if (part.type === 'text') return part.text;
    if (part.type === 'resource_link') return part.uri;
    return part.type === 'resource' && 'text' in part.resource ? part.resource.text : `[${part.type} omitted]`;
  });
  const isNew = structuredContent !== undefined && !isRepeated(structuredContent, texts);
  return [...texts, ...(isNew ? [JSON.stringify(structuredContent)] : [])].join('\n');
}

/** Servers wrap a value that is no object in `result`, and may send each item of a list as a text of its own. */
function isRepeated(data: unknown, texts: readonly string[]): boolean {
  const parsed = texts.map(parseJson);
  const values = isObject(data) && Object.keys(data).join() === 'result' ? [data, data.result] : [data];
  const candidates = texts.length === 0 ? [] : [...texts, ...parsed, texts, parsed];
  return candidates.some((candidate) => values.some((value) => isDeepStrictEqual(candidate, value)));
}
