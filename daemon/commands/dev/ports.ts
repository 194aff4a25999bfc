import { createServer } from 'node:net';

/**
 * Below Linux's ephemeral range (32768–60999), so that no outgoing connection takes a port between the check and its
 * use.
 */
const FIRST_PORT = 20_000;
const BLOCK_SIZE = 40;
const BLOCK_COUNT = 300;
const MAX_ATTEMPTS = 1_000;

/** Ports of this process's blocks that are not assigned yet. */
const unassigned: number[] = [];
const preferred = new Set<number>();

/**
 * Returns the `wanted` loopback port if it is free, otherwise another. No port is returned twice, also not to other
 * processes: a node that is restarted finds its port free.
 */
export async function pickPort(wanted?: number): Promise<number> {
  if (wanted !== undefined && !preferred.has(wanted) && (await canListen(wanted))) {
    preferred.add(wanted);
    return wanted;
  }
  for (let i = 0; i < MAX_ATTEMPTS; i++) {
    const port = unassigned.pop();
    if (port === undefined) await reserveBlock();
    else if (await canListen(port)) return port;
  }
  throw new Error(`no free port found in ${MAX_ATTEMPTS} attempts`);
}

/** A process owns a block as long as it listens on the first port. The OS releases it when the process exits. */
async function reserveBlock(): Promise<void> {
  const first = FIRST_PORT + BLOCK_SIZE * Math.floor(Math.random() * BLOCK_COUNT);
  if (!(await canListen(first, 'keep'))) return;
  for (let port = first + BLOCK_SIZE - 1; port > first; port--) unassigned.push(port);
}

function canListen(port: number, mode: 'close' | 'keep' = 'close'): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().unref();
    server.once('error', () => resolve(false));
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => {
      if (mode === 'keep') resolve(true);
      else server.close(() => resolve(true));
    });
  });
}
