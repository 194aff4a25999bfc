// A Helm install builds an issue and proves a finding in its own Jobs, as docs/developer-tests.md says.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import packageJson from '../../../package.json' with { type: 'json' };
import type { StatusView } from '../../../protocols/api/operator.ts';
import { PORTS } from '../../../protocols/names.ts';
import { DAEMON_IMAGE } from '../../../scripts/build/images/daemon-image.ts';
import { LANGUAGE_IMAGES, nodeImage } from '../../../scripts/build/images/language-images.ts';
import { writeChart } from '../../../scripts/build/packages/kubernetes.ts';
import { installHelm } from '../../../scripts/build/packages/programs.ts';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { hasBeenTold, matchReview } from '../../e2e/scripted-generals.ts';
import { startRegistry } from '../../host/package-sources.ts';
import { waitFor } from '../../support/wait-for.ts';
import { giveDaemonImage } from '../daemon-pods.ts';
import { knock } from '../knock.ts';
import { kubectl } from '../kubectl.ts';
import { giveImage } from '../own-images.ts';
import { INSTALL_COMMANDS, type Office, openOffice, WAIT_MS } from '../sandboxes/office.ts';
import { ingestUrl, killContainer, mindmesh, REPOSITORY, ROOT, shell, tagImage } from './operator.ts';

const { version } = packageJson;
const SANDBOXES = '--namespace=mindmesh-sandboxes';
const GENERALS = ['generals-0', '--namespace=mindmesh-agents'];

const toTest = (name: string, body: string) => `import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ${name} } from '../src/${name}.js';

test('${name}', async () => {
  ${body}
});
`;
const FILES = {
  'package.json': JSON.stringify({ type: 'module', scripts: { test: 'node --test' }, dependencies: { half: '1.0.0' } }),
  '.mindmesh.yaml': 'reviews: { prove: medium }\n',
  'src/share.js': "import { half } from 'half';\n\nexport const share = (cents) => Math.floor(half(cents));\n",
  'test/share.test.js': toTest('share', 'assert.equal(share(8), 4);'),
};
/** Holds its sandbox until this test lets it go on. */
const HELD_TEST = toTest(
  'twice',
  `const { existsSync, writeFileSync } = await import('node:fs');
  writeFileSync('/var/tmp/held', '');
  while (!existsSync('/var/tmp/go')) await new Promise((resolve) => setTimeout(resolve, 100));
  assert.equal(twice(2), 4);`,
);
const FINDING = {
  severity: 'medium',
  title: 'A share can be half a cent',
  detail: '`share(9)` returns `4.5`.',
  where: 'src/share.js',
  line: 3,
  replacement: 'export const share = (cents) => Math.floor(half(cents));',
};

describe('cluster / installs / an issue in a Job', () => {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-jobs-'));
  let office: Office;
  let registry: Awaited<ReturnType<typeof startRegistry>>;
  let held = '';

  const type = (commands: string) => shell(`mindmesh() { node ${ROOT}/daemon/main.ts "$@"; }\n${commands}`, dir);
  const get = (path: string, ...what: string[]) => kubectl(['get', ...what, `-ojsonpath={${path}}`]);
  const listPods = async () => (await get('.items[*].metadata.name', 'pods', SANDBOXES)).split(' ').filter(Boolean);
  const inSandbox = (pod: string, ...argv: string[]) => kubectl(['exec', SANDBOXES, pod, '-c', 'tests', '--', ...argv]);
  const awaitNoJob = () =>
    waitFor('no Job and no Pod', async () => (await get('.items[*].kind', 'jobs,pods', SANDBOXES)) === '', WAIT_MS);

  /** Waits until the new test runs in another Pod than before. */
  async function awaitHeldPod(): Promise<void> {
    const find = async () =>
      Promise.any(
        (await listPods())
          .filter((pod) => pod !== held)
          .map((pod) => inSandbox(pod, 'cat', '/var/tmp/held').then(() => pod)),
      );
    held = await waitFor('the new test to run', find, WAIT_MS);
  }

  before(async () => {
    process.env.PATH = `${dirname(await installHelm())}:${process.env.PATH}`;
    writeChart(join(dir, `mindmesh-chart-${version}.tgz`), version, `${REPOSITORY}:${version}`);
    await giveDaemonImage();
    tagImage(DAEMON_IMAGE, `${REPOSITORY}:${version}`);
    giveImage(await nodeImage());
    registry = await startRegistry(join(dir, 'npm'), join(dir, 'marker'), undefined, NODE_ADDRESS);
    office = await openOffice();
    for (const name of ['shop', 'till']) await office.forge.create(name, FILES);
  });

  after(async () => {
    await Promise.all([office?.stop(), registry?.close()]);
    rmSync(dir, { recursive: true });
  });

  test('the values of the released guides install sandboxes, in which a repository is checked without a model', async () => {
    const extraEnv = [{ name: 'npm_config_registry', value: registry.url }];
    const values = { ...office.readValues(), extraEnv };
    values.settings.agents.effects.reviews = 'on';
    writeFileSync(join(dir, 'values.yaml'), JSON.stringify(values));
    await type(INSTALL_COMMANDS);
    const output = await type(office.toCheckCommand('shop'));
    assert.match(output, /Works: 1 of 1 passed/);
    assert.ok(output.includes(`the image ${LANGUAGE_IMAGES.node}`), output);
    await awaitNoJob();
  });

  test('the account of the generals can read no Secret, and start Jobs only among the sandboxes', async () => {
    const may = (verb: string, resource: string, namespace: string) =>
      kubectl(['auth', 'can-i', verb, resource, '-n', namespace, '--as=system:serviceaccount:mindmesh-agents:mindmesh'])
        .then(() => `${verb} ${resource} in ${namespace}`)
        .catch(() => []);
    const namespaces = ['mindmesh', 'mindmesh-agents', 'mindmesh-jobs', 'mindmesh-sandboxes'];
    const requests = ['get secrets', 'list secrets', 'create jobs', 'create pods', 'delete networkpolicies'];
    const allowed = await Promise.all(
      namespaces.flatMap((namespace) =>
        requests.map((request) => may(...(request.split(' ') as [string, string]), namespace)),
      ),
    );
    assert.deepEqual(allowed.flat(), ['create jobs in mindmesh-sandboxes', 'create pods in mindmesh-sandboxes']);
    assert.equal(await get('.items[*].metadata.name', 'secrets', SANDBOXES), '');
  });

  test('the test of an approved issue finds no key, and reaches no API server, no node and no other sandbox', async () => {
    const events = ['issues', 'issue_comment', 'pull_request'];
    await office.forge.sendEventsTo(`${await ingestUrl('mindmesh')}/webhook/gitea`, events);
    const change = { 'src/twice.js': 'export const twice = (n) => 2 * n;\n' };
    await office.approveIssue('shop', change, { 'test/twice.test.js': HELD_TEST });
    await awaitHeldPod();

    const dump =
      'cat /proc/[0-9]*/environ /proc/mounts; ls -R /run /var/run /etc; find /work /home /opt /tmp -type f -exec cat {} +';
    const seen = await inSandbox(held, 'sh', '-c', `{ ${dump}; } 2>&1 | tr -cd '[:print:]'`);
    assert.match(seen, /export const twice/);
    for (const secret of [...Object.values<string>(office.readValues().keys), 'serviceaccount'])
      assert.ok(!seen.includes(secret), secret);

    const base = (await listPods()).find((pod) => pod !== held) ?? assert.fail('the base has no Pod of its own');
    for (const pod of [base, held])
      await inSandbox(pod, 'sh', '-c', `node -e "require('net').createServer().listen(8080)" >/dev/null 2>&1 &`);
    const places = [
      `${await get('.spec.clusterIP', 'service/kubernetes', '-n', 'default')}:443`,
      `${await get('.status.podIP', 'pod', 'mindos-orchestrator-0', '-n', 'mindmesh')}:${PORTS.orchestrator}`,
      `${await get('.status.podIP', 'pod', ...GENERALS)}:${PORTS.general}`,
      `${await get('.status.podIP', 'pod', base, SANDBOXES)}:8080`,
    ];
    const answers = await inSandbox(held, 'node', '--input-type=module', '-e', knock(places, 'localhost:8080'));
    assert.equal(answers, 'silence silence silence silence open\n');
  });

  test('after an evicted sandbox and a killed general, one draft has its tests, and no Job is left', async () => {
    const metadata = { name: held, namespace: 'mindmesh-sandboxes' };
    const input = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata });
    const eviction = `/api/v1/namespaces/${metadata.namespace}/pods/${held}/eviction`;
    await kubectl(['create', '--raw', eviction, '-f', '-'], { input });
    await awaitHeldPod();
    killContainer(await get('.status.containerStatuses[0].containerID', 'pod', ...GENERALS));
    await awaitHeldPod();
    await inSandbox(held, 'touch', '/var/tmp/go');
    await office.assertTestedDraft('shop');
    await awaitNoJob();
  });

  test('a finding is proved in the image of the default branch, whatever the pull request asks for', async () => {
    const review = { summary: 'Simplifies shares.', findings: [FINDING], recommendations: [], confidence: 0.9 };
    office.script({ predicate: hasBeenTold(matchReview('pr_', 'code-review-general', 'Simplify shares')) }, review);
    const test = { path: 'test/odd.test.js', name: 'share', code: toTest('share', 'assert.equal(share(9), 4);') };
    office.script(
      { systemMessage: 'You check one finding of a code review by writing one test.' },
      { verdict: 'test', reason: 'The test checks an odd amount.', test, fix: [] },
    );
    const files = {
      'src/share.js': FILES['src/share.js'].replace('Math.floor(half(cents))', 'half(cents)'),
      '.mindmesh.yaml': `${FILES['.mindmesh.yaml']}image: busybox\n`,
      'package.json': FILES['package.json'].replace('{', '{"engines":{"node":"22"},'),
    };
    const number = await office.forge.propose('till', { author: 'alice', title: 'Simplify shares', files });
    const findResult = async () => {
      const reviews = await office.read<{ id: number }[]>('till', `pulls/${number}/reviews`);
      const remarks = await Promise.all(
        reviews.map(({ id }) => office.read('till', `pulls/${number}/reviews/${id}/comments`)),
      );
      return /(?:Reproduced|Behaviour observed|Not reproduced|Could not be run).*/.exec(JSON.stringify(remarks))?.[0];
    };
    assert.match(await waitFor('the proof', findResult, WAIT_MS), /^Reproduced.*4\.5 !== 4/);
    await awaitNoJob();
    const { concerns }: StatusView = JSON.parse(await mindmesh('mindmesh', 'status', '-o', 'json'));
    assert.deepEqual(
      concerns.filter(({ about }) => ['sandbox', 'work', 'log'].includes(about)),
      [],
    );
  });
});
