import { spawnSync } from 'node:child_process';

interface Call {
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly cwd?: string;
  /** Standard input of the program. */
  readonly input?: string;
  readonly timeout?: number;
}

/**
 * Runs a program and waits for its end.
 * @returns its standard output
 * @throws Error with the command line and the error output, if the program fails
 */
export function runProgram(command: string, args: readonly string[], call: Call = {}): string {
  const { status, stdout, stderr, error } = spawnSync(command, args, { encoding: 'utf8', maxBuffer: 2 ** 28, ...call });
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}: ${error?.message ?? stderr.trim()}`);
  return stdout;
}

/** GNU tar flags for a reproducible archive: no times, no owners, and readable by everyone. */
export const REPRODUCIBLE: readonly string[] = [
  ...['--sort=name', '--mtime=@0', '--owner=0', '--group=0', '--numeric-owner', '--mode=a+rX'],
];
