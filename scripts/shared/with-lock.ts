import { createServer, type Server } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';

/**
 * Runs `body` while no other process on this machine holds a lock of the same name; otherwise waits, and prints a
 * message. The kernel releases the lock if its process is killed.
 */
export async function withLock<T>(name: string, body: () => Promise<T>): Promise<T> {
  let server = await take(name);
  if (server === undefined) console.error(`waiting for another process to finish ${name}`);
  while (server === undefined) {
    await delay(200);
    server = await take(name);
  }
  try {
    return await body();
  } finally {
    server.close();
  }
}

/** Takes an abstract socket: a name that only one process can hold, without a file that could be left behind. */
function take(name: string): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' ? resolve(undefined) : reject(error),
    );
    server.listen(`\0mindmesh ${name}`, () => resolve(server));
  });
}
