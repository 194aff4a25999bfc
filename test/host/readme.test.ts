import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { devPointerFile } from '../../daemon/commands/cli/client/dev-pointer.ts';
import { installOldNode } from '../../scripts/rigs/ci-runners/install.ts';
import { waitFor } from '../support/wait-for.ts';
import { needTool, runTool } from './need.ts';
import { type Answered, type Newcomer, newcomer, type Running, startTyped, typed } from './newcomer.ts';
import { blocksOf, missingLines, npmScriptsIn } from './readme-text.ts';

const ROOT = resolve(import.meta.dirname, '../..');
/** Includes the installation of packages and a build, beside other tests. */
const FIRST_START_MS = 420_000;

const MINDMESH = 'npm run -s mindmesh --';
const EMIT = `sed s/ec26c3e5/11111111/g templates/samples/pull-request-opened.json | ${MINDMESH} emit --event pull_request -`;

const GETTING_STARTED = 'docs/getting-started.md';
/** Pages that new users read first. */
const PAGES = ['README.md', GETTING_STARTED];

/** All commands on these pages: `run` below, or the reason why not. */
const COMMANDS_OF_PAGES: Readonly<Record<string, string>> = {
  'npm pack': 'readme-install.test.ts runs it',
  'npm install --global ./mindmesh-*.tgz': 'readme-install.test.ts runs it',
  'npm start': 'run',
  'npm test': 'the suite newcomer runs it',
  [EMIT]: 'run',
};

describe('README and getting started, in a fresh clone', () => {
  let dir: string;
  let clone: string;
  let somebody: Newcomer;
  let pages: string;
  let transcripts: readonly string[];
  let mesh: Running | undefined;

  before(() => {
    needTool('git');
    dir = mkdtempSync(join(tmpdir(), 'mm-readme-'));
    clone = join(dir, 'mindmesh');
    // git refuses a checkout that belongs to another user without this setting.
    const config = join(dir, 'gitconfig');
    writeFileSync(config, '[safe]\n\tdirectory = *\n');
    runTool('git', ['clone', '--quiet', ROOT, clone], { env: { GIT_CONFIG_GLOBAL: config } });
    somebody = newcomer(dir);
    pages = PAGES.map((page) => readFileSync(join(clone, page), 'utf8')).join('\n');
    ({ transcripts } = blocksOf(readFileSync(join(clone, GETTING_STARTED), 'utf8')));
  });
  after(async () => {
    mesh?.kill();
    rmSync(dir, { recursive: true, force: true });
  });

  const type = (line: string): Answered => typed(line, somebody, clone);

  function typeWell(line: string, cwd = clone): string {
    const { status, stdout, stderr } = typed(line, somebody, cwd);
    assert.equal(status, 0, `${line}\n${stdout}${stderr}`);
    return stdout;
  }

  it('host / README / it names only existing npm scripts, and this test covers all of its commands', () => {
    const { scripts } = JSON.parse(readFileSync(join(clone, 'package.json'), 'utf8'));
    const named = [...npmScriptsIn(pages)];
    assert.ok(named.includes('start') && named.includes('test') && named.includes('mindmesh'));
    assert.deepEqual(
      named.filter((name) => scripts[name] === undefined),
      [],
    );
    assert.deepEqual([...new Set(blocksOf(pages).commands)].sort(), Object.keys(COMMANDS_OF_PAGES).sort());
  });

  it('host / README / an older Node gets one message with the fix, and nothing is installed', async () => {
    const path = `PATH=${await installOldNode()}:$PATH`;
    for (const command of ['npm start', 'npm test', 'npm pack']) {
      const { status, stdout, stderr } = type(`${path} ${command} --silent --foreground-scripts`);
      assert.match(stdout + stderr, /^mindmesh needs Node 26 or newer, and this is Node 20\.[^\n]+; install [^\n]+\n$/);
      assert.equal(status, 1, command);
    }
    assert.ok(!existsSync(join(clone, 'node_modules')));
  });

  it('host / README / npm start: a fresh clone installs its packages, and a sample goes through the mesh', {
    timeout: FIRST_START_MS + 20_000,
  }, async () => {
    assert.ok(!existsSync(join(clone, 'node_modules')));
    mesh = startTyped('npm', ['start'], somebody, clone);
    await mesh.says(/Press Ctrl-C to stop\./, FIRST_START_MS);
    assert.match(mesh.stderr(), /installing packages with npm ci \(first start\)/);
    const [transcript = ''] = transcripts;
    assert.match(transcript, /nodes are up/);
    assert.deepEqual(missingLines(transcript, `${mesh.stderr()}${mesh.stdout()}`), []);
  });

  it('host / README / the three commands that the demo prints work in another directory', () => {
    const lines = mesh?.stdout().match(/(?<=^ {2})npm .*/gm) ?? [];
    const [peers = '', routes = '', crash = '', ...more] = lines.map((line) => typeWell(line, dir));
    assert.match(peers, /^reviewers\b/m);
    assert.match(routes, /pull-request-opened/);
    const [, transcript = ''] = transcripts;
    assert.match(transcript, /SIGKILL/);
    assert.deepEqual([missingLines(transcript, crash), more], [[], []]);
  });

  it('host / README / status, and a signed payload', async () => {
    assert.match(typeWell(`${MINDMESH} status`), /orchestrator is ready/);
    const [id = ''] = /github:[\w-]+/.exec(typeWell(EMIT)) ?? assert.fail('no event');
    const story = await waitFor('it to settle', () => settledStory(typeWell(`${MINDMESH} explain ${id}`)));
    assert.match(story, /Update the README/);
    // GitHub signs only the body, so another delivery id does not make it a new event.
    assert.match(typeWell(EMIT), /^sent to http\S+\n200 duplicate, already received: github:/);
  });

  it('host / README / ctrl-C drains the mesh and removes its temporary data', async () => {
    assert.ok(mesh);
    const [code, signal] = await mesh.ctrlC();
    // npm ends like its shell; see ctrl-c.test.ts.
    assert.ok(code === 0 || code === 130 || signal === 'SIGINT', `${code} ${signal}`);
    assert.match(mesh.stderr(), /stopping after the work in progress has finished/);
    assert.deepEqual(
      readdirSync(somebody.tmp).filter((name) => name.startsWith('mindmesh-')),
      [],
    );
    assert.ok(!existsSync(devPointerFile(somebody.env)));
    assert.equal(type(`${MINDMESH} status`).status, 5, 'nobody answers any more');
  });

  it('host / README / npm run dev: the mesh also runs from the sources', { timeout: FIRST_START_MS }, async () => {
    mesh = startTyped('npm', ['run', 'dev', '--', '--no-sample', '--ports', 'auto'], somebody, clone);
    await mesh.says(/Press Ctrl-C to stop\./, FIRST_START_MS);
    await mesh.ctrlC();
  });

  it('host / README / npm run build: dist starts anywhere, without node_modules', () => {
    typeWell('npm run build');
    const moved = join(dir, 'moved');
    cpSync(join(clone, 'dist'), moved, { recursive: true });
    const { version } = JSON.parse(readFileSync(join(clone, 'package.json'), 'utf8'));
    const shown = typed(`${join(moved, 'mindmesh.js')} version`, somebody, dir);
    assert.deepEqual([shown.status, shown.stderr], [0, '']);
    assert.equal(shown.stdout, `mindmesh ${version}+${typeWell('git rev-parse HEAD').slice(0, 7)}\n`);
  });

  it('host / README / npm test -- PATH runs the tests below that path', () => {
    const output = typeWell('npm test -- test/unit/roles/policy/backoff');
    assert.match(output, / passed, 0 failed\n/);
  });
});

function settledStory(story: string): string | undefined {
  return /tasks done, settled/.test(story) ? story : undefined;
}
