// Python with PostgreSQL in the home cluster of the chart, and Go in a cluster that joins with the script.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { after, describe, test } from 'node:test';
import type { StatusView } from '../../../protocols/api/operator.ts';
import { goImage, postgresImage, pythonImage, pythonWheels } from '../../../scripts/build/images/language-images.ts';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { blocksOf, readSection } from '../../journeys/manual.ts';
import { waitFor } from '../../support/wait-for.ts';
import { ingestUrl } from '../installs/operator.ts';
import { RELEASED_EXPOSE, RELEASED_UPGRADE } from '../installs/released-guide.ts';
import { INSTALL_COMMANDS, openOffice, WAIT_MS } from '../sandboxes/office.ts';
import { openPair, page } from './pair.ts';

const pair = await openPair(import.meta.filename, { hasIncident: false });
const { home, eu } = pair;
const office = await openOffice();
after(office.stop);

const wheels = await pythonWheels();
const index = createServer(({ url = '' }, response) => {
  const files = readdirSync(wheels);
  if (files.includes(basename(url))) return void response.end(readFileSync(join(wheels, basename(url))));
  const own = files.filter((file) => file.startsWith(`${basename(url).replaceAll('-', '_')}-`));
  response.setHeader('content-type', 'text/html').end(own.map((file) => `<a href="${file}">${file}</a>`).join(''));
});
await once(index.listen(0, NODE_ADDRESS), 'listening');
after(() => index.close());

const toPythonTest = (name: string, body: string) => `import os, unittest, urllib.parse
import pg8000.native

class ${name}(unittest.TestCase):
    def test_it(self):
        url = urllib.parse.urlparse(os.environ["DATABASE_URL"])
        database = pg8000.native.Connection(url.username, host=url.hostname, password=url.password)
        ${body}
`;
const toGoTest = (name: string) =>
  `package till\n\nimport "testing"\n\nfunc Test${name}(t *testing.T) {\n\tif ${name}(0) != 0 {\n\t\tt.Fail()\n\t}\n}\n`;

const findSandboxConcern = async () =>
  (await home.mindmesh<StatusView>('status')).concerns.find(({ about }) => about === 'sandbox');
const awaitNoJob = (site: typeof home) =>
  waitFor(
    'no Job',
    async () => (await site.type('kubectl get jobs,pods -n mindmesh-sandboxes -o name')) === '',
    WAIT_MS,
  );

describe('cluster / clusters / sandboxes', { timeout: 1_800_000 }, () => {
  const values = office.readValues();
  const { agents } = values.settings;

  test('under another user id, an issue in Python is tested with a new PostgreSQL for each run', async () => {
    for (const image of [await pythonImage(), await postgresImage()]) await home.loadImage(image);
    const extraEnv = [
      { name: 'PIP_INDEX_URL', value: `http://${NODE_ADDRESS}:${(index.address() as AddressInfo).port}/` },
    ];
    pair.write('values.yaml', JSON.stringify({ ...values, extraEnv, userId: 4321 }));
    await home.type(INSTALL_COMMANDS);
    await office.forge.sendEventsTo(`${await ingestUrl('mindmesh')}/webhook/gitea`, ['issues', 'issue_comment']);
    const [settings = ''] = blocksOf(readSection('docs/developer-tests.md', '## Start a service for tests'), 'yaml');
    await office.forge.create('ledger', {
      '.mindmesh.yaml': settings.replace('pytest', 'unittest'),
      'requirements.txt': 'pg8000\n',
      // Fails in a database that an earlier run has used.
      'test_table.py': toPythonTest('Table', 'database.run("CREATE TABLE entries (cents integer)")'),
    });
    const test = toPythonTest('Sum', 'import ledger; self.assertEqual(database.run(ledger.SUM), [[3]])');
    await office.approveIssue('ledger', { 'ledger.py': 'SUM = "SELECT 1 + 2"\n' }, { 'test_sum.py': test });
    await office.assertTestedDraft('ledger');
    await awaitNoJob(home);
  });

  test('without its setting, the Role is gone, status names the fix, and an issue fails at its first attempt', async () => {
    pair.write(
      'values.yaml',
      JSON.stringify({ ...values, settings: { ...values.settings, agents: { ...agents, sandbox: {} } }, userId: 4321 }),
    );
    await home.type(RELEASED_UPGRADE);
    assert.doesNotMatch(
      await home.type('kubectl get rolebindings --all-namespaces'),
      /^mindmesh-sandboxes +mindmesh-sandboxes/m,
    );
    const { problem, fix } = await waitFor('the concern', findSandboxConcern, WAIT_MS);
    assert.match(problem, /builds no issue.*bubblewrap cannot run in a Pod/);
    assert.match(fix, /sandbox: \{ jobs: \{ enabled: true \} \}/);
    await office.forge.create('till', {
      'go.mod': 'module example.com/till\n\ngo 1.27\n',
      'half.go': 'package till\n\nfunc Half(n int) int { return n / 2 }\n',
      'half_test.go': toGoTest('Half'),
    });
    const change = { 'twice.go': 'package till\n\nfunc Twice(n int) int { return 2 * n }\n' };
    await office.approveIssue('till', change, { 'twice_test.go': toGoTest('Twice') });
    const findLetter = async () => (await home.mindmesh<{ attempts: number }[]>('dlq ls'))[0];
    assert.equal((await waitFor('the dead letter', findLetter, WAIT_MS)).attempts, 1);
  });

  test('a cluster that joins with the script builds that issue in Go, in Jobs of its own', async () => {
    await eu.loadImage(await goImage());
    await home.type(RELEASED_EXPOSE);
    const invite = `${page('org invite').trim()} --generals triage-general,developer-general`;
    const output = await waitFor('an invite', () => home.type(invite), WAIT_MS);
    const command = output.split('\n').find((line) => line.trim().startsWith('scripts/bootstrap-org.sh')) ?? '';
    await eu.type(command);
    const { node: _node, tools: _tools, ...settings } = agents;
    const { 'gitea-webhook': _secret, ...keys } = values.keys;
    pair.configure('../acme-eu', keys, {}, settings);
    await eu.type(command);
    await waitFor('the concern to end', async () => (await findSandboxConcern()) === undefined, WAIT_MS);
    await home.type(home.inPod('mindmesh dlq retry --all'));
    await office.assertTestedDraft('till');
    await awaitNoJob(eu);
  });
});
