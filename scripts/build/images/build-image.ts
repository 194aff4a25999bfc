import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { sha256Of } from '../../shared/hash-file.ts';
import { REPRODUCIBLE, runProgram } from '../../shared/run-program.ts';

export interface Image {
  /** Includes the tag, e.g. `mindmesh.test/agent:1`. */
  readonly name: string;
  /** Directory that becomes `/`. */
  readonly root: string;
  readonly entrypoint: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /**
   * Default: 1000:1000. Restricted pods must not run as root, and the kubelet can verify that only for a numeric user.
   */
  readonly user?: string;
  /** Default: / */
  readonly workdir?: string;
  /** Command that succeeds while the container is healthy. Docker and Podman call it, Kubernetes does not. */
  readonly healthCheck?: readonly string[];
  /** Command that the build runs inside the image, to show that its programs start. */
  readonly startCheck?: readonly string[];
}

const ARCHITECTURES: Partial<Record<NodeJS.Architecture, string>> = { x64: 'amd64', arm64: 'arm64' };

/**
 * Writes a docker archive with one layer, without a container engine. It works with `ctr images import`, `docker load`,
 * `kind load image-archive` and `skopeo copy docker-archive:…`.
 * @throws Error if the image's `startCheck` fails
 */
export async function buildImage(image: Image, archive: string): Promise<void> {
  using dir = mkdtempDisposableSync(join(dirname(resolve(archive)), '.image-'));
  const layer = join(dir.path, 'layer.tar');
  runProgram('tar', ['--create', '--file', layer, ...REPRODUCIBLE, '--directory', image.root, '.']);
  const config = JSON.stringify(configOf(image, await sha256Of(layer)));
  const configFile = `${createHash('sha256').update(config).digest('hex')}.json`;
  // After the layer is written, so that the command leaves no files in the image.
  if (image.startCheck !== undefined) runInImage(image, image.startCheck);
  writeFileSync(join(dir.path, configFile), config);
  const manifest = [{ Config: configFile, RepoTags: [image.name], Layers: ['layer.tar'] }];
  writeFileSync(join(dir.path, 'manifest.json'), JSON.stringify(manifest));
  const files = ['manifest.json', configFile, 'layer.tar'];
  runProgram('tar', ['--create', '--file', resolve(archive), ...REPRODUCIBLE, '--directory', dir.path, ...files]);
}

const CHROOT = '/usr/sbin/chroot';

/** Only root may change its root directory, so any other user first becomes root in a user namespace. */
function runInImage(image: Image, command: readonly string[]): void {
  // Docker forbids `unshare` during a build, so root calls chroot directly.
  const [program = CHROOT, ...prefix] = process.getuid?.() === 0 ? [CHROOT] : ['unshare', '--map-root-user', CHROOT];
  const run = (root: string, args: readonly string[]) =>
    spawnSync(program, [...prefix, root, ...args], { env: variablesOf(image), encoding: 'utf8' });
  if (run('/', ['true']).status !== 0) {
    console.error(`image: ${image.name} was not started as a check, because that requires root or user namespaces`);
    return;
  }
  const { status, stderr } = run(image.root, command);
  if (status !== 0) throw new Error(`${image.name} does not start: ${command.join(' ')}: ${stderr.trim()}`);
}

function variablesOf({ env }: Image): Record<string, string> {
  return { PATH: '/usr/local/bin:/usr/bin:/bin', ...env };
}

const SECOND = 1e9;
/** In nanoseconds. */
const HEALTH_TIMES = { Interval: 30 * SECOND, Timeout: 10 * SECOND, StartPeriod: 30 * SECOND, Retries: 3 };

/** See https://github.com/opencontainers/image-spec/blob/main/config.md */
function configOf(image: Image, layer: string): unknown {
  const { entrypoint, user = '1000:1000', workdir = '/', healthCheck } = image;
  return {
    architecture: ARCHITECTURES[process.arch] ?? process.arch,
    os: 'linux',
    config: {
      Entrypoint: entrypoint,
      Env: Object.entries(variablesOf(image)).map(([name, value]) => `${name}=${value}`),
      User: user,
      WorkingDir: workdir,
      ...(healthCheck && { Healthcheck: { Test: ['CMD', ...healthCheck], ...HEALTH_TIMES } }),
    },
    rootfs: { type: 'layers', diff_ids: [`sha256:${layer}`] },
  };
}
