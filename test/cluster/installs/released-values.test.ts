// An operator installs the chart with hand-written values for a GitHub App and a model, and changes a setting.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { CheckView } from '../../../protocols/api/doctor.ts';
import { DAEMON_IMAGE } from '../../../scripts/build/images/daemon-image.ts';
import { writeChart } from '../../../scripts/build/packages/kubernetes.ts';
import { installHelm } from '../../../scripts/build/packages/programs.ts';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { type GitHubLab, startGitHubLab } from '../../support/github-lab/lab.ts';
import { waitFor } from '../../support/wait-for.ts';
import { giveDaemonImage } from '../daemon-pods.ts';
import { kubectl } from '../kubectl.ts';
import { MODEL_KEY, startKeyedModel } from './keyed-model.ts';
import { mindmesh, nodePods, REPOSITORY, ROOT, shell, tagImage, whileWebhooksArrive } from './operator.ts';
import { RELEASED_INSTALL, RELEASED_UPGRADE } from './released-guide.ts';

const SECRET = 'what GitHub signs with';
const WAIT_MS = 120_000;
const GENERALS = ['generals-0', '--namespace=mindmesh-agents'];

const model = await startKeyedModel();

describe('cluster / installs / released values', () => {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-journey-'));
  let lab: GitHubLab;

  const type = (commands: string) => shell(`mindmesh() { node ${ROOT}/daemon/main.ts "$@"; }\n${commands}`, dir);

  /** Writes the settings for a GitHub App and Anthropic, with the addresses of the stand-ins. */
  function writeValues(more: object = {}): void {
    const services = {
      github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { file: 'keys/github-app' } } },
      model: { baseUrl: model.url, provider: 'anthropic', apiKey: { file: 'keys/anthropic' } },
      effects: { comments: 'on', reviews: 'on' },
    };
    const keys = { 'github-app': lab.privateKey, anthropic: MODEL_KEY };
    const settings = { ops: { ...services, ...more }, agents: services };
    writeFileSync(join(dir, 'values.yaml'), JSON.stringify({ keys, settings }));
  }

  /** Waits until `mindmesh doctor` in a Pod reports these checks as ok. */
  function awaitChecks(pod: readonly string[], names: readonly string[]) {
    const areOk = async () => {
      const checks: CheckView[] = JSON.parse(await kubectl(['exec', ...pod, '--', 'mindmesh', 'doctor', '-o', 'json']));
      const ok = checks.filter(({ state, nodes }) => state === 'ok' && nodes?.[0] === pod[0]).map(({ name }) => name);
      assert.deepEqual(new Set(names).difference(new Set(ok)), new Set(), JSON.stringify(checks));
      return true;
    };
    return waitFor(`doctor in ${pod[0]}`, areOk, WAIT_MS);
  }

  before(async () => {
    process.env.PATH = `${dirname(await installHelm())}:${process.env.PATH}`;
    writeChart(join(dir, 'mindmesh-chart-0.7.0.tgz'), '0.7.0', `${REPOSITORY}:0.7.0`);
    writeFileSync(join(dir, 'webhook-secret'), `${SECRET}\n`);
    await giveDaemonImage();
    tagImage(DAEMON_IMAGE, `${REPOSITORY}:0.7.0`);

    const repositories = [{ name: 'acme/app', files: { 'README.md': '# App\n' } }];
    lab = await startGitHubLab({ host: NODE_ADDRESS, repositories });
  });

  after(async () => {
    await Promise.all([model.stop(), lab?.stop()]);
    rmSync(dir, { recursive: true });
  });

  test('Helm starts two Pods, and the generals get their credential', async () => {
    writeValues();
    await type(RELEASED_INSTALL);
    assert.deepEqual(Object.keys(await nodePods()).sort(), ['generals-0', 'mindos-orchestrator-0']);
    await awaitChecks(GENERALS, ['credential', 'GitHub']);
  });

  test('a new setting restarts only what reads it, loses no webhook, and enables nothing', async () => {
    const pods = await nodePods();
    await whileWebhooksArrive('mindmesh', SECRET, async () => {
      writeValues({ node: { region: 'north' } });
      await type(RELEASED_UPGRADE);
      assert.equal(JSON.parse(await mindmesh('mindmesh', 'status', '--output=json')).region, 'north');
    });
    assert.equal((await nodePods())['generals-0'], pods['generals-0']);
    const settings = await kubectl(['exec', ...GENERALS, '--', 'mindmesh', 'config', 'view']);
    assert.deepEqual(settings.match(/^effects\.\w+(?= .* on$)/gm), ['effects.comments', 'effects.reviews']);
    assert.doesNotMatch(settings, /^definitions\.from .*orchestrators/m);
  });
});
