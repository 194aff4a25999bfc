import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { DAEMON_IMAGE, daemonImage } from '../../scripts/build/images/daemon-image.ts';
import { installCompose } from '../../scripts/build/packages/programs.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';
import { waitFor } from '../support/wait-for.ts';
import { Containers, type Service } from './containers.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const AGGREGATOR = 'gitlens-aggregator';
const REVIEWERS = ['code-review', 'architecture', 'security'];
const SECRET = randomBytes(32).toString('hex');

/** Of https://github.com/moby/docker-image-spec/blob/main/spec.md */
interface ImageConfig {
  readonly Entrypoint: readonly string[];
  readonly Env: readonly string[];
  readonly User: string;
  readonly Healthcheck: { readonly Test: readonly string[] };
}

describe('docker-compose.yml', () => {
  let dir: string;
  let containers: Containers | undefined;
  let config: ImageConfig;
  let services: Readonly<Record<string, Service & { readonly image: string; readonly build?: object }>>;

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'mm-compose-'));
    const project = join(dir, 'project');
    cpSync(join(ROOT, 'docker-compose.yml'), join(project, 'docker-compose.yml'));
    cpSync(join(ROOT, 'deploy/headscale'), join(project, 'deploy/headscale'), { recursive: true });
    writeFileSync(join(project, '.env'), `MINDMESH_SECRET=${SECRET}\nGITHUB_WEBHOOK_SECRET=${SECRET}\n`);
    const read = ['--profile', '*', 'config', '--format', 'json'];
    services = JSON.parse(runProgram(await installCompose(), read, { cwd: project })).services;

    const [unpacked, root] = [join(dir, 'image'), join(dir, 'root')];
    for (const folder of [unpacked, root]) mkdirSync(folder);
    runProgram('tar', ['--extract', '--file', await daemonImage(), '--directory', unpacked]);
    const [manifest] = JSON.parse(readFileSync(join(unpacked, 'manifest.json'), 'utf8'));
    config = JSON.parse(readFileSync(join(unpacked, manifest.Config), 'utf8')).config;
    runProgram('tar', ['--extract', '--file', join(unpacked, manifest.Layers[0]), '--directory', root]);
    const image = { root, entrypoint: config.Entrypoint, env: config.Env };
    const own = Object.entries(services).filter(([, service]) => service.image === manifest.RepoTags[0]);
    containers = new Containers(dir, image, Object.fromEntries(own));
    containers.start();
  });
  after(async () => {
    await containers?.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  it('host / compose / it has the services that people know', () => {
    const generals = REVIEWERS.map((name) => `llm-general-${name}`);
    const names = [AGGREGATOR, 'headscale', 'mindos-orchestrator', ...generals];
    assert.deepEqual(Object.keys(services).sort(), names.sort());
  });

  it('host / compose / one service builds the image that all nodes use', () => {
    const builds = Object.values(services).flatMap(({ image, build }) => (build ? [{ image, ...build }] : []));
    assert.deepEqual(builds, [{ image: DAEMON_IMAGE, context: join(dir, 'project'), dockerfile: 'Dockerfile' }]);
  });

  it('host / compose / every node becomes healthy, as its image tests it', async () => {
    assert.match(config.User, /^[1-9]/);
    const [how, ...command] = config.Healthcheck.Test;
    assert.equal(how, 'CMD');
    for (const name of Object.keys(services).filter((each) => each !== 'headscale')) {
      await waitFor(`${name} to be healthy`, () => containers?.exec(name, command).status === 0, 30_000);
    }
  });

  it('host / compose / a signed webhook is reviewed by the generals of the other containers', async () => {
    assert.ok(containers);
    const payload = readFileSync(join(ROOT, 'templates/samples/pull-request-opened.json'), 'utf8');
    const emit = ['mindmesh', 'emit', '--event', 'pull_request', '-'];
    const { stdout } = containers.exec(AGGREGATOR, emit, payload);
    const [id = ''] = /github:[\w-]+/.exec(stdout) ?? assert.fail(stdout);
    const isDone = (text: string) =>
      /code-review-general\S* done/.test(text) &&
      REVIEWERS.every((name) => new RegExp(`${name}-general\\S* (done|not needed)`).test(text));
    const story = await waitFor('it to be reviewed', () => {
      const text = containers?.exec('mindos-orchestrator', ['mindmesh', 'explain', id]).stdout ?? '';
      return isDone(text) ? text : undefined;
    });
    assert.match(story, /Update the README/);
  });
});
