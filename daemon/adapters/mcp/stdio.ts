import { serveStdio } from '@modelcontextprotocol/server/stdio';
import { type Reviewer, registerReviewTool } from './review-tool.ts';
import { createMcpServer, type McpBackend } from './tools.ts';

/** Serves the parent process over stdio. */
export function serveMcpOnStdio(backend: McpBackend, review: Reviewer, version: string): { close(): Promise<void> } {
  return serveStdio(() => {
    const server = createMcpServer(backend, version);
    registerReviewTool(server, review);
    return server;
  });
}
