import assert from 'node:assert/strict';
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { findCommit } from '../../scripts/build/bundle/commit.ts';
import { agentImage } from '../../scripts/build/images/agent-image.ts';
import { DAEMON_IMAGE, daemonImage } from '../../scripts/build/images/daemon-image.ts';
import { CURRENT_PIN } from '../../scripts/build/packages/pinned-node.js';
import { CACHE } from '../../scripts/shared/cached.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';
import { needRoot, needTool } from './need.ts';
import { REGISTRY_PASSWORD, REGISTRY_USER, type Registry, startRegistry } from './registry-server.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const FIRST_BUILD = { timeout: 600_000 };
const IMAGES = [
  { name: 'mindmesh', command: ['/usr/local/bin/mindmesh', 'version'], ownFile: 'opt/mindmesh/mindmesh.cdx.json' },
  { name: 'mindmesh-agent', command: ['/bin/bash', '--version'], ownFile: 'opt/agents/package.json' },
] as const;

// One user's way from the first attempt to the pushed images; each step applies the fix that the one before named.
describe('host / images', () => {
  const home = mkdtempSync(join(tmpdir(), 'mm-images-'));
  const env = {
    PATH: process.env.PATH,
    HOME: home,
    XDG_CACHE_HOME: dirname(CACHE),
    REGISTRY_AUTH_FILE: join(home, 'auth.json'),
    npm_config_update_notifier: 'false',
  };
  let registry: Registry;
  const reference = (name: string): string => `${registry.address}/team/${name}:1.2.3`;
  const push = (...more: string[]): SpawnSyncReturns<string> =>
    spawnSync('npm', ['run', '--silent', 'image', '--', '--push', reference('mindmesh'), ...more], {
      cwd: ROOT,
      env,
      encoding: 'utf8',
    });

  function assertFails({ status, stdout, stderr }: SpawnSyncReturns<string>, code: number, fix: string): void {
    assert.equal(status, code, stderr);
    assert.ok(stderr.includes(fix), stderr);
    assert.equal(stdout, '');
  }

  before(async () => {
    needTool('skopeo');
    needRoot('chroot into an image');
    // Built here, because the user's new home lacks this machine's npm settings.
    await daemonImage(DAEMON_IMAGE, findCommit());
    await agentImage();
    registry = await startRegistry(home);
  }, FIRST_BUILD);

  after(async () => {
    await registry?.stop();
    rmSync(home, { recursive: true });
  });

  it('host / images / --push refuses options that it would ignore', () => {
    assertFails(push('--out', 'image.tar'), 2, 'cannot be combined with --name or --out');
  });

  it('host / images / an unknown authority fails with the place for its certificate', () => {
    const file = `.config/containers/certs.d/${registry.address}/ca.crt`;
    assertFails(push(), 1, `~/${file}`);
    cpSync(registry.certificate, join(home, file));
  });

  it('host / images / a missing password fails with the command that signs in', () => {
    assertFails(push(), 1, `skopeo login ${registry.address}`);
    const login = ['login', '--username', REGISTRY_USER, '--password-stdin', registry.address];
    runProgram('skopeo', login, { env, input: REGISTRY_PASSWORD });
  });

  it('host / images / one command pushes the images of nodes and of agents', () => {
    const { status, stdout, stderr } = push();
    assert.equal(status, 0, stderr);
    assert.equal(stdout, IMAGES.map(({ name }) => `image: pushed ${reference(name)}\n`).join(''));
    assert.ok(!stderr.includes(REGISTRY_PASSWORD));
  });

  for (const { name, command, ownFile } of IMAGES) {
    const root = join(home, name);
    const read = (path: string): string => readFileSync(join(root, path), 'utf8');

    it(`host / images / ${name} can be pulled back and runs`, () => {
      const blobs = `${root}-blobs`;
      runProgram('skopeo', ['copy', `docker://${reference(name)}`, `dir:${blobs}`], { env });
      const { layers } = JSON.parse(readFileSync(join(blobs, 'manifest.json'), 'utf8'));
      mkdirSync(root);
      const layer = join(blobs, layers[0].digest.replace('sha256:', ''));
      runProgram('tar', ['--extract', '--file', layer, '--directory', root, '--exclude', './opt/agents/node_modules']);
      assert.ok(read(ownFile));
      assert.match(runProgram('chroot', [root, ...command]), /\d+\.\d+\.\d+/);
    });

    it(`host / images / ${name} names its distribution, Node, and the package of every program and library`, () => {
      assert.equal(read('etc/os-release'), readFileSync('/etc/os-release', 'utf8'));
      const query = (...args: string[]): string =>
        runProgram('dpkg-query', [`--admindir=${root}/var/lib/dpkg`, ...args]);
      const some = ['--show', 'git', 'coreutils', 'ca-certificates'];
      assert.equal(query(...some), runProgram('dpkg-query', some));
      assert.match(query('--show'), /^libc6\b.*^libcurl/ms);
      assert.doesNotMatch(query('--show'), /^(dpkg|skopeo)\s/m);
      const owned = new Set(query('--search', '*').match(/(?<=: \/).*/g));
      const files = runProgram('find', ['usr/bin', 'usr/sbin', 'usr/lib', 'usr/lib64', '-type', 'f'], { cwd: root });
      assert.deepEqual(new Set(files.trim().split('\n')).difference(owned), new Set());
      const [node] = JSON.parse(read('usr/local/share/sbom/node.cdx.json')).components;
      assert.equal(node.purl, `pkg:generic/node@${CURRENT_PIN?.version}`);
    });
  }
});
