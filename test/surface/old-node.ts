import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Child, type Launcher, readLogTail, startChild } from '../../daemon/commands/dev/child.ts';
import { waitFor } from '../support/wait-for.ts';
import { ask } from './told.ts';

/** Includes the rebuild of its tables, on a busy machine. */
const START_MS = 100_000;

/**
 * Starts a node that only reports the contents of a data directory: an aggregator decides nothing, and with this
 * retention nothing expires.
 * @param dir contains `data/`
 * @returns its operator socket
 */
export async function startReadOnlyNode(dir: string, launcher: Launcher): Promise<{ child: Child; socket: string }> {
  const socket = join(dir, 'mindmesh.sock');
  const configFile = join(dir, 'read-only.yaml');
  const logFile = join(dir, 'read-only.log');
  const config = {
    node: {
      name: 'old',
      org: 'dev',
      cluster: 'test',
      region: 'test',
      roles: ['aggregator'],
      dataDir: join(dir, 'data'),
      socket,
      ballast: 0,
      retention: '36500d',
    },
    mesh: { host: '127.0.0.1', port: 0 },
    http: { host: '127.0.0.1', aggregator: { port: 0 } },
    ingest: { minFreeShare: 0 },
  };
  await mkdir(dir, { recursive: true });
  await writeFile(configFile, JSON.stringify(config), { mode: 0o600 });
  const child = startChild(launcher, { name: 'old', configFile, logFile });
  let end: number | string | undefined;
  void child.exited.then((code) => {
    end = code;
  });
  try {
    await waitFor('the node to answer', () => end !== undefined || ask(socket, '/v1/status'), START_MS);
    if (end !== undefined) throw new Error(`it ended with ${end}:\n${await readLogTail(logFile)}`);
  } catch (error) {
    child.signal('SIGKILL');
    await child.exited;
    throw error;
  }
  return { child, socket };
}
