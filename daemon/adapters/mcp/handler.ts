import { createMcpHandler } from '@modelcontextprotocol/server';
import { createMcpServer, type McpBackend } from './tools.ts';

/** Handles one HTTP request with the permissions of `backend`. */
export function handleMcpRequest(
  backend: McpBackend,
  version: string,
  request: Request,
  parsedBody: unknown,
): Promise<Response> {
  return createMcpHandler(() => createMcpServer(backend, version)).fetch(request, { parsedBody });
}
