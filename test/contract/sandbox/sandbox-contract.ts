// What every sandbox does for a workspace. test/host/ runs it against bubblewrap, and test/cluster/ against Jobs.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { GitWorkspaces } from '../../../daemon/adapters/sandbox/workspace/git-workspaces.ts';
import type { Sandboxes } from '../../../daemon/adapters/sandbox/workspace/sandbox.ts';
import { KEY_MASK } from '../../../protocols/secrets/replace-secrets.ts';
import type { SandboxCommand, Workspace, WorkspaceSpec } from '../../../roles/ports/code/workspace.ts';
import { startRegistry } from '../../host/package-sources.ts';
import { makeBareRepository, startGitServer } from '../../support/git-server.ts';
import { findKeyParts, KEY_FILES, KEYS, PRINT_KEY_FILES } from '../../support/key-files.ts';

export const MEMORY_BYTES = 800 * 2 ** 20;
export const never = new AbortController().signal;
/** Waits for the tar that packs an installation, and kills it. */
export const KILL_PACKING = `while :; do for p in /proc/[0-9]*; do read -r line < $p/cmdline; case $line in tar-c*) kill -9 \${p#/proc/} && exit;; esac; done; done 2>/dev/null`;

const SECRET = 'the-secret-of-the-node';
const FILES = {
  'package.json': JSON.stringify({ type: 'module', dependencies: { half: '1.0.0' } }),
  'src/a.js': "import { half } from 'half';\nconsole.log(half(8));\n",
  'old.txt': 'old\n',
};

/** Serves the repositories `acme/app`, with a package, and `acme/plain`, and opens workspaces of them. */
export function useRepositories(getSandboxes: () => Sandboxes) {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-contract-'));
  const servers = {} as Record<'git' | 'npm' | 'other', { url: string; close(): Promise<unknown> }>;
  const asked = { npm: [] as string[], other: [] as string[] };
  before(async () => {
    makeBareRepository(dir, 'acme/app', FILES);
    makeBareRepository(dir, 'acme/plain', { 'a.js': '' });
    // A file of JavaScript selects the image that the cluster has.
    makeBareRepository(dir, 'acme/keys', { ...KEY_FILES, 'a.js': '' });
    servers.git = await startGitServer(dir);
    for (const name of ['npm', 'other'] as const) {
      const registry = await startRegistry(join(dir, name), join(dir, 'marker'));
      [servers[name], asked[name]] = [registry, registry.asked];
    }
    Object.assign(process.env, { npm_config_registry: servers.npm.url, MINDMESH_TEST_SECRET: SECRET });
  });
  after(async () => {
    await getSandboxes().close();
    await Promise.all(Object.values(servers).map((each) => each.close()));
    rmSync(dir, { recursive: true });
  });
  let tasks = 0;
  const open = (spec: Partial<WorkspaceSpec> = {}, { sandbox = getSandboxes(), registries = [] as string[] } = {}) =>
    new GitWorkspaces(
      { dir: join(dir, 'workspaces'), siteUrlOf: () => servers.git.url, packages: 'all', registries },
      { sandbox, credentials: async () => undefined },
    ).open({ key: `task ${tasks++}`, repository: 'acme/app', base: 'main', ...spec }, never);
  return { dir, open, servers, asked };
}

export function sh(workspace: Workspace, script: string, command: Partial<SandboxCommand> = {}, signal = never) {
  return workspace.run({ argv: ['sh', '-c', script], ...command }, signal);
}

/** @param getSandboxes with the memory limit `MEMORY_BYTES` */
export function sandboxContract(name: string, getSandboxes: () => Sandboxes): void {
  describe(`contract / sandbox / ${name}`, () => {
    const { dir, open, servers, asked } = useRepositories(getSandboxes);
    let app: Workspace;
    before(async () => {
      app = await open();
    });

    test('its check passes', () => getSandboxes().check());

    test('installs packages through the node, and runs a command with them in a directory', async () => {
      const { exitCode, output, installProblem } = await sh(app, 'node a.js; pwd >&2; exit 3', { folder: 'src' });
      assert.deepEqual([exitCode, output, installProblem], [3, '4\n/work/src\n', undefined]);
      assert.deepEqual(asked.npm, ['/half', '/half.tgz']);
    });

    test('passes arguments literally, and a missing program is an ordinary failure', async () => {
      const words = ['$(id)', '--help; id', '"$@"', "it's", 'two\nlines', '$NL', ''];
      const { output } = await app.run({ argv: ['printf', '%s|', ...words] }, never);
      assert.equal(output, `${words.join('|')}|`);
      assert.equal((await app.run({ argv: ['no-such-program'] }, never)).exitCode, 127);
    });

    test('has private directories that its user owns, and discards what a command wrote', async () => {
      const dirs = '/work /tmp /var/tmp $HOME /dev/shm';
      const write = `for d in ${dirs}; do [ -O $d ] && mkdir $d/left && : > $d/left/x && chmod 0 $d/left || echo $d; done`;
      assert.equal((await sh(app, `${write}; rm -r node_modules old.txt; touch /usr/left 2>/dev/null`)).output, '');
      const look = `for d in ${dirs}; do [ ! -e $d/left ] || echo $d; done; ls /usr/left 2>/dev/null; node src/a.js; cat old.txt`;
      assert.equal((await sh(app, look)).output, '4\nold\n');
    });

    test('has an account and a repository that git accepts, and nothing of the node’s environment', async () => {
      const { output } = await sh(app, 'id -un; git status --porcelain -uno; env; cat /proc/[0-9]*/environ');
      assert.match(output, /^agent\n\w+=/);
      assert.doesNotMatch(output, new RegExp(`${SECRET}|_proxy=`, 'i'));
    });

    test('lets a command reach its own server, but not the proxy of the installation', async () => {
      const script = `const net = require('node:net');
        const knock = (port) => net.connect(port, 'localhost', () => console.log('open')).unref().on('error', () => console.log('closed'));
        net.createServer((socket) => socket.end()).listen(0, 'localhost', function () {
          knock(this.address().port).on('close', () => knock(3128).ref().on('close', () => this.close())).resume();
        });`;
      assert.equal(
        (await app.run({ argv: ['node', '--input-type=commonjs', '-e', script] }, never)).output,
        'open\nclosed\n',
      );
    });

    test('ends every process with its command', async () => {
      const start = `trap '' TERM; nohup sleep 777 >/dev/null 2>&1 & (sleep 777 &); echo started`;
      assert.equal((await sh(app, start)).output, 'started\n');
      assert.doesNotMatch((await sh(app, 'cat /proc/[0-9]*/cmdline')).output, /777/);
    });

    test('returns the reports that a command wrote, and not its output', async () => {
      const { reports } = await sh(
        app,
        `echo '<testsuite tests="8"/>'; echo '<testsuite tests="1"/>' > /tmp/TEST-a.xml`,
      );
      assert.equal(reports, '<testsuite tests="1"/>\n');
    });

    test('returns the files that a command changed', async () => {
      const { changes } = await sh(app, 'rm old.txt; echo new > src/new.txt', { returnsChanges: true });
      const files = [
        { path: 'old.txt', text: null },
        { path: 'src/new.txt', text: 'new\n' },
      ];
      assert.deepEqual(changes, { files, dropped: [] });
    });

    const copyKeys = 'mkdir out; cp tls.key out/; { echo A=1; cat .env; } > out/env; git gc --quiet';
    for (const [when, setup] of Object.entries({ 'without setup': [], 'after setup has copied them': [copyKeys] }))
      test(`gives tests the real key files, and other commands no part of a key, ${when} (T17)`, async () => {
        const workspace = await open({ repository: 'acme/keys', setup });
        const real = await sh(workspace, PRINT_KEY_FILES, { needsKeys: true });
        assert.deepEqual(findKeyParts(real.output), KEYS, JSON.stringify(real));
        const { output, exitCode } = await sh(workspace, PRINT_KEY_FILES);
        assert.deepEqual([exitCode, findKeyParts(output)], [0, []], output);
        const shown = await sh(workspace, 'git status --short -uno; git fsck; git show HEAD:.env');
        assert.equal(shown.output, `PORT=8080\nMAILGUN_KEY=${KEY_MASK}\n`);
        const whole = await sh(workspace, 'cut -d= -f2 .env', { needsKeys: true });
        assert.equal(whole.output, `8080\n${KEY_MASK}\n`);
      });

    test('lists the changes without the git settings of the command', async () => {
      const ignore = 'echo new.txt > /tmp/ignore; git config --global core.excludesFile /tmp/ignore';
      const { changes } = await sh(app, `${ignore} && echo new > new.txt`, { returnsChanges: true });
      assert.deepEqual(changes?.files, [{ path: 'new.txt', text: 'new\n' }]);
    });

    test('keeps both ends of a long output', async () => {
      const script = 'echo start; yes 0123456789 | head -c 20000000; echo end';
      const { output, isTruncated } = await sh(app, script, { keepBytes: 4, keepStartBytes: 6 });
      assert.deepEqual([output, isTruncated], ['start\n\n[20000000 bytes before this are left out]\nend\n', true]);
    });

    test('ends a command at its time limit and at its memory limit, and runs the next one', async () => {
      const late = await sh(app, 'echo early; sleep 777', { timeoutMs: 3_000 });
      assert.deepEqual([late.exitCode, late.timedOut, late.output], [null, true, 'early\n']);
      const fill = 'node -e "const a=[];for(let i=0;i<30;i++)a.push(Buffer.alloc(8388608,1));setTimeout(()=>a,9000)"';
      const large = await sh(app, `for i in 1 2 3 4 5; do ${fill} & done; wait`);
      assert.deepEqual([large.exitCode, large.over], [null, 'memory']);
      assert.equal((await sh(app, 'node src/a.js')).output, '4\n');
    });

    test('runs a change with the cached packages of the base', async () => {
      const other = await open();
      await other.write('src/a.js', FILES['src/a.js'].replace('8', '10'));
      await other.remove('old.txt');
      assert.equal((await sh(other, 'node src/a.js; ls *.txt 2>/dev/null')).output, '5\n');
      assert.equal(asked.npm.length, 2);
      await other.close();
    });

    const DAMAGES = {
      // Between two files, where tar reports nothing.
      truncated: (archive: Buffer) => archive.subarray(0, archive.indexOf('work/node_modules/half/\0')),
      unreadable: (archive: Buffer) => archive.fill('x', 0, 512),
    };
    for (const [name, damage] of Object.entries(DAMAGES)) {
      test(`replaces a cached archive that is ${name}`, async () => {
        const [file = assert.fail()] = globSync(join(dir, 'workspaces/cache/*.tar'));
        const damaged = damage(readFileSync(file));
        writeFileSync(file, damaged);
        const other = await open();
        assert.equal((await sh(other, 'node src/a.js')).output, '4\n');
        assert.ok(!readFileSync(file).equals(damaged));
        await other.close();
      });
    }

    test('stops a command when it is cancelled, and starts no further one', async () => {
      const cancel = new AbortController();
      const server = createServer(() => cancel.abort());
      await once(server.listen(0, '127.0.0.1'), 'listening');
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
      // Only `setup` can show that it runs.
      const setup = [`npm view half --registry=${url}; sleep 777`];
      const workspace = await open({ repository: 'acme/plain', setup }, { registries: [url] });
      const { output, installProblem } = await sh(workspace, 'echo ran', {}, cancel.signal);
      server.close().closeAllConnections();
      assert.doesNotMatch(output, /^ran/);
      assert.match(installProblem ?? '', /setup was stopped: the sandbox exited/);
      await assert.rejects(sh(workspace, 'true', {}, cancel.signal), { name: 'AbortError' });
      await workspace.close();
    });

    test('stores an installation without its unreadable files, and never uses a truncated one', async () => {
      const write = 'truncate -s 100M /work/large; : > /work/locked; chmod 0 /work/locked; echo whole > $HOME/last';
      const whole = await open({ repository: 'acme/plain', setup: [write] });
      assert.equal((await sh(whole, 'cat $HOME/last')).output, 'whole\n');
      await whole.close();
      // In a Job, tar is out of the repository's reach.
      const killed = await open({ repository: 'acme/plain', setup: [write, `(${KILL_PACKING}) >/dev/null 2>&1 &`] });
      const { output, installProblem } = await sh(killed, 'cat $HOME/last');
      assert.match(installProblem ?? output, getSandboxes().hasImages ? /^whole\n$/ : /a process was killed/);
      await killed.close();
    });

    test('lets `setup` download only from the URLs that the operator allows', async () => {
      const setup = [`npm view half version --registry=${servers.other.url} --fetch-retries=0 > /work/version`];
      const denied = await open({ repository: 'acme/plain', setup });
      assert.match(
        (await sh(denied, 'cat version')).installProblem ?? '',
        /not in an allowed registry.*sandbox\.registries/,
      );
      assert.deepEqual(asked.other, []);
      await denied.close();
      const allowed = await open({ repository: 'acme/plain', setup }, { registries: [servers.other.url] });
      assert.equal((await sh(allowed, 'cat version')).output, '1.0.0\n');
      await allowed.close();
    });
  });
}
