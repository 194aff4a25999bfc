// The programs of the user's shell in real sandboxes, and the files around them that must stay outside.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { BubblewrapSandbox } from '../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { needTool } from './need.ts';
import { Machine, SECRET } from './shell-machine.ts';

const never = new AbortController().signal;

test("host / programs / a sandbox has the versions of this machine's shell, and reports no difference", async () => {
  for (const tool of ['bwrap', 'cargo', 'cc', 'go', 'javac', 'mvn', 'python3'] as const) needTool(tool);
  const versions = 'cc --version; python3 -V; go version; cargo -V; javac -version; mvn -B -v | head -n 1';
  const build = `echo 'int main(void) { return 0; }' > a.c && cc a.c && ./a.out`;
  const argv = ['sh', '-c', `${versions}; ${build}`];
  const { exitCode, output, notes } = await new BubblewrapSandbox({ hidden: [] }).run(undefined, { argv }, never);
  const expected = execFileSync('sh', ['-c', versions], { cwd: '/', encoding: 'utf8' });
  assert.deepEqual({ exitCode, output, notes }, { exitCode: 0, output: expected, notes: undefined });
});

const REACHED: Readonly<Record<string, readonly [arrange: (machine: Machine) => void, output: string]>> = {
  'a link': [(machine) => machine.link('home/bin/cc', 'tools/gcc/bin/cc'), 'own-cc a.c'],
  'a script with a secret in a comment': [
    (machine) => machine.writeScript('home/bin/cc', `# ${SECRET}\nexec "$HOME/../tools/gcc/bin/cc" "$@"`),
    'own-cc a.c',
  ],
  'a script that adds a flag, and a link to the installation': [
    (machine) => {
      machine.link('tools/current', 'tools/gcc');
      machine.writeScript('home/.local/bin/cc', `exec ${machine.dir}/tools/current/bin/cc --sysroot=/ "$@"`);
    },
    'own-cc --sysroot=/ a.c',
  ],
};
for (const [title, [arrange, expected]] of Object.entries(REACHED)) {
  test(`host / programs / a compiler behind ${title} is mounted read-only, without the files around it`, async (t) => {
    const machine = new Machine(t);
    machine.installCompiler('tools/gcc');
    for (const dir of ['tools', 'tools/keys', 'tools/gcc', 'tools/gcc/etc', 'home', 'home/bin', 'home/.local/bin'])
      machine.write(`${dir}/secret`);
    machine.link('tools/gcc/include', 'tools/keys');
    chmodSync(join(machine.dir, 'tools/gcc/lib'), 0o777);
    arrange(machine);
    const { output, notes } = await machine.run('cc a.c');
    assert.deepEqual([output, notes], [`${expected}\n`, undefined]);
    assert.match((await machine.run(`touch ${machine.dir}/tools/gcc/lib/new`)).output, /Read-only file system/);
    await machine.assertNoSecret();
  });
}

/** Each has a secret where the files of an installation would be. */
const REFUSED: Readonly<Record<string, (machine: Machine) => void>> = {
  'is installed into the home': (machine) => {
    machine.installCompiler('home');
    machine.write('home/bin/secret');
  },
  'is installed into ~/.local': (machine) => {
    machine.installCompiler('home/.local');
    machine.write('home/.local/lib/secret');
  },
  'is a link into a project': (machine) => {
    machine.writeScript('project/bin/cc', 'echo own-cc');
    machine.write('project/lib/secret');
    machine.link('home/bin/cc', 'project/bin/cc');
  },
  'is installed into a checkout': (machine) => {
    machine.installCompiler('project');
    for (const path of ['.git/config', 'lib/secret']) machine.write(`project/${path}`);
    machine.link('home/bin/cc', 'project/bin/cc');
  },
  'only mentions an installation': (machine) => {
    machine.writeScript('home/bin/cc', `# exec ${machine.installCompiler('tools/gcc')} "$@"\necho own-cc`);
    machine.write('tools/gcc/lib/secret');
  },
  'passes a password': (machine) =>
    machine.writeScript('home/bin/cc', `exec ${machine.installCompiler('tools/gcc')} --key=${SECRET} "$@"`),
  'needs a file beside its installation': (machine) => {
    machine.installCompiler('tools/gcc');
    machine.write('tools/secret');
    machine.writeScript('tools/gcc/bin/cc', `cat ${machine.dir}/tools/secret`);
    machine.link('home/bin/cc', 'tools/gcc/bin/cc');
  },
};
for (const [title, arrange] of Object.entries(REFUSED)) {
  test(`host / programs / a compiler that ${title} is replaced, and the result names it`, async (t) => {
    needTool('cc');
    const machine = new Machine(t);
    arrange(machine);
    const { exitCode, output, notes } = await machine.run('cc --version');
    assert.equal(exitCode, 0, output);
    assert.match(String(notes), /^The sandbox cannot run \S+\/home\/\S*bin\/cc .*, so it uses \/usr\/\S+ as cc\./);
    assert.equal((await machine.run('false')).notes, undefined, 'a command that does not use the compiler');
    await machine.assertNoSecret();
  });
}

test("host / programs / the shell's Maven runs without its settings, which may hold passwords", async (t) => {
  for (const tool of ['javac', 'mvn'] as const) needTool(tool);
  const machine = new Machine(t);
  const home = /^Maven home: (.+)/m.exec(execFileSync('mvn', ['-B', '-v'], { encoding: 'utf8' }))?.[1] ?? '';
  cpSync(home, join(machine.dir, 'tools/maven'), { recursive: true, dereference: true });
  machine.write('tools/maven/conf/settings.xml');
  machine.link('home/bin/mvn', 'tools/maven/bin/mvn');
  const { output } = await machine.run('mvn -B -v');
  assert.ok(output.includes(`Maven home: ${machine.dir}/tools/maven\n`), output);
  await machine.assertNoSecret();
});

test('host / programs / Python is found through a shim, and a shim without a program causes no note', async (t) => {
  needTool('python3');
  const machine = new Machine(t);
  const query = ['-c', 'import os, sys; print(os.path.realpath(sys._base_executable))'];
  const python = execFileSync('python3', query, { cwd: '/', encoding: 'utf8' });
  machine.writeScript('home/bin/python3', `token=${SECRET} selected=${python}exec "$selected" "$@"`);
  machine.writeScript('home/bin/cc', 'echo no version is set >&2; exit 127');
  const { output, notes } = await machine.run(`python3 -c '${query[1]}'; cc --version >/dev/null`);
  assert.deepEqual([output, notes], [python, undefined]);
  await machine.assertNoSecret();
});
