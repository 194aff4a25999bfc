import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { installOldNode } from '../../scripts/rigs/ci-runners/install.ts';
import { needTool } from './need.ts';
import { type Newcomer, newcomer, startTyped, typed } from './newcomer.ts';
import { onSystemdMachine } from './systemd-machine.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const ANSWERED = /A sample pull request was sent to 5 generals, as 5 tasks; 5 are done.*A sample alert.*OOMKilled/s;
const MEGABYTE = 1e6;

describe('what people install', () => {
  let dir: string;
  let somebody: Newcomer;
  let release: string;
  const named = (part: string) => join(release, readdirSync(release).find((name) => name.includes(part)) ?? part);

  before(() => {
    for (const tool of ['bwrap', 'dpkg-deb', 'git'] as const) needTool(tool);
    dir = mkdtempSync(join(tmpdir(), 'mm-packages-'));
    somebody = newcomer(dir);
    release = join(dir, 'release');
    const { status, stderr } = typed(`npm run -s package -- --out ${release}`, somebody, ROOT);
    assert.equal(status, 0, stderr);
  });
  after(() => rmSync(dir, { recursive: true, force: true }));

  /** Runs the command until its mesh has answered the sample, in an empty folder. */
  async function answersSample([command = '', ...args]: readonly string[]): Promise<void> {
    const empty = mkdtempSync(join(dir, 'empty-'));
    const mesh = startTyped(command, [...args, 'dev', '--ports', 'auto'], somebody, empty);
    try {
      await mesh.says(ANSWERED, 90_000);
      await mesh.ctrlC();
    } finally {
      mesh.kill();
    }
  }

  it('host / packages / the tarball of npm pack, runs on the user’s Node, and refuses an older one', async () => {
    const { stdout, stderr } = typed(`npm pack --silent --pack-destination ${dir}`, somebody, ROOT);
    const prefix = join(dir, 'global');
    const line = `npm install --global --prefix ${prefix} ${join(dir, stdout.trim().split('\n').at(-1) ?? '')}`;
    const { status, stderr: reason } = typed(line, somebody, dir);
    assert.equal(status, 0, `${stderr}${reason}`);
    const size = sizeOf(prefix);
    assert.ok(size < 40 * MEGABYTE, `${size} bytes`);
    const mindmesh = join(prefix, 'bin/mindmesh');
    await answersSample([mindmesh]);
    assert.match(typed(`${prefix}/bin/kubectl-mindmesh --help`, somebody, dir).stdout, /^Usage: kubectl mindmesh /);
    const old = typed(`PATH=${await installOldNode()}:$PATH ${mindmesh} version`, somebody, dir);
    assert.match(old.stderr, /^mindmesh needs Node 26 or newer, and this is Node 20\.[^\n]+; install [^\n]+\n$/);
    assert.equal(old.status, 1);
  });

  it('host / packages / a git address, installed into a project', { timeout: 300_000 }, async () => {
    const project = join(dir, 'project');
    mkdirSync(project);
    const { status, stderr } = typed(`npm install --allow-git=all git+file://${ROOT}`, somebody, project);
    assert.equal(status, 0, stderr);
    await answersSample([join(project, 'node_modules/.bin/mindmesh')]);
  });

  it('host / packages / a git address with --global: the error names the way', () => {
    // What npm sets there.
    const { status, stderr } = typed(
      '_PACOTE_NO_PREPARE_=git npm_config_global=true node scripts/prepare.js',
      somebody,
      ROOT,
    );
    assert.equal(status, 1);
    assert.match(stderr, /cannot install from a git URL with --global; pack it first: `npm pack --allow-git=all URL`/);
  });

  it('host / packages / the one file, without any Node', async () => {
    const cache = join(dir, 'cache');
    const hidden = ['/usr/bin/node', '/usr/local/bin/node'].filter((path) => statSync(path, { throwIfNoEntry: false }));
    const sandbox = ['--dev-bind', '/', '/', ...hidden.flatMap((path) => ['--ro-bind', '/dev/null', path])];
    await answersSample(['bwrap', ...sandbox, 'env', `XDG_CACHE_HOME=${cache}`, named('-linux-')]);
    const [unpacked = '', ...rest] = readdirSync(join(cache, 'mindmesh')).sort();
    assert.deepEqual(rest, ['code']);
    const size = sizeOf(join(cache, 'mindmesh', unpacked));
    assert.ok(size < 160 * MEGABYTE, `${size} bytes with Node`);
  });

  it('host / packages / the one file says what is missing, and leaves nothing behind', () => {
    const file = named('-linux-');
    const homeless = typed(`env -i ${file} version`, somebody, dir);
    assert.deepEqual([homeless.status, homeless.stderr], [1, HOMELESS]);
    const cache = join(dir, 'no-cache');
    const full = typed(`ulimit -f 1000; XDG_CACHE_HOME=${cache} ${file} version`, somebody, dir);
    assert.match(full.stderr, /cannot unpack to .*; this requires 160 MB of free space, gzip and tar/);
    assert.deepEqual(readdirSync(join(cache, 'mindmesh')), []);
  });

  it('host / packages / the Debian package: a service that drains, and nothing is left when it is purged', () => {
    const files = { '/root/mindmesh.deb': named('.deb') };
    const printed = onSystemdMachine(dir, DEBIAN, { files, removed: ['/usr/bin/node', '/usr/local/bin/node'] });
    const parts = printed.split(/^== (.*)\n/m);
    const said = (title: string) => parts[parts.indexOf(title) + 1] ?? assert.fail(`${title}: ${printed}`);
    assert.match(said('status'), /is ready: aggregator, orchestrator, general/);
    assert.match(said('cached'), /^run$/m);
    assert.match(said('user'), /^mindmesh$/m);
    assert.match(said('stopped'), /code=exited, status=0\/SUCCESS/);
    assert.match(said('upgraded'), /^active$/m);
    assert.match(said('dev'), ANSWERED);
    assert.equal(said('purged'), 'nothing\n');
  });

  it('host / packages / the checksums fit', () => {
    const { status, stdout } = typed('sha256sum --check SHA256SUMS', somebody, release);
    assert.equal(status, 0, stdout);
    assert.equal(stdout.trim().split('\n').length, readdirSync(release).length - 1);
  });

  it('host / packages / the bill of materials names what the bundle contains, and not the tools that built it', () => {
    const { components } = JSON.parse(readFileSync(named('.cdx.json'), 'utf8'));
    const names = components.map(({ name }: { name: string }) => name);
    for (const name of ['node', 'libp2p', 'zod', 'preact', 'classic-level', '@vscode/tree-sitter-wasm']) {
      assert.ok(names.includes(name), name);
    }
    for (const name of ['rolldown', 'typescript', 'playwright-core']) assert.ok(!names.includes(name), name);
  });
});

const HOMELESS = 'mindmesh: set HOME or XDG_CACHE_HOME to a writable directory with 160 MB of free space\n';

const DEBIAN = `
export HOME=/root DEBIAN_FRONTEND=noninteractive
dpkg --install /root/mindmesh.deb
systemctl enable --now mindmesh
for try in $(seq 100); do mindmesh status > status || true; grep -q 'is ready' status && break; done
echo '== status'; cat status
echo '== cached'; ls /var/cache/mindmesh/code/*
echo '== user'; ps -o user:20= -C node-MainThread
systemctl stop mindmesh
echo '== stopped'; systemctl status mindmesh --no-pager || true
systemctl start mindmesh
dpkg --install /root/mindmesh.deb
echo '== upgraded'; systemctl is-active mindmesh
systemctl stop mindmesh
mindmesh dev > dev 2>&1 &
for try in $(seq 300); do grep -q 'are done' dev && break; sleep 0.1; done
kill -INT $!; wait $! || true
echo '== dev'; cat dev
dpkg --purge mindmesh
echo '== purged'; ls -d /etc/mindmesh /var/lib/mindmesh /var/cache/mindmesh /usr/lib/mindmesh 2>/dev/null || echo nothing
`;

/** Adds up the files below a folder. */
function sizeOf(folder: string): number {
  return readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile())
    .reduce((sum, entry) => sum + statSync(join(entry.parentPath, entry.name)).size, 0);
}
