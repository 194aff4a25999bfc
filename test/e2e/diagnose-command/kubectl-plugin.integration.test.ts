import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import packageJson from '#package.json' with { type: 'json' };
import { releasedDaemon } from '../../../scripts/build/released-daemon.ts';
import { startRig } from './rig.ts';

test('diagnose / as a plugin of kubectl, it needs no command word, and its help says so', async (t) => {
  const rig = await startRig(t);
  const [entry = ''] = (await releasedDaemon()).args;
  // npm and the Debian package install such a link.
  const plugin = join(rig.home, 'kubectl-mindmesh');
  symlinkSync(join(dirname(entry), 'bin/kubectl-mindmesh'), plugin);
  const env = { PATH: process.env.PATH, HOME: rig.home, KUBECONFIG: join(rig.home, 'kubeconfig') };
  const run = (...args: string[]) =>
    new Promise<string>((resolve) => execFile(plugin, args, { cwd: rig.home, env }, (_, out) => resolve(out)));
  for (const words of [[], ['diagnose']]) assert.match(await run(...words, '-n', 'shop', '-o', 'name'), /orders/);
  const help = await run('--help');
  assert.match(help, /^Usage: kubectl mindmesh \[/);
  assert.doesNotMatch(help, /mindmesh diagnose/);
  assert.equal(await run('--version'), `${packageJson.version}\n`);
});
