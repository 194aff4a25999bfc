// A Helm install runs a campaign, as docs/automations.md says.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import packageJson from '../../../package.json' with { type: 'json' };
import { PORTS } from '../../../protocols/names.ts';
import { DAEMON_IMAGE } from '../../../scripts/build/images/daemon-image.ts';
import { nodeImage } from '../../../scripts/build/images/language-images.ts';
import { writeChart } from '../../../scripts/build/packages/kubernetes.ts';
import { installHelm } from '../../../scripts/build/packages/programs.ts';
import { changeFor, FILES } from '../../e2e/issue-story.ts';
import { readExample } from '../../host/gitea/automations/model.ts';
import { blocksOf, fillIn, readExamples, readSection } from '../../journeys/manual.ts';
import { waitFor } from '../../support/wait-for.ts';
import { giveDaemonImage } from '../daemon-pods.ts';
import { kubectl } from '../kubectl.ts';
import { giveImage } from '../own-images.ts';
import { INSTALL_COMMANDS, type Office, openOffice, WAIT_MS } from '../sandboxes/office.ts';
import { ingestUrl, REPOSITORY, ROOT, shell, tagImage } from './operator.ts';

const { version } = packageJson;
const GUIDE = 'docs/automations.md';
const SETUP = readSection(GUIDE, '### In Kubernetes');
const [, APPLY = '', RUN = '', EXPLAIN, APPROVE] = readExamples(GUIDE, '## Change many repositories').commands;
const TITLE = 'Move to Node 24';
const VERSIONS = { blog: 'v24.1.0', shop: 'v20.9.0', till: 'v20.9.0' };

function scriptGeneral({ model, script, scriptDeveloper }: Office): void {
  const after = (words: string) => ({
    predicate: (request: object) => new RegExp(`We are moving to Node 24.*${words}`).test(JSON.stringify(request)),
  });
  const toolCalls = [{ name: 'read_file', arguments: JSON.stringify({ path: 'README.md' }) }];
  model.prependFixture({ match: after(''), response: { toolCalls } });
  const answer = { summary: 'Read the README.', findings: [], recommendations: [], confidence: 0.9 };
  script(after(VERSIONS.blog), { ...answer, proposal: null });
  script(after(VERSIONS.shop), { ...answer, proposal: { title: TITLE, text: 'Add a function that needs it.' } });
  const [source = {}, tests = {}] = Object.entries(changeFor('discount')).map(([path, code]) => ({ [path]: code }));
  scriptDeveloper(TITLE, source, tests);
}

test('cluster / installs / one file becomes two drafts that were tested in Jobs', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-campaign-'));
  t.after(() => rmSync(dir, { recursive: true }));
  let variables = '';
  const type = (commands: string) =>
    shell(`mindmesh() { node ${ROOT}/daemon/main.ts "$@"; }\n${variables}\n${commands}`, dir);
  const json = async (command: string) => JSON.parse(await type(`${command} -o json 2>/dev/null`));
  process.env.PATH = `${dirname(await installHelm())}:${process.env.PATH}`;
  writeChart(join(dir, `mindmesh-chart-${version}.tgz`), version, `${REPOSITORY}:${version}`);
  await giveDaemonImage();
  tagImage(DAEMON_IMAGE, `${REPOSITORY}:${version}`);
  giveImage(await nodeImage());
  const office = await openOffice();
  t.after(() => office.stop());
  const { forge } = office;
  scriptGeneral(office);

  const values = { ...office.readValues(), extraEnv: [{ name: 'npm_config_registry', value: `${forge.url}/no-npm` }] };
  for (const part of ['ops', 'agents']) values.settings[part].definitions = { from: ['orchestrators'] };
  values.settings.agents.effects = { comments: 'on', issues: 'on', pullRequests: 'on' };
  writeFileSync(join(dir, 'values.yaml'), JSON.stringify(values));
  await type(INSTALL_COMMANDS);
  await forge.sendEventsTo(`${await ingestUrl('mindmesh')}/webhook/gitea`, ['push', 'issues', 'pull_request']);
  for (const [name, node] of Object.entries(VERSIONS))
    await forge.create(name, { ...FILES, 'README.md': `It needs Node ${node}.\n` });
  const host = await kubectl(['get', 'service/mindos-orchestrator', '-n', 'mindmesh', '-ojsonpath={.spec.clusterIP}']);
  const exports = fillIn(blocksOf(SETUP, 'sh')[0], {
    'http://localhost:8090': `http://${host}:${PORTS.orchestrator}`,
  });
  variables = await type(`{ ${exports} } 2>/dev/null; declare -p ORCHESTRATOR_API_URL MINDMESH_TOKEN`);

  mkdirSync(join(dir, 'generals'));
  writeFileSync(join(dir, 'generals/upgrade.md'), fillIn(readExample('upgrade'), { 'acme/*': forge.nameOf('*') }));
  await type(APPLY);
  await waitFor('their first events', async () => /3 tasks/.test(await type(`${APPLY} --dry-run`)), 60_000);
  const { eventId: CAMPAIGN } = await json(RUN);
  const awaitStates = (state: string) =>
    waitFor(
      `two repositories to be in the state ${state}`,
      async () => {
        const { campaign } = await json(fillIn(EXPLAIN, { CAMPAIGN }));
        const states = campaign.rows.map((row: { state: string }) => row.state);
        assert.deepEqual(states.sort(), ['nothing-to-do', state, state].sort(), JSON.stringify(campaign));
        return campaign;
      },
      WAIT_MS,
    );
  const { approvalCode: CODE } = await awaitStates('waiting-for-approval');
  await type(fillIn(APPROVE, { CAMPAIGN, CODE }));
  for (const name of ['shop', 'till']) await office.assertTestedDraft(name);
  await awaitStates('draft');
  assert.deepEqual(await office.read('blog', 'issues?state=all'), []);
});
