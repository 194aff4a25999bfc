import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmod, copyFile, mkdtemp, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { needRoot, needTool } from './need.ts';
import { Machine } from './shell-machine.ts';

const SANDBOX = import.meta.resolve('../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts');
const SCRIPT = `
  const { BubblewrapSandbox } = await import(${JSON.stringify(SANDBOX)});
  const argv = ['sh', '-c', 'node --version; test -e "$0" || test -e /mnt || echo hidden', process.execPath];
  const run = new BubblewrapSandbox({ hidden: [] }).run(undefined, { argv }, new AbortController().signal);
  console.log(await run.then(({ output }) => output, ({ message, fix }) => message + '. ' + fix));
`;

test('host / sandbox / Node runs from a directory that only root may enter, or the error names the directory', async (t) => {
  needTool('bwrap');
  needRoot('a sandbox of another user');
  // Its mode is 700.
  const dir = await realpath(await mkdtemp(join(tmpdir(), 'mindmesh-root-only-')));
  t.after(() => rm(dir, { recursive: true }));
  const node = join(dir, 'node');
  await copyFile(process.execPath, node);
  const run = (...options: string[]) =>
    execFileSync('setpriv', [...options, node, '--input-type=module', '--eval', SCRIPT], { encoding: 'utf8' }).trim();
  assert.equal(run(), `${process.version}\nhidden`);
  const withoutMounts = run('--bounding-set=-sys_admin');
  assert.ok(withoutMounts.includes(`only root may access ${dir},`), withoutMounts);
  assert.match(withoutMounts, /Install Node where every user/);
});

test('host / sandbox / an installation that only root may enter is replaced, and the sandbox still starts', async (t) => {
  needRoot('a sandbox of another user');
  const machine = new Machine(t);
  machine.installCompiler('tools/gcc');
  machine.link('home/bin/cc', 'tools/gcc/bin/cc');
  await chmod(join(machine.dir, 'tools/gcc'), 0o700);
  assert.match(String((await machine.run('cc --version')).notes), /^The sandbox cannot run .* uses \/usr\/\S+ as cc/);
});
