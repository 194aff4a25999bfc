import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ServerProcess } from '../server-process.ts';
import { startRedis } from '../servers/redis.ts';
import type { Target } from './target.ts';

/**
 * The servers in `servers/`, with their numbers of processes. `bare` and `least` show what this machine allows: they do
 * only what an ingest must do, on both cores, with one store per process.
 */
const PROCESSES = { probot: 1, fastify: 1, queue: 1, bare: 2, least: 2 } as const;
export type PeerName = keyof typeof PROCESSES;
export const PEERS = Object.keys(PROCESSES) as readonly PeerName[];

export async function startPeer(name: PeerName): Promise<Target> {
  const secret = randomBytes(16).toString('hex');
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-bench-'));
  const started: ServerProcess[] = [];
  const redis = name === 'queue' ? await startRedis() : undefined;
  const stop = async () => {
    await Promise.all(started.map((server) => server.stop()));
    await redis?.stop();
    await rm(dir, { recursive: true, force: true });
  };
  try {
    while (started.length < PROCESSES[name]) {
      const port = started[0] === undefined ? '0' : new URL(started[0].url).port;
      const args = [port, secret, String(redis?.port ?? join(dir, String(started.length)))];
      started.push(await ServerProcess.start(join(import.meta.dirname, 'servers', `${name}.ts`), { args }));
    }
  } catch (error) {
    await stop();
    throw error;
  }
  const pids = [...started, ...(redis ? [redis] : [])].map(({ pid }) => pid);
  return { name, url: started[0]?.url ?? '', secret, pids, pausedPids: pids, stop };
}
