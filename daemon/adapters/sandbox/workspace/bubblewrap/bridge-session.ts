import { once } from 'node:events';
import { chown, mkdtemp, realpath, rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import type { SandboxResult } from '#roles/ports/code/workspace.ts';
import { isReachable } from '../../shared/root-only.ts';
import { ENDED_STEP, type InstallationPlan, type Installed, MAX_REPLY_CHARS, type SendStep } from '../sandbox.ts';
import { CONTROL_SOCKET, GATE_SOCKET } from './bridge.ts';

/** Unix sockets of the node that a sandbox may use. */
export interface BridgeSockets {
  /** Path inside → path outside. */
  readonly paths: Readonly<Record<string, string>>;
  /** Gives the sandbox user access, if it differs from this process's user. */
  grant(user: number): Promise<void>;
}

const ReplySchema = z.object({ ok: z.boolean(), output: z.string() });
/** JSON escaping can turn one character into six. */
const MAX_LINE_CHARS = 6 * MAX_REPLY_CHARS + 100;

/**
 * Runs `work` with a sandbox whose bridge connects to the gate.
 * @param runBridge starts `BRIDGE_SCRIPT` in a sandbox, which ends when its control socket does
 */
export async function runBridgeSession<T>(
  gate: InstallationPlan['gate'],
  runBridge: (sockets: BridgeSockets) => Promise<SandboxResult>,
  work: (send: SendStep) => Promise<T>,
): Promise<Installed<T>> {
  const parent = await realpath(tmpdir());
  const dir = await mkdtemp(join((await isReachable(parent)) ? parent : '/tmp', 'mindmesh-gate-'));
  const paths = { [GATE_SOCKET]: join(dir, 'gate'), [CONTROL_SOCKET]: join(dir, 'control') };
  const control = createServer();
  try {
    await once(gate.listen(paths[GATE_SOCKET]), 'listening');
    await once(control.listen(paths[CONTROL_SOCKET]), 'listening');
    const connected = new Promise<Socket>((resolve) => control.once('connection', resolve));
    const grant = async (user: number) => {
      for (const path of [dir, ...Object.values(paths)]) await chown(path, user, user);
    };
    const ended = runBridge({ paths, grant });
    const socket = await Promise.race([connected, ended.then(() => undefined)]);
    if (socket === undefined) return { end: await ended };
    const send = createSender(socket);
    control.close();
    // The sandbox keeps its mounts, and nothing is left if the node is killed.
    await rm(dir, { recursive: true, force: true });
    const value = await work(send).finally(() => socket.end());
    const end = await ended;
    return end.exitCode === 0 ? { value } : { end };
  } finally {
    control.close();
    await rm(dir, { recursive: true, force: true });
  }
}

function createSender(socket: Socket): SendStep {
  let onReply = (_reply: typeof ENDED_STEP) => {};
  let line = '';
  socket.setEncoding('utf8').on('data', (text: string) => {
    line += text;
    if (line.length > MAX_LINE_CHARS) socket.destroy();
    if (!text.endsWith('\n')) return;
    onReply(ReplySchema.safeParse(parseJson(line)).data ?? ENDED_STEP);
    line = '';
  });
  socket.on('error', () => {}).on('close', () => onReply(ENDED_STEP));
  return async (step) => {
    if (!socket.writable) return ENDED_STEP;
    return new Promise((resolve) => {
      onReply = resolve;
      socket.write(`${JSON.stringify(step)}\n`);
    });
  };
}
