import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { waitFor } from '../support/wait-for.ts';

interface Call {
  readonly input?: string;
  readonly signal?: AbortSignal;
}

/** Runs kubectl on the cluster of KUBECONFIG. @throws AssertionError with kubectl's output if it fails */
export async function kubectl(args: readonly string[], { input = '', ...options }: Call = {}): Promise<string> {
  const child = spawn('kubectl', args, options);
  const ended = new Promise((resolve, reject) => child.once('error', reject).once('close', resolve));
  // kubectl may end before it reads its input; the exit code says enough.
  child.stdin.on('error', () => {});
  child.stdin.end(input);
  const [code, output, complaint] = await Promise.all([ended, text(child.stdout), text(child.stderr)]);
  assert.equal(code, 0, `kubectl ${args.join(' ')}: ${complaint}`);
  return output;
}

/** Waits until the kinds of a file or folder are served. `kubectl wait` alone fails on a CRD that has no status yet. */
export async function awaitCrds(path: string): Promise<void> {
  await waitFor(
    `the CRDs of ${path}`,
    () => kubectl(['wait', '--for=condition=Established', '--filename', path]),
    60_000,
  );
}
