import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { listFiles, SOURCES } from '../../scripts/build/bundle/sources.js';
import { agentImage } from '../../scripts/build/images/agent-image.ts';
import { CERTIFICATES } from '../../scripts/build/images/certificates.ts';
import { daemonImage } from '../../scripts/build/images/daemon-image.ts';
import { installTestBase } from '../../scripts/build/images/test-base.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';
import { waitFor } from '../support/wait-for.ts';
import { Containers } from './containers.ts';
import { needRoot, needTool } from './need.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const BUILD = { timeout: 600_000 };
const BASE = 'localhost/base';
const PRIVATE_FILES = [
  ...['.env', '.npmrc', '.git/config', '.mindmesh/node.key', 'mindmesh.yaml', 'values.yaml', 'acme-keys/issuer.json'],
  ...['deploy/headscale/.env', 'deploy/orgs/acme-keys/issuer.json', 'deploy/talos/machine/controlplane.yaml'],
  ...['deploy/webhook-secret', 'templates/child-template/keys/anthropic', 'scripts/app.pem'],
];

describe('host / Dockerfile', () => {
  const dir = mkdtempSync(join(tmpdir(), 'mm-dockerfile-'));
  const clone = join(dir, 'clone');
  const storage = ['--root', join(dir, 'storage'), '--runroot', join(dir, 'run'), '--storage-driver', 'overlay'];
  // chroot needs no container runtime, and only Docker's format has health checks.
  const env = { ...process.env, BUILDAH_ISOLATION: 'chroot', BUILDAH_FORMAT: 'docker', TMPDIR: dir };
  const buildah = (...args: string[]) => runProgram('buildah', [...storage, ...args], { env, ...BUILD }).trim();

  /** Builds an image, and creates a container of the same name. */
  async function build(name: string, ...options: string[]): Promise<void> {
    const args = ['build', '--pull-never', '--layers', '--build-arg', `BASE=${BASE}`, '--tag', name, ...options, clone];
    // In a PID namespace, so that a timeout also ends buildah's children before the cleanup starts.
    const isolated = ['--pid', '--mount-proc', '--kill-child', 'buildah', ...storage, ...args];
    await promisify(execFile)('unshare', isolated, { env, timeout: BUILD.timeout - 10_000, killSignal: 'SIGKILL' });
    buildah('from', '--pull-never', '--name', name, `localhost/${name}`);
  }

  const readSettings = (name: string) => JSON.parse(buildah('inspect', '--type', 'image', name)).Docker.config;

  function assertSameSettings(name: string, archive: string): void {
    const read = (file: string) => JSON.parse(runProgram('tar', ['-xOf', archive, file]));
    // buildah lists unset fields too, and labels the image with its version.
    const { Labels: _labels, Hostname: _hostname, Image: _image, ...settings } = readSettings(name);
    const set = Object.entries(settings).filter(([, value]) => value && !/^(\[\]|\{\})$/.test(JSON.stringify(value)));
    assert.deepEqual(Object.fromEntries(set), read(read('manifest.json')[0].Config).config);
  }

  before(async () => {
    needRoot('a build without an engine');
    needTool('buildah');
    for (const path of [...SOURCES, 'Dockerfile', '.dockerignore'])
      cpSync(join(ROOT, path), join(clone, path), { recursive: true });
    for (const path of PRIVATE_FILES) {
      mkdirSync(dirname(join(clone, path)), { recursive: true });
      writeFileSync(join(clone, path), 'private');
    }
    // The image's user must be able to read the files of a clone with a strict umask.
    runProgram('chmod', ['-R', 'go=', clone]);

    const base = buildah('from', 'scratch');
    buildah('copy', base, await installTestBase(), '/');
    // npm reaches its registry as it does on this machine.
    buildah('copy', base, process.env.NODE_EXTRA_CA_CERTS ?? CERTIFICATES, '/authorities.pem');
    const registry = runProgram('npm', ['config', 'get', 'registry']).trim();
    buildah('config', '--env=NODE_EXTRA_CA_CERTS=/authorities.pem', `--env=npm_config_registry=${registry}`, base);
    buildah('commit', '--rm', base, BASE);
  }, BUILD);

  after(() => {
    buildah('rm', '--all');
    rmSync(dir, { recursive: true });
  }, BUILD);

  it('the build gets every source, and no secret', BUILD, async () => {
    await build('sources', '--target', 'sources');
    const received = listFiles(join(buildah('mount', 'sources'), 'src'), ['.']);
    assert.deepEqual(received.sort(), listFiles(ROOT, SOURCES).sort());
  });

  it('the default target has the settings of `npm run image`, and its user can write data', BUILD, async () => {
    await build('daemon');
    assertSameSettings('daemon', await daemonImage());
    const script = 'id -u; git init --quiet /tmp/a; touch "$MINDMESH_DATA_DIR/a"; cat /opt/mindmesh/deploy/small/*';
    assert.match(buildah('run', 'daemon', 'sh', '-ec', script), /^1000\n/);
  });

  it('a node of that image becomes healthy', async (t) => {
    const { Entrypoint, Env, Healthcheck } = readSettings('daemon');
    const image = { root: buildah('mount', 'daemon'), entrypoint: Entrypoint, env: Env };
    const node = { command: ['run'], environment: {}, volumes: [{ target: '/var/lib/mindmesh' }] };
    const containers = new Containers(dir, image, { node });
    t.after(() => containers.stop());
    containers.start();
    await waitFor('a healthy node', () => containers.exec('node', Healthcheck.Test.slice(1)).status === 0, 60_000);
  });

  it('the target `agent` has the settings of `npm run image`, and its agents start', BUILD, async () => {
    await build('agent', '--target', 'agent');
    assertSameSettings('agent', await agentImage());
    for (const command of ['claude --version', 'pi --version', 'git --version', 'ssh -V']) {
      const offline = ['--net', 'buildah', ...storage, 'run', 'agent', 'bash', '-c', `${command} 2>&1`];
      assert.match(runProgram('unshare', offline, { env }), /\d+\.\d+/, command);
    }
  });
});
