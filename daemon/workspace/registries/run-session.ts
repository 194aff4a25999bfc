import { once } from 'node:events';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { chown, mkdtemp, realpath, rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { errorMessage } from '../../../protocols/errors.ts';
import type { SandboxResult } from '../../../roles/ports/code/workspace.ts';
import { buildCaVariables } from '../../network/child-variables.ts';
import { SANDBOX_HOME } from '../../sandbox/bubblewrap-args.ts';
import { isReachable } from '../../sandbox/toolchains.ts';
import type { Sandbox, SandboxContent } from '../sandbox.ts';
import { PACKAGES_DIR, TAR_BLOCKS, WORK_DIR } from '../sandbox-args.ts';
import { BRIDGE_SCRIPT, CONTROL_SOCKET, GATE_SOCKET, PROXY_PORT } from './bridge.ts';
import { RegistryGate } from './gate.ts';
import type { RegistryAccess } from './registry.ts';
import { InstallSession } from './session.ts';

export interface SessionPlan {
  /** Directory with the files of the repository. */
  readonly tree: string;
  readonly content: SandboxContent;
  readonly access: readonly RegistryAccess[];
  /** File that receives a tar archive of the working tree, the packages and the home directory. */
  readonly archive: string;
  readonly signal: AbortSignal;
  onProgress?(text: string): void;
}

export const AUTHORITY_FILE = '/tmp/registries.pem';
const PROXY = `http://127.0.0.1:${PROXY_PORT}`;
const ENV = {
  ...Object.fromEntries(
    ['http_proxy', 'https_proxy', 'HTTP_PROXY', 'HTTPS_PROXY', 'YARN_HTTP_PROXY', 'YARN_HTTPS_PROXY'].map((name) => [
      name,
      PROXY,
    ]),
  ),
  ...buildCaVariables(AUTHORITY_FILE),
  PIP_CERT: AUTHORITY_FILE,
  CARGO_HTTP_CAINFO: AUTHORITY_FILE,
};
const PACK = `tar -c -b ${TAR_BLOCKS} -f - -C / ${[WORK_DIR, PACKAGES_DIR, SANDBOX_HOME].map((path) => path.slice(1)).join(' ')}`;

/**
 * Runs `work` with a sandbox that reaches only registries, and stores what it leaves there. The archive is unpacked only
 * in other sandboxes, never on the node.
 * @returns the result of `work`, or why the sandbox ended early
 */
export async function runSession<T>(
  sandbox: Sandbox,
  { tree, content, access, archive, signal, onProgress = () => {} }: SessionPlan,
  work: (session: InstallSession) => Promise<T>,
): Promise<{ readonly value: T } | { readonly problem: string }> {
  const gate = await RegistryGate.create(access);
  const parent = await realpath(tmpdir());
  const dir = await mkdtemp(join((await isReachable(parent)) ? parent : '/tmp', 'mindmesh-gate-'));
  const sockets = { [GATE_SOCKET]: join(dir, 'gate'), [CONTROL_SOCKET]: join(dir, 'control') };
  const control = createServer();
  const stop = new AbortController();
  const file = openSync(archive, 'w', 0o600);
  const roomBytes = sandbox.packageRoomBytes;
  const maxBytes = 3 * roomBytes;
  let bytes = 0;
  const onArchive = (chunk: Buffer) => {
    bytes += chunk.length;
    try {
      if (bytes > maxBytes) throw new Error(`they exceed ${maxBytes} bytes. Raise the node's sandbox.disk`);
      if (!stop.signal.aborted) writeFileSync(file, chunk);
    } catch (error) {
      stop.abort(error);
    }
  };
  try {
    await once(gate.server.listen(sockets[GATE_SOCKET]), 'listening');
    await once(control.listen(sockets[CONTROL_SOCKET]), 'listening');
    const connected = new Promise<Socket>((resolve) => control.once('connection', resolve));
    const grant = async (user: number) => {
      for (const path of [dir, ...Object.values(sockets)]) await chown(path, user, user);
    };
    const env = Object.assign({}, content.env, ENV, ...access.map((each) => each.env));
    const ended = sandbox.run(
      tree,
      { argv: ['node', '--no-warnings', '-e', BRIDGE_SCRIPT] },
      AbortSignal.any([signal, stop.signal]),
      {
        ...content,
        env,
        installation: { sockets, grant, roomBytes, pack: PACK, onArchive },
      },
    );
    const socket = await Promise.race([connected, ended.then(() => undefined)]);
    if (socket === undefined) return { problem: describeEnd(await ended) };
    const session = new InstallSession(socket, gate, onProgress);
    control.close();
    // The sandbox keeps its mounts, and nothing is left if the node is killed.
    await rm(dir, { recursive: true, force: true });
    await session.write(AUTHORITY_FILE, gate.authority);
    for (const [path, text] of access.flatMap(({ files = {} }) => Object.entries(files)))
      await session.write(path, text);
    const value = await work(session).finally(() => socket.end());
    const result = await ended;
    if (stop.signal.aborted) return { problem: `the packages cannot be stored: ${errorMessage(stop.signal.reason)}` };
    return result.exitCode === 0 ? { value } : { problem: describeEnd(result) };
  } finally {
    stop.abort();
    closeSync(file);
    control.close();
    gate.close();
    await rm(dir, { recursive: true, force: true });
  }
}

function describeEnd({ timedOut, over, output }: SandboxResult): string {
  if (timedOut) return "it exceeded the node's sandbox.time";
  return over === undefined
    ? `the sandbox exited: ${output.trim().slice(-300)}`
    : `it exceeded the node's sandbox.${over}`;
}
