import { serveStdio } from '@modelcontextprotocol/server/stdio';
import { type Diagnoser, registerDiagnoseTool } from './diagnose-tool.ts';
import { type Reviewer, registerReviewTool } from './review-tool.ts';
import { createMcpServer, type McpBackend } from './tools.ts';

/** The tools that run in this process. */
interface LocalTools {
  readonly review: Reviewer;
  /** Absent: no cluster data is offered. */
  readonly diagnose?: Diagnoser;
}

/** Serves the parent process over stdio. Without a backend, only the local tools are offered. */
export function serveMcpOnStdio(
  backend: McpBackend | undefined,
  { review, diagnose }: LocalTools,
  version: string,
): { close(): Promise<void> } {
  return serveStdio(() => {
    const server = createMcpServer(backend, version);
    registerReviewTool(server, review);
    if (diagnose) registerDiagnoseTool(server, diagnose);
    return server;
  });
}
