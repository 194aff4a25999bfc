import { closeSync, openSync, writeFileSync } from 'node:fs';
import { errorMessage } from '#protocols/errors.ts';
import type { SandboxResult } from '#roles/ports/code/workspace.ts';
import { buildCaVariables } from '../../../network/child-variables.ts';
import { PROXY_PORT, type Sandbox, type SandboxContent } from '../sandbox.ts';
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
  const stop = new AbortController();
  const file = openSync(archive, 'w', 0o600);
  const maxBytes = 3 * sandbox.packageRoomBytes;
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
    const env = Object.assign({}, content.env, ENV, ...access.map((each) => each.env));
    const plan = { tree, content: { ...content, env }, gate: gate.server, archive, onArchive };
    const result = await sandbox.install({ ...plan, signal: AbortSignal.any([signal, stop.signal]) }, async (send) => {
      const session = new InstallSession(send, gate, onProgress);
      await session.write(AUTHORITY_FILE, gate.authority);
      for (const [path, text] of access.flatMap(({ files = {} }) => Object.entries(files)))
        await session.write(path, text);
      return work(session);
    });
    if (stop.signal.aborted) return { problem: `the packages cannot be stored: ${errorMessage(stop.signal.reason)}` };
    return 'value' in result ? result : { problem: describeEnd(result.end) };
  } finally {
    stop.abort();
    closeSync(file);
    gate.close();
  }
}

function describeEnd({ timedOut, over, output }: SandboxResult): string {
  if (timedOut) return "it exceeded the node's sandbox.time";
  return over === undefined
    ? `the sandbox exited: ${output.trim().slice(-300) || 'a process was killed'}`
    : `it exceeded the node's sandbox.${over}`;
}
