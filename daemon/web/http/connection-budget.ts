import { readFileSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import type { Logger } from '#roles/ports/runtime.ts';

/** The rest is for the store, which stops the node if it cannot open a file, and for peers and child processes. */
const OPEN_FILES_SHARE = 0.5;
const LOG_THROTTLE_MS = 10_000;

/** Like the limit of open files, these apply to the whole process. */
let maxConnections: number | undefined;
let openConnections = 0;
let loggedAt = Number.NEGATIVE_INFINITY;

/** Closes new TCP connections while those of all HTTP servers together have their share of the open files. */
export function limitConnections(server: Server, log: Logger): void {
  server.on('connection', (socket: Socket) => {
    // The operator's socket must keep working.
    if (socket.localPort === undefined) return;
    maxConnections ??= Math.floor(readOpenFilesLimit() * OPEN_FILES_SHARE);
    if (openConnections >= maxConnections) {
      socket.destroy();
      reportRejection(log, maxConnections);
      return;
    }
    openConnections++;
    socket.once('close', () => openConnections--);
  });
}

function reportRejection(log: Logger, limit: number): void {
  if (performance.now() - loggedAt < LOG_THROTTLE_MS) return;
  loggedAt = performance.now();
  const problem = `the limit of open files allows only ${limit} HTTP connections`;
  const fix = 'Raise the hard limit of open files (`ulimit -Hn`, or LimitNOFILE in systemd), and restart this node.';
  // With `retryMs`, `status` reports it if it lasts.
  log.warn({ problem, fix, retryMs: LOG_THROTTLE_MS }, 'cannot accept an HTTP connection');
}

/** Node.js raises the soft limit to the hard one when it starts. Infinite on systems without /proc. */
function readOpenFilesLimit(): number {
  try {
    const [, limit] = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8')) ?? [];
    return Number(limit ?? Number.POSITIVE_INFINITY);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}
