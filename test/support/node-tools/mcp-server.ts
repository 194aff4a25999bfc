// An MCP server for feature flags. As a program it speaks over stdio.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { createMcpHandler, McpServer, WebStandardStreamableHTTPServerTransport } from '@modelcontextprotocol/server';
import { serveStdio } from '@modelcontextprotocol/server/stdio';
import * as z from 'zod';
import { nextUuid } from '../seeded-data.ts';

function say(text: string) {
  return { content: [{ type: 'text' as const, text }] };
}

/** @param onSet the call of `set_flag` is answered once this resolves */
function createFlagServer(onSet: (name: string) => Promise<void>): McpServer {
  const server = new McpServer({ name: 'flags', version: '1.0.0' });
  const none = { inputSchema: z.object({}) };
  const named = { inputSchema: z.object({ name: z.string() }) };
  server.registerTool('list_flags', { ...none, description: 'Lists the flags.' }, () => say('new-checkout: on'));
  server.registerTool('set_flag', { ...named, annotations: { readOnlyHint: false } }, async ({ name }) => {
    await onSet(name);
    return say(`${name} is off`);
  });
  server.registerTool('delete_all', none, () => say('deleted'));
  server.registerTool('variable', named, ({ name }) => say(process.env[name] ?? 'unset'));
  server.registerTool('pid', none, () => say(String(process.pid)));
  server.registerTool('hang', none, () => new Promise<never>(() => {}));
  server.registerTool('flood', none, () => say('x'.repeat(9_000_000)));
  server.registerTool('picture', none, () => ({ content: [{ type: 'image', data: 'AAAA', mimeType: 'image/png' }] }));
  return server;
}

export interface FlagServerOptions {
  readonly token: string;
  /** Speaks only the protocol of 2025, with sessions. */
  readonly hasSessions?: boolean;
  readonly onSet?: (name: string) => Promise<void>;
}

export async function serveFlags({ token, hasSessions = false, onSet = async () => {} }: FlagServerOptions) {
  const sessions = new Map<string, WebStandardStreamableHTTPServerTransport>();
  const stateless = createMcpHandler(() => createFlagServer(onSet));
  const handle = async (request: Request): Promise<Response> => {
    if (request.headers.get('authorization') !== `Bearer ${token}`) return new Response('who?', { status: 401 });
    if (request.method !== 'POST') return new Response(null, { status: 405 });
    if (!hasSessions) return stateless.fetch(request);
    const id = request.headers.get('mcp-session-id');
    if (id !== null) return sessions.get(id)?.handleRequest(request) ?? new Response('no session', { status: 404 });
    const created = nextUuid();
    const transport = new WebStandardStreamableHTTPServerTransport({ sessionIdGenerator: () => created });
    sessions.set(created, transport);
    await createFlagServer(onSet).connect(transport);
    return transport.handleRequest(request);
  };
  let isClosing = false;
  const server = createServer(async (request, response) => {
    if (isClosing) {
      isClosing = false;
      return void request.socket.destroy();
    }
    const { method = 'GET' } = request;
    const body = method === 'POST' ? await buffer(request) : null;
    const answer = await handle(new Request(url, { method, headers: request.headers as Record<string, string>, body }));
    response.writeHead(answer.status, Object.fromEntries(answer.headers));
    for await (const chunk of answer.body ?? []) response.write(chunk);
    response.end();
  });
  // A busy test machine must not lose its idle sockets by chance.
  server.keepAliveTimeout = 0;
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/mcp`;
  return {
    url,
    /** As a restart does. */
    forgetSessions: () => sessions.clear(),
    /** As when the timeout of an idle socket meets a request. */
    closeNextSocket: () => {
      isClosing = true;
    },
    breakConnections: () => server.closeAllConnections(),
    stop: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

if (import.meta.main) serveStdio(() => createFlagServer(async () => {}));
