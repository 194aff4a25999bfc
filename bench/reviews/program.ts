import { spawn } from 'node:child_process';
import { once } from 'node:events';

export interface Program {
  readonly command: string;
  readonly args: readonly string[];
  /** Its whole environment besides `PATH`, so that no key or address of this machine's user reaches it. */
  readonly env: Readonly<Record<string, string>>;
}

export interface ProgramExit {
  readonly code: number | null;
  /** The end of what it printed. */
  readonly output: string;
}

/** After an error, PR-Agent prints 3 000 characters of help. */
const MAX_OUTPUT_CHARS = 6_000;
const MAX_RUN_MS = 180_000;

/** Runs a program until it ends, the signal is aborted or the time is over. */
export async function runInTree(
  { command, args, env }: Program,
  cwd: string,
  signal?: AbortSignal,
): Promise<ProgramExit> {
  const child = spawn(command, args, {
    cwd,
    env: { PATH: process.env.PATH, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: MAX_RUN_MS,
    killSignal: 'SIGKILL',
  });
  signal?.addEventListener('abort', () => child.kill('SIGKILL'));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => {
      output = (output + chunk.toString()).slice(-MAX_OUTPUT_CHARS);
    });
  }
  await once(child, 'close');
  return { code: child.exitCode, output };
}
