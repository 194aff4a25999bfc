// An operator goes from an empty cluster to the first review with Helm, as docs/kubernetes.md says, and changes the install.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import type { CheckView } from '../../../protocols/api/doctor.ts';
import { PORTS } from '../../../protocols/names.ts';
import { refOf } from '../../../scripts/bootstrap/manifest.ts';
import { writeChart } from '../../../scripts/build/packages/kubernetes.ts';
import { installHelm } from '../../../scripts/build/packages/programs.ts';
import { blocksOf, fillIn, readSection } from '../../journeys/manual.ts';
import { waitFor } from '../../support/wait-for.ts';
import { type Forge, startForge } from '../clusters/forge.ts';
import { type FirstReview, prepareFirstReview, WAIT_MS } from '../installs/first-review.ts';
import { killContainer, nodePods, REPOSITORY, whileWebhooksArrive } from '../installs/operator.ts';
import { knock } from '../knock.ts';
import { kubectl } from '../kubectl.ts';
import { inNamespace } from '../namespace.ts';
import { loadNodeImage } from '../own-images.ts';

const SECRET = 'what GitHub signs with';
const ORCHESTRATOR = ['mindos-orchestrator-0', '--namespace=mindmesh'];
const GENERALS = ['generals-0', '--namespace=mindmesh-agents'];

const PAGE = 'docs/kubernetes.md';
const CHANGE = readSection(PAGE, '### Change the install');

function indexObjects(yaml: string) {
  return Object.fromEntries(
    parseAllDocuments(yaml)
      .flatMap((each) => each.toJS() ?? [])
      .map((object) => [refOf(object), object]),
  );
}

describe('cluster / journeys / first install', () => {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-journey-'));
  let forge: Forge;
  let guide: FirstReview;

  const read = (pod: readonly string[], path: string) => kubectl(['get', 'pod', ...pod, `-ojsonpath={${path}}`]);

  const helm = () => guide.commands.trim().split('\n').at(-1);

  /** Returns the page's command that sets the URL and the token. The tests reach the Service without a tunnel. */
  async function connect(): Promise<string> {
    const host = await kubectl([
      'get',
      'service/mindos-orchestrator',
      '-n',
      'mindmesh',
      '-ojsonpath={.spec.clusterIP}',
    ]);
    const [line] = blocksOf(readSection(PAGE, '### Connect to the install'), 'sh')[1]?.split('\n') ?? [];
    return fillIn(line, { localhost: host });
  }

  before(async () => {
    process.env.PATH = `${dirname(await installHelm())}:${process.env.PATH}`;
    writeChart(join(dir, 'mindmesh-chart-0.7.0.tgz'), '0.7.0', `${REPOSITORY}:0.7.0`);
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

  test('the values render the same objects without a cluster, and in another namespace', async () => {
    const rendered = await guide.type('helm template mindmesh *.tgz --namespace tools --values acme/values.yaml');
    assert.deepEqual(indexObjects(await guide.type('helm get manifest mindmesh -n mindmesh')), indexObjects(rendered));
    const moved = `${helm()} --set namespaces.agents=elsewhere 2>&1 || true`;
    assert.match(await guide.type(moved), /must keep the namespace mindmesh-agents/);
  });

  test('a clone without the keys changes a setting, and adds a general and a repository', async () => {
    await guide.addRepository('till');
    await guide.type(`git init -q acme && git -C acme add . && git -C acme -c user.name=Ada -c user.email=ada@example.org commit -qm Install
      git clone -q acme clone/acme && cp *.tgz clone`);
    const file = join(dir, 'clone/acme/values.yaml');
    const generals = fillIn(blocksOf(CHANGE, 'yaml')[0], { 'billing/': 'src/' });
    const [shop, till] = [forge.nameOf('shop'), forge.nameOf('till')];
    const edits = {
      '    node:\n': '    node:\n      region: north\n',
      [`- ${shop}`]: `- ${shop}\n          - ${till}`,
    };
    writeFileSync(file, fillIn(readFileSync(file, 'utf8'), edits) + generals);
    assert.doesNotMatch(await guide.type(`cd clone\n${blocksOf(CHANGE, 'sh')[0]}${helm()}`), /WARNING/);
    await guide.type('test ! -e clone/acme/keys && cp clone/acme/values.yaml acme');

    const isApplied = async () => {
      const { region, definitions } = JSON.parse(await guide.type(`${await connect()}\nmindmesh status -o json`));
      return region === 'north' && definitions?.version === 1;
    };
    await waitFor('the setting and the general', isApplied, WAIT_MS);
  });

  test('a new key of the model restarts nothing, and reviews continue when the old one is revoked at once', async () => {
    const pods = await nodePods();
    writeFileSync(join(dir, 'new-key'), 'the-next-key\n');
    await guide.replaceKey('the-next-key');
    await guide.type(blocksOf(readSection(PAGE, '### Change a key'), 'sh')[0] ?? '');
    await guide.assertReviewed('till', 'bob');
    await waitFor('the general to read the change', () => guide.wasAsked('Amounts are whole cents'), WAIT_MS);
    assert.deepEqual(await nodePods(), pods);
  });

  test('a Job with the image of agents reaches the model gateway, but not the API', async () => {
    const areOk = async () => {
      const checks: CheckView[] = JSON.parse(
        await guide.type(`${await connect()}\nmindmesh doctor -o json 2>/dev/null`),
      );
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
    const file = join(dir, 'acme/values.yaml');
    const source = 'ingest:\n      github: { secrets: [{ file: keys/signing }] }\n';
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
