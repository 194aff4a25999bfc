import { serveStdio } from '@modelcontextprotocol/server/stdio';
import { createMcpServer, type McpBackend } from './tools.ts';

/** Serves the parent process over stdio. */
export function serveMcpOnStdio(backend: McpBackend, version: string): { close(): Promise<void> } {
  return serveStdio(() => createMcpServer(backend, version));
}
