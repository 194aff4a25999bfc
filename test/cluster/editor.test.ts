import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import type { Browser, Page } from 'playwright-core';
import type { RunLine } from '../../protocols/api/run.ts';
import { EDITOR_IMAGE, editorImage } from '../../scripts/build/images/editor-image.ts';
import { openBrowser } from '../support/browser.ts';
import { type GitServer, makeBareRepository, startGitServer } from '../support/git-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { DaemonPods, ORCHESTRATOR, SECRET } from './daemon-pods.ts';
import { OutsideNode } from './outside-node.ts';
import { giveImage } from './own-images.ts';

const host = process.env.CLUSTER_TEST_ADDRESS ?? '';
/** For images of half a gigabyte on a busy machine. */
const LONG_MS = 900_000;
/** For a page with twenty megabytes of scripts on such a machine. */
const PATIENCE_MS = 300_000;

const GENERAL = { namespace: 'agents', name: 'documentation-general' } as const;

/** An agent that waits for a message from the person who is watching. */
const AGENT = `until grep -q 'Go on' README.md; do sleep 0.2; done\n`;

describe('the editor of a run', { timeout: 2 * LONG_MS }, () => {
  let dir: string;
  let bare: string;
  let git: GitServer;
  let pods: DaemonPods;
  let outside: OutsideNode;
  let browser: Browser;

  before(async () => {
    assert.ok(host, 'CLUSTER_TEST_ADDRESS must say where Pods reach this machine: see docs/testing.md');
    browser = await openBrowser();
    dir = await mkdtemp(join(tmpdir(), 'mindmesh-editor-'));
    const files = { 'README.md': '# An API\n', 'agent.sh': AGENT, '.taskmaster/tasks/tasks.json': '{}' };
    bare = makeBareRepository(dir, 'acme/api', files);
    git = await startGitServer(dir, undefined, host);
    giveImage(await editorImage());
    pods = await DaemonPods.start({
      generals: [GENERAL.name],
      config: {
        // It contains a shell, git and Node, which is all that this agent needs.
        jobs: {
          agent: 'bash agent.sh',
          image: EDITOR_IMAGE,
          cpuRequest: '100m',
          memoryRequest: '64Mi',
          editor: { enabled: 'on' },
        },
        model: { baseUrl: `http://${host}:1/v1`, name: 'never-asked' },
      },
    });
    await pods.letRunsReach(host);
    const address = await pods.kubectl(
      'ops',
      'get',
      'pods',
      `--selector=app=${ORCHESTRATOR.name}`,
      '--output=jsonpath={.items[0].status.podIP}',
    );
    outside = await OutsideNode.start({ secret: SECRET, join: address, org: 'local' });
  });
  after(async () => {
    await browser?.close();
    await outside?.stop();
    await pods?.stop();
    await git?.close();
    await rm(dir, { recursive: true, force: true });
  });

  async function runAtWork(): Promise<RunLine> {
    const repository = ['--repository-url', `${git.url}/acme/api`, '--source-branch', 'main', '--github-user', 'ada'];
    await pods.mindmesh('task', 'docs', ...repository);
    return await waitFor('the run to begin', async () => (await outside.client.runs())[0], LONG_MS);
  }

  /** Returns what a Pod receives when it connects to the editor's Service. */
  async function reached(run: string, { namespace, name }: typeof ORCHESTRATOR): Promise<string> {
    const service = ['get', 'service', `${run}-1`, '--output=jsonpath={.spec.clusterIP}'];
    const script = `const socket = require('node:net').connect(8443, '${await pods.kubectl('claude-jobs', ...service)}');
      const end = (word) => { process.stdout.write(word); process.exit(); };
      socket.once('connect', () => end('open')).setTimeout(5000, () => end('silence'));`;
    return await pods.kubectl(namespace, 'exec', `deployment/${name}`, '--', 'node', '--eval', script);
  }

  it('cluster / editor / a person works next to the agent in a browser, through the mesh', {
    timeout: LONG_MS,
  }, async (t) => {
    const { run, branches } = await runAtWork();
    await waitFor('its editor', () => outside.client.editor(run), LONG_MS);
    await waitFor('its Service', () => pods.kubectl('claude-jobs', 'get', 'service', `${run}-1`), LONG_MS);
    assert.deepEqual([await reached(run, GENERAL), await reached(run, ORCHESTRATOR)], ['silence', 'open']);
    const command = outside.mindmesh('runs', 'editor', run, '--output', 'json');
    t.after(() => command.kill());
    const complaint = text(command.stderr);
    const [printed] = await once(command.stdout, 'data');
    const { url, password } = JSON.parse(printed);

    const page = await browser.newPage();
    page.setDefaultTimeout(PATIENCE_MS);
    await page.goto(url);
    await signIn(page, 'sesame');
    await page.getByText('Incorrect password').waitFor();
    await signIn(page, password);
    // This dialog opens seconds after the files are shown, and blocks every click.
    await page.getByRole('button', { name: "No, I don't trust the authors" }).click();
    await page.getByRole('treeitem', { name: 'repository' }).click();
    await page.getByRole('treeitem', { name: 'README.md' }).dblclick();
    await page.locator('.view-lines', { hasText: '# An API' }).click();
    await page.keyboard.press('Control+End');
    await page.keyboard.type('Go on');
    await page.keyboard.press('Control+S');

    const isOver = async () => (await outside.client.runs({ all: true })).find(({ phase }) => phase === 'Succeeded');
    await waitFor('the run to end well', isOver, LONG_MS);
    const readme = execFileSync('git', ['-C', bare, 'show', `${branches[0]}:README.md`], { encoding: 'utf8' });
    assert.equal(readme, '# An API\nGo on');
    const [code] = await once(command, 'exit');
    assert.equal(code, 3);
    assert.match(await complaint, /has no editor: the run has ended/);
  });
});

async function signIn(page: Page, password: string): Promise<void> {
  await page.locator('input[name=password]').fill(password);
  await page.keyboard.press('Enter');
}
