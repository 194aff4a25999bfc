// Runs nodes as real processes of this version or of the previous one, at the shifted date.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { after } from 'node:test';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { daemonOfRelease } from '../../scripts/rigs/surface/daemon-of-release.ts';
import { NEWEST_RELEASE } from '../../scripts/rigs/surface/releases.ts';
import type { OrgNode } from '../e2e/org-node.ts';
import { waitFor } from '../support/wait-for.ts';
import { shift } from './shifted-date.ts';

export const WAIT_MS = 100_000;
export const [CURRENT, RELEASED] = [await releasedDaemon(), await daemonOfRelease(NEWEST_RELEASE)];
export type Build = typeof CURRENT;

const stops = new Map<OrgNode, () => Promise<unknown>>();
export const stop = (node: OrgNode) => stops.get(node)?.();
export const stopAll = () => Promise.all([...stops.values()].map((end) => end()));
after(stopAll);

export function toCall({ dir }: OrgNode, { command, args }: Build, words: readonly string[]) {
  const env = { PATH: process.env.PATH, HOME: dir, XDG_RUNTIME_DIR: dir, SHIFT_MS: String(shift.ms) };
  return [
    command,
    ['--import', join(import.meta.dirname, 'shifted-date.ts'), ...args, ...words],
    { cwd: dir, env },
  ] as const;
}

export async function start(node: OrgNode, build: Build): Promise<void> {
  await stop(node);
  const [command, args, options] = toCall(node, build, ['run']);
  const child = spawn(command, args, { ...options, stdio: ['ignore', 'inherit', 'inherit'] });
  const exited = once(child, 'exit');
  stops.set(node, () => Promise.all([exited, child.kill()]));
  await waitFor('the node to start', () => node.json('peers'), WAIT_MS);
}
