// Flux's source and Helm controllers, as processes beside the cluster of KUBECONFIG.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import { installFlux } from '../../../scripts/rigs/flux/install.ts';
import { awaitCrds, kubectl } from '../kubectl.ts';

/** Starts both controllers with the rights of the administrator, and returns the function that stops them. */
export async function startFlux(): Promise<() => Promise<void>> {
  const programs = await installFlux();
  await kubectl(['apply', '--server-side', '--filename', join(programs, 'crds')]);
  await awaitCrds(join(programs, 'crds'));
  const storage = mkdtempSync(join(tmpdir(), 'mindmesh-flux-'));
  const address = `127.0.0.1:${await pickPort()}`;
  const options = {
    'source-controller': [`--storage-path=${storage}`, `--storage-addr=${address}`, `--storage-adv-addr=${address}`],
    'helm-controller': ['--requeue-dependency=2s'],
  };
  const children = Object.entries(options).map(([name, own]) => {
    const args = [...own, '--metrics-addr=0', '--health-addr=0', '--log-level=error'];
    const child = spawn(join(programs, name), args, { stdio: ['ignore', 'inherit', 'inherit'] });
    return { child, ended: once(child, 'exit') };
  });
  return async () => {
    for (const { child } of children) child.kill('SIGKILL');
    await Promise.all(children.map(({ ended }) => ended));
    rmSync(storage, { recursive: true });
  };
}
