import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fillIn, readPage } from '../journeys/manual.ts';
import { needTool } from './need.ts';
import { newcomer, typed } from './newcomer.ts';
import { blocksOf } from './readme-text.ts';

const ROOT = resolve(import.meta.dirname, '../..');
/** Includes the installation of packages and a build. */
const INSTALL_MS = 420_000;
const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
const PAGE = readPage('docs/getting-started.md');
const [PACK = '', INSTALL = ''] = blocksOf(PAGE).commands;
const PACK_URL = /`(npm pack --allow-git=all git\+\S+)`/.exec(PAGE)?.[1];

/** Types the lines in an empty directory, with a global prefix of its own, and checks the installed command. */
function install(t: TestContext, lines: readonly string[]): void {
  needTool('git');
  const dir = mkdtempSync(join(tmpdir(), 'mm-install-'));
  t.after(() => rmSync(dir, { recursive: true, force: true }));
  const { env, tmp } = newcomer(dir);
  const [prefix, work] = [join(dir, 'prefix'), join(dir, 'work')];
  const somebody = { tmp, env: { ...env, npm_config_prefix: prefix, PATH: `${prefix}/bin:${env.PATH}` } };
  mkdirSync(work);
  // git refuses a checkout that belongs to another user without this setting.
  const trust = `export GIT_CONFIG_GLOBAL=${dir}/gitconfig && git config --global safe.directory '*'`;
  const { status, stdout, stderr } = typed([trust, ...lines].join(' && '), somebody, work);
  assert.equal(status, 0, stdout + stderr);
  rmSync(work, { recursive: true });
  const shown = typed('mindmesh version && mindmesh init --help', somebody, dir);
  assert.equal(shown.status, 0, shown.stderr);
  assert.ok(shown.stdout.startsWith(`mindmesh ${version}`), shown.stdout);
}

test('host / README / the program is installed from a fresh checkout', { timeout: INSTALL_MS }, (t) =>
  install(t, [`git clone --quiet ${ROOT} .`, PACK, INSTALL, 'test -z "$(git status --porcelain)"']),
);

test('host / README / the program is installed from a git URL', { timeout: INSTALL_MS }, (t) =>
  install(t, [fillIn(PACK_URL, { 'https://HOST/OWNER/mindmesh.git': `file://${ROOT}` }), INSTALL]),
);
