import { spawn } from 'node:child_process';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { type PeerId, parsePeerId } from '../../protocols/ids.ts';

const SCRIPT = fileURLToPath(new URL('./stalling-child.ts', import.meta.url));

/**
 * Connects a process to the node at a multiaddr, and resolves when that process has frozen. The node is then opening
 * its gossip stream to it. The process is killed after the test.
 */
export function connectStalledPeer(t: TestContext, address: string, secret: string): Promise<PeerId> {
  const child = spawn(process.execPath, [SCRIPT, address, secret], { stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => void child.kill('SIGKILL'));
  return new Promise((resolve, reject) => {
    child.stdout.once('data', (peer) => resolve(parsePeerId(String(peer))));
    child.once('exit', (code) => reject(new Error(`the peer exited with ${code} before it stalled`)));
  });
}
