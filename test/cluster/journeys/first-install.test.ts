// An operator goes from an empty cluster to the first review with Helm, as docs/kubernetes.md says, and changes a setting.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { CheckView } from '../../../protocols/api/doctor.ts';
import { PORTS } from '../../../protocols/names.ts';
import { writeChart } from '../../../scripts/build/packages/kubernetes.ts';
import { installHelm } from '../../../scripts/build/packages/programs.ts';
import { blocksOf, fillIn, readPage, readSection } from '../../journeys/manual.ts';
import { waitFor } from '../../support/wait-for.ts';
import { type Forge, startForge } from '../clusters/forge.ts';
import { type FirstReview, prepareFirstReview, WAIT_MS } from '../installs/first-review.ts';
import { killContainer, mindmesh, nodePods, REPOSITORY, whileWebhooksArrive } from '../installs/operator.ts';
import { knock } from '../knock.ts';
import { kubectl } from '../kubectl.ts';
import { inNamespace } from '../namespace.ts';
import { loadNodeImage } from '../own-images.ts';

const SECRET = 'what GitHub signs with';
const ORCHESTRATOR = ['mindos-orchestrator-0', '--namespace=mindmesh'];
const GENERALS = ['generals-0', '--namespace=mindmesh-agents'];

describe('cluster / journeys / first install', () => {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-journey-'));
  let forge: Forge;
  let guide: FirstReview;

  const read = (pod: readonly string[], path: string) => kubectl(['get', 'pod', ...pod, `-ojsonpath={${path}}`]);

  before(async () => {
    process.env.PATH = `${dirname(await installHelm())}:${process.env.PATH}`;
    writeChart(join(dir, 'mindmesh-chart-0.5.0.tgz'), '0.5.0', `${REPOSITORY}:0.5.0`);
    await loadNodeImage();
    forge = await startForge();
    guide = await prepareFirstReview(forge, dir, '## Install with Helm', 2);
  });

  after(async () => {
    await Promise.all([guide?.stop(), forge?.stop()]);
    rmSync(dir, { recursive: true });
  });

  test('after the commands of the page, a pull request gets a finding with its fix', async () => {
    assert.doesNotMatch(await guide.type(guide.commands), /WARNING|GitHub/);
    assert.deepEqual(Object.keys(await nodePods()).sort(), ['generals-0', 'mindos-orchestrator-0']);
    assert.equal(await kubectl(['get', 'ingresses', '-A', '-oname']), '');
    await guide.assertReviewed();
  });

  test('status has no warning', () => guide.assertNoWarning());

  test('the same commands change nothing', () => guide.assertRepeatable('acme'));

  test('both Pods run an applied automation', async () => {
    const host = await kubectl([
      'get',
      'service/mindos-orchestrator',
      '-n',
      'mindmesh',
      '-ojsonpath={.spec.clusterIP}',
    ]);
    const exports = fillIn(blocksOf(readSection('docs/automations.md', '### In Kubernetes'), 'sh')[0], {
      'http://localhost:8090': `http://${host}:${PORTS.orchestrator}`,
    });
    mkdirSync(join(dir, 'generals'));
    const example = fillIn(readPage('examples/automations/upgrade.md'), { 'acme/*': forge.nameOf('*') });
    writeFileSync(join(dir, 'generals/upgrade.md'), example);
    const output = await guide.type(`${exports}mindmesh apply generals`);
    assert.equal(output.match(/^(generals|mindos-orchestrator)-0 .* runs it$/gm)?.length, 2, output);
  });

  test('a Job with the image of agents reaches the model gateway, but not the API', async () => {
    const areOk = async () => {
      const checks: CheckView[] = JSON.parse(await mindmesh('mindmesh', 'doctor', '-o', 'json'));
      const ok = checks.filter(({ state }) => state === 'ok').map(({ name }) => name);
      assert.deepEqual(
        new Set(['Jobs', 'NetworkPolicies', 'volumes']).difference(new Set(ok)),
        new Set(),
        JSON.stringify(checks),
      );
      return true;
    };
    await waitFor('doctor', areOk, WAIT_MS);
  });

  test('a Pod of another team can send webhooks, but reaches no general', async () => {
    const generals = await read(GENERALS, '.status.podIP');
    const closed = [PORTS.general, await read(GENERALS, '..ports[?(@.name=="peers")].containerPort')];
    const script = knock(
      closed.map((port) => `${generals}:${port}`),
      `gitlens-aggregator.mindmesh:${PORTS.aggregator}`,
    );
    await inNamespace(async (team) => assert.equal(await team.runJob('knock', script), 'silence silence open\n'));
  });

  test('a new setting with a key restarts only what reads it, and a SIGKILL loses no webhook', async () => {
    const pods = await nodePods();
    const file = join(dir, 'acme/mindmesh.yaml');
    const source = 'ingest:\n  github: { secrets: [{ file: keys/signing }] }\n';
    writeFileSync(file, fillIn(readFileSync(file, 'utf8'), { 'ingest:\n': source }));
    writeFileSync(join(dir, 'acme/keys/signing'), SECRET);
    await guide.type(guide.commands);
    await whileWebhooksArrive('mindmesh', SECRET, async () => {
      killContainer(await read(ORCHESTRATOR, '.status.containerStatuses[0].containerID'));
      const exitCode = () => read(ORCHESTRATOR, '.status.containerStatuses[0].lastState.terminated.exitCode');
      assert.equal(await waitFor('Kubernetes to start it again', exitCode, WAIT_MS), '137');
    });
    assert.equal((await nodePods())['generals-0'], pods['generals-0']);
  });
});
